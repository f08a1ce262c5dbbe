/** The fault test of a device's storage, with tokens that keep expiring and with records that travel in parts. */
import { expect, it } from "vitest";
import { Random } from "@yarrow/core/test/faults/random.ts";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { BODY_PART_BYTES } from "../../src/wire/collection-limits.ts";
import { BACK_ENDS } from "./back-ends.ts";
import { Device } from "./device.ts";
import { runSteps } from "./steps.ts";

const SEEDS = process.env["TEST_SEEDS"]?.match(/\d+/g)?.map(Number) ?? seeds(2);
/** By the peers' clock, which is real. The first is a token that a login library has cached for too long. */
const LIVES_MS = [-1, 50, 200, 500, 2_000];
const LAST_LIFE_MS = 3_600_000;

class ExpiringDevice extends Device {
  expiries = 0;
  #isEnding = false;
  readonly #random;

  constructor(seed) {
    super();
    this.#random = new Random(seed);
  }

  authorize = ({ token }) => {
    const [user, until] = token.split(" ");
    if (Number(until) <= Date.now()) this.expiries++;
    return { user, access: "manage", until: Number(until) };
  };

  tokenOf(user) {
    return () => `${user} ${Date.now() + (this.#isEnding ? LAST_LIFE_MS : this.#random.pick(LIVES_MS))}`;
  }

  openPage(...values) {
    const page = super.openPage(...values);
    const patch = page.patch.bind(page);
    const large = { status: "x".repeat(BODY_PART_BYTES) };
    page.patch = (name, fields) => patch(name, this.#random.chance(0.2) ? { ...fields, ...large } : fields);
    return page;
  }

  verify() {
    this.#isEnding = true;
    return super.verify();
  }
}

it.each(SEEDS)("[AUT100] [COL350] [WEB231] no change is lost while tokens expire (seed %i)", LONG, async (seed) => {
  const device = await new ExpiringDevice(seed).start(BACK_ENDS.IndexedDB());
  try {
    await runSteps(device, seed);
    expect(await device.verify()).toEqual([]);
    expect(device.expiries).toBeGreaterThan(0);
  } catch (error) {
    const replay = `TEST_SEEDS=${seed} vitest run packages/client/test/faults/renewal`;
    console.log(
      [...device.trace, ...device.pages.map((page) => page.describe()), `Replay: ${replay}`]
        .join("\n")
        .replaceAll(/x{100,}/g, "x…"),
    );
    throw error;
  }
});
