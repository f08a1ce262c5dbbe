import { describe, expect, test } from "vitest";
import { HookErrors, hookErrorLine, hookErrorMessage } from "../../src/base/monitoring/hook-errors.ts";

const LINE = { level: "error", message: "the hook failed", fields: { name: "a" } } as const;
const fieldsOf = (thrown, secrets?) => hookErrorLine(LINE, thrown, secrets).fields;

describe("[OPS71] the description of a thrown value", () => {
  test("names each cause, also those of an AggregateError", () => {
    const refused = Object.assign(new AggregateError([new Error("to ::1"), new Error("to 127.0.0.1")]), {
      code: "ECONNREFUSED",
    });
    expect(fieldsOf(new TypeError("fetch failed", { cause: refused })).error.split("; caused by ")).toEqual([
      "TypeError: fetch failed",
      "AggregateError:  (ECONNREFUSED)",
      "Error: to ::1",
      "Error: to 127.0.0.1",
    ]);
  });

  test("ends for a cycle, an endless chain and a getter that throws", () => {
    const cycle = new Error("again");
    cycle.cause = cycle;
    const endless = () => Object.defineProperty(new Error("more"), "cause", { get: endless });
    const broken = Object.defineProperty(new Error("x"), "message", { get: () => JSON.parse("") });
    expect(fieldsOf(cycle).error).toBe("Error: again");
    expect(fieldsOf(endless()).error.split("; ")).toHaveLength(8);
    expect(fieldsOf(new Error("first", { cause: broken })).error).toMatch(/^Error: first; .* cannot be printed$/);
    expect(hookErrorMessage(broken)).toBe("a value that cannot be printed");
  });

  test.each([
    ["postgres://wiki:hunter2@db/wiki is down", "postgres://wiki:…@db/wiki is down"],
    ["GET /pages?id=1&access_token=hunter2&x=1", "GET /pages?id=1&access_token=…&x=1"],
    ["host=db password=hunter2 failed", "host=db password=… failed"],
    ["sent Bearer hunter2hunter2hunter2", "sent Bearer …"],
    ['{"user":"ann","password":"hunter2"}', '{"user":"ann","password":"…"}'],
    ["expired: eyJhunter2.hunter2.hunter2", "expired: eyJ…"],
    ["bad key whsec_hunter2hunter2hunter2", "bad key whsec_…"],
    ["-----BEGIN PRIVATE KEY-----\n at hunter2", "-----BEGIN PRIVATE KEY-----…"],
    ["token: expired at http://db:5432/a@b", "token: expired at http://db:5432/a@b"],
  ])("redacts %j", (message, shown) => {
    const { error, stack } = fieldsOf(new Error("failed", { cause: new Error(message) }));
    expect(error).toBe(`Error: failed; caused by Error: ${shown}`);
    expect(stack).not.toContain("hunter2");
    expect(hookErrorMessage(new Error(message))).toBe(shown);
  });

  test("redacts a credential before it cuts a long message", () => {
    const { error } = fieldsOf(new Error(`${"x".repeat(1_985)} hunter2hunter2 ${"x".repeat(50)}`), ["hunter2hunter2"]);
    expect([error.length, error.includes("hunter")]).toEqual([2_000, false]);
  });
});

test("[OPS71] a hook's log leaves out repeats, and has a limit", () => {
  const lines = [];
  const errors = new HookErrors((line) => lines.push(line));
  for (const cause of ["one", "two", "one"]) errors.log(LINE, new Error("fetch failed", { cause }));
  expect(lines.map(({ error }) => error.cause)).toEqual(["one", "two"]);
  for (let count = 0; count < 1_000; count++) errors.log(LINE, new Error(`row ${count}`));
  expect(lines).toHaveLength(256);
});
