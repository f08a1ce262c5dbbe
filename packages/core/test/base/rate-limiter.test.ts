/** What somebody may use within a time, and how it comes back. */
import { expect, it, onTestFinished, vi } from "vitest";
import { performance } from "../../src/base/time/performance.ts";
import { RateLimiter } from "../../src/base/concurrency/rate-limiter.ts";
import { SIGN_IN_FAILURES_MAX } from "../../src/base/limits.ts";
import { FailedAttempts } from "../../src/auth/failed-attempts.ts";

it("[AUT26] a bucket empties and refills at a steady rate, and an overdraft takes longer to refill", () => {
  let now = 0;
  const allowance = new RateLimiter(10, 1_000, () => now);
  allowance.take("ann", 9);
  expect(allowance.has("ann")).toBe(true);
  allowance.take("ann", 6);
  expect([allowance.has("ann"), allowance.has("bob")]).toEqual([false, true]);
  now = 500;
  expect(allowance.has("ann")).toBe(false);
  now = 600;
  expect(allowance.has("ann")).toBe(true);
});

it("[AUT26] the number of tracked keys is bounded", () => {
  const allowance = new RateLimiter(1, 1_000, () => 0);
  for (let user = 0; user <= 10_000; user++) allowance.take(String(user));
  expect([allowance.has("0"), allowance.has("1"), allowance.has("10000")]).toEqual([true, false, false]);
});

it.each([
  ["192.0.2.7", "192.0.2.8", true],
  ["::ffff:192.0.2.7", "::ffff:192.0.2.8", true],
  ["2001:db8:1:2:3:4:5:6", "2001:db8:1:2::1", false],
  ["2001:db8::1", "2001:db8::7:0:0:1", false],
  ["2001:db8:1:2::1", "2001:db8:1:3::1", true],
  ["::1", "2001:db8::1", true],
])("[AUT27] after rejections of %s, %s is allowed: %s", (one, other, isHeard) => {
  // A refusal is forgiven after a tenth of a second, which a busy machine may take for the loop below.
  const clock = vi.spyOn(performance, "now").mockReturnValue(0);
  onTestFinished(() => clock.mockRestore());
  const counters = { signInsRefused: 0, signInsUnheard: 0 };
  const attempts = new FailedAttempts(counters);
  for (let times = 0; times < SIGN_IN_FAILURES_MAX; times++)
    attempts.refused({ granted: false, because: "denied", reason: "" }, one);
  expect(attempts.mayTry(one)).toBe(false);
  expect(attempts.mayTry(other)).toBe(isHeard);
  expect(counters).toEqual({ signInsRefused: SIGN_IN_FAILURES_MAX, signInsUnheard: isHeard ? 1 : 2 });
});
