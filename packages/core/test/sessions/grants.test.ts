/** The grants of open sessions over time. */
import { beforeEach, expect, it, vi } from "vitest";
import { Authorizer } from "../../src/auth/authorize.ts";
import type { Grant } from "../../src/auth/authorize.ts";
import { markRevoking } from "../../src/auth/revoker.ts";
import type { AuthorizeAnswer } from "../../src/api/auth.ts";
import { Grants } from "../../src/sessions/grants.ts";

beforeEach(() => void vi.useFakeTimers());

const DAY_MS = 86_400_000;

function rig(answer: () => AuthorizeAnswer | undefined) {
  const happened: unknown[] = [];
  let asked = 0;
  const authorize = (): AuthorizeAnswer | undefined => {
    asked += 1;
    return answer();
  };
  const sessions = {
    allow: (id: number, { access }: Grant) => happened.push([id, access]),
    suspend: () => undefined,
    resume: () => undefined,
    close: (id: number, code: number) => happened.push([id, code]),
  };
  const users = { opened: () => undefined, closed: () => undefined };
  const grants = new Grants(new Authorizer({ authorize, log: () => undefined }), sessions, users);
  const hold = (id: number, grant: Partial<Grant>): void => {
    const whole: Grant = { granted: true, user: "ann", access: "write", until: Infinity, ...grant };
    grants.hold(id, { headers: {} }, "n", whole);
  };
  return { grants, happened, hold, asked: () => asked };
}

it("[AUT4] authorizes again exactly when a grant expires, however far in the future", async () => {
  const until = Date.now() + 60 * DAY_MS;
  const { happened, hold, asked } = rig(() => ({ user: "ann", access: "read", until: until + DAY_MS }));
  hold(1, { until });
  await vi.advanceTimersByTimeAsync(60 * DAY_MS - 1);
  expect(asked()).toBe(0);
  await vi.advanceTimersByTimeAsync(1);
  expect([asked(), happened]).toEqual([1, [[1, "read"]]]);
});

it("[AUT4] an expired grant closes a session temporarily, and a withdrawn one permanently", async () => {
  const { grants, happened, hold } = rig(() => undefined);
  hold(1, { until: Date.now() + 1_000 });
  hold(2, {});
  await vi.advanceTimersByTimeAsync(1_000);
  await grants.recheck("ann");
  expect(happened).toEqual([
    [1, 4501],
    [2, 4401],
  ]);
});

it("[AUT5] rechecks only the matching sessions, and none that have closed", async () => {
  const { grants, happened, hold, asked } = rig(() => ({ user: "ann", access: "write" }));
  hold(1, {});
  hold(2, {});
  hold(3, { user: "bob" });
  grants.release(1);
  await grants.recheck("ann");
  expect([asked(), happened]).toEqual([1, []]);
  await grants.recheck(undefined);
  expect([asked(), happened]).toEqual([3, [[3, "write"]]]);
});

it("[APP10] a revocation closes every matching session soon, although authorize never answers", async () => {
  const { grants, happened, hold } = rig(() => new Promise(() => {}) as never);
  for (let id = 0; id < 200; id++) hold(id, {});
  hold(200, { user: "bob" });
  void grants.revoke((user) => user === "ann");
  await vi.advanceTimersByTimeAsync(10_000);
  expect(happened).toEqual(expect.arrayContaining(Array.from({ length: 200 }, (_, id) => [id, 4501])));
  expect(happened).toHaveLength(200);
});

/** An `authorize` that takes 4 s, during which `disturb` runs every second. */
function busyRig(answer: AuthorizeAnswer, disturb: (grants: Grants) => Promise<void>) {
  const parts = rig(() => new Promise((resolve) => setTimeout(resolve, 4_000, answer)) as never);
  setInterval(() => void disturb(parts.grants), 1_000);
  return parts;
}

it.each([
  ["revocations of other users", (grants: Grants) => grants.revoke((user) => user === "bob")],
  ["revocations of the same user", (grants: Grants) => grants.revoke((user) => user === "ann")],
  ["rechecks of other users", (grants: Grants) => grants.recheck("bob")],
])("[APP10] the first refusal closes a session, in spite of %s", async (_what, disturb) => {
  const { grants, happened, hold } = busyRig(undefined, disturb);
  hold(1, {});
  void grants.revoke((user) => user === "ann");
  await vi.advanceTimersByTimeAsync(4_000);
  expect(happened).toEqual([[1, 4401]]);
});

it("[APP10] a session whose grants keep being invalidated closes after ten seconds", async () => {
  const { grants, happened, hold } = busyRig({ user: "ann", access: "write" }, (all) => all.revoke(() => true));
  hold(1, {});
  void grants.revoke(() => true);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(happened).toEqual([[1, 4501]]);
});

it("[APP11] constant revocations of one document starve neither a wider request nor one that revokes", async () => {
  const { grants } = busyRig({ user: "backend", access: "manage" }, (all) =>
    all.revoke((_user, subject, wholly) => subject === "n" || wholly !== true),
  );
  const revoking = { headers: {} };
  markRevoking(revoking);
  const answers: unknown[] = [];
  const start = Date.now();
  void grants.ask({ headers: {} }, undefined, (answer) => answers.push(answer));
  void grants.ask(revoking, "n", (answer) => answers.push(answer));
  void grants.ask({ headers: {} }, "n", (answer) => answers.push(answer));
  await vi.advanceTimersByTimeAsync(24_000);
  expect(answers).toMatchObject([{ until: start + 8_000 }, { until: Infinity }, { because: "failed" }]);
});
