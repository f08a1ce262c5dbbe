/** What the program's `authorize` is asked, and what becomes of all that it may answer. */
import { describe, expect, it } from "vitest";
import type { LogLine } from "../../src/base/monitoring/log.ts";
import { Authorizer, readToken } from "../../src/auth/authorize.ts";
import type { Authorize, AuthorizeQuestion } from "../../src/api/auth.ts";

function authorizer(authorize: (question: AuthorizeQuestion) => unknown, timeoutMs = 10_000) {
  const lines: LogLine[] = [];
  const log = (line: LogLine): void => void lines.push(line);
  const made = new Authorizer({ authorize: authorize as Authorize, log, timeoutMs });
  return { made, lines, ask: () => made.ask({ headers: {}, url: "/notes/today" }, "notes/today") };
}

describe("token lookup", () => {
  it.each([
    ["in the address", { url: "/notes/today?token=a%2Eb&x=1", headers: {} }, "a.b"],
    ["under a percent-encoded name", { url: "/?t%6Fken=a.b", headers: {} }, "a.b"],
    ["in a whole address", { url: "https://notes.example/documents/x?token=a.b", headers: {} }, "a.b"],
    ["in the subprotocols", { url: "/", headers: { "sec-websocket-protocol": "yarrow.v1, token.a.b" } }, "a.b"],
    ["in the credentials", { url: "/?token=", headers: { authorization: "bearer a.b" } }, "a.b"],
    ["nowhere", { url: "/token=a", headers: { authorization: "Basic YTpi", cookie: "token=a" } }, undefined],
  ])("%s", (_where, request, token) => {
    expect(readToken(request)).toBe(token);
  });
});

describe("the result of authorize", () => {
  it("grants the given access to the given user until the given time", async () => {
    const questions: AuthorizeQuestion[] = [];
    const until = Date.now() + 60_000;
    const { made } = authorizer((question) => {
      questions.push(question);
      return { user: "ann", access: "write", until: new Date(until) };
    });
    const request = { headers: { cookie: "sid=1" }, url: "/notes/today?token=t" };
    expect(await made.ask(request, undefined)).toEqual({ granted: true, user: "ann", access: "write", until });
    expect(questions).toEqual([{ request, name: undefined, token: "t" }]);
  });

  it("does not expire unless it has an expiry time", async () => {
    const { ask } = authorizer(async () => ({ user: "", access: "write" }));
    expect(await ask()).toEqual({ granted: true, user: "", access: "write", until: Infinity });
  });

  it.each([undefined, null, false])("is a permanent denial for %s", async (answer) => {
    const { ask, lines } = authorizer(() => answer);
    expect(await ask()).toMatchObject({ granted: false, because: "denied" });
    expect(lines).toEqual([]);
  });

  it("grants nothing if it has already expired", async () => {
    // Seconds in the place of milliseconds: the reason shows it.
    const { ask } = authorizer(() => ({ user: "ann", access: "read", until: Date.now() / 1_000 + 3_600 }));
    const reason = expect.stringContaining("valid until 1970");
    expect(await ask()).toMatchObject({ granted: false, because: "expired", reason });
  });

  it.each([
    [true, "user"],
    [{ access: "read" }, "user"],
    [{ user: "x".repeat(257), access: "read" }, "user"],
    [{ user: "\ud800", access: "read" }, "user"],
    [{ user: "ann" }, "access"],
    [{ user: "ann", access: "admin" }, "access"],
    [{ user: "ann", access: "read", until: "tomorrow" }, "until"],
    [{ refusal: 42 }, "refusal must be a string"],
    [{ refusal: null }, "user"],
  ])("grants nothing for %j, and the log says why", async (answer, mistake) => {
    const { ask, lines } = authorizer(() => answer);
    expect(await ask()).toMatchObject({ granted: false, because: "failed" });
    expect(lines).toMatchObject([{ level: "error", fields: { error: expect.stringContaining(mistake) } }]);
  });
});

describe("an authorize that fails", () => {
  it("rejects the client when it throws, and logs that once without secrets", async () => {
    const { made, lines } = authorizer(({ request, token }) => {
      throw new Error(`no session for ${request.headers.cookie}, ${request.url}, ${token}`);
    });
    const headers = { cookie: "sid=s%3Asecret; theme=dark", authorization: "Bearer other-secret" };
    for (let times = 0; times < 3; times++) {
      expect(await made.ask({ headers, url: "/a?token=very%2Bsecret" }, "a")).toMatchObject({ because: "failed" });
    }
    expect(lines).toHaveLength(1);
    expect(lines[0]!.fields).toMatchObject({ name: "a", error: expect.stringContaining("no session for sid=…") });
    expect(JSON.stringify(lines)).not.toContain("secret");
  });

  it("rejects the client when it rejects with a value that is not an Error", async () => {
    const unprintable = Object.assign(new Error("x"), { message: Symbol("x") });
    for (const thrown of [Object.create(null), unprintable]) {
      const { ask, lines } = authorizer(() => Promise.reject(thrown));
      expect(await ask()).toMatchObject({ granted: false, because: "failed" });
      expect(lines).toHaveLength(1);
    }
  });

  it("rejects the client when it times out, and other requests proceed", async () => {
    let isHanging = true;
    const { ask, lines } = authorizer(
      () => (isHanging ? new Promise(() => undefined) : { user: "ann", access: "read" }),
      50,
    );
    const hanging = Array.from({ length: 150 }, ask);
    const refused = await Promise.all(hanging);
    expect(refused.every(({ granted }) => !granted)).toBe(true);
    expect(lines).toMatchObject([{ fields: { error: "Error: no answer within 50 ms" } }]);
    isHanging = false;
    expect(await Promise.all(Array.from({ length: 150 }, ask))).toHaveLength(150);
    expect(await ask()).toMatchObject({ granted: true });
  });
});

it("a burst of requests is authorized in batches, in order of arrival", async () => {
  const started: (() => void)[] = [];
  let most = 0;
  let running = 0;
  const { made } = authorizer(async ({ name }) => {
    most = Math.max(most, ++running);
    await new Promise<void>((resolve) => started.push(resolve));
    running -= 1;
    return { user: name, access: "read" };
  });
  const crowd = Array.from({ length: 250 }, (_, at) => made.ask({ headers: {} }, String(at)));
  const answered: string[] = [];
  for (const asked of crowd) void asked.then((answer) => answered.push(answer.granted ? answer.user : "refused"));
  for (let at = 0; at < crowd.length; at++) {
    started[at]!();
    await crowd[at];
  }
  expect(most).toBe(100);
  expect(answered).toEqual(crowd.map((_, at) => String(at)));
});
