/** Catching up over lines that are slow, long or unreliable. A figure is undefined if the records did not arrive. */
import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { pipeline } from "node:stream";
import { makeScratch } from "../../scratch.ts";
import { pause } from "../../waiting.ts";
import { Line, type LineQuality } from "./line.ts";
import { type Records, type StartSite, deliveries, noise, receives, takeTurn } from "./site.ts";
import { YarrowSite } from "./yarrow-site.ts";

export const LIMIT_MS = 180_000;
export const DROP_MS = 20_000;
const NOTES = 100;
const MOBILE = { kbit: 200, roundTripMs: 200 };

/** The seconds until a new site has `early` records, and the seconds and bytes until it has all. */
export async function catchUp(start: StartSite, records: Records, quality: LineQuality, early = 0) {
  using turn = await takeTurn();
  await using scratch = await makeScratch("links");
  await using office = await start({ folder: scratch.inside("office") });
  await using site = await start({ folder: scratch.inside("site") });
  await office.put(records);
  using line = await Line.to(office.port, quality);
  await site.link(line.address);
  turn[Symbol.dispose]();
  const earlySeconds = (await receives(site, early, LIMIT_MS)) ? line.seconds : undefined;
  const hasAll = await receives(site, Object.keys(records).length, LIMIT_MS - line.seconds * 1_000);
  return { earlySeconds, seconds: hasAll ? line.seconds : undefined, bytes: hasAll ? line.bytes : undefined };
}

export async function droppingLine(start: StartSite, chartBytes: number) {
  const records = { chart: { image: noise("chart", chartBytes) }, ...deliveries(NOTES) };
  const [steady, dropping] = await Promise.all([
    catchUp(start, records, MOBILE),
    catchUp(start, records, { ...MOBILE, dropMs: DROP_MS }, NOTES),
  ]);
  return { notesSeconds: dropping.earlySeconds, overhead: ratio(dropping.bytes, steady.bytes) };
}

/** How many times as long a shop takes to catch up while two ships upload. */
export async function besideShips(start: StartSite): Promise<number | undefined> {
  using _turn = await takeTurn();
  await using scratch = await makeScratch("links");
  await using office = await start({ folder: scratch.inside("office") });
  await office.put(deliveries(NOTES));
  const shop = async (name: string): Promise<number | undefined> => {
    await using site = await start({ folder: scratch.inside(name) });
    using line = await Line.to(office.port, MOBILE);
    await site.link(line.address);
    return (await receives(site, NOTES, LIMIT_MS)) ? line.seconds : undefined;
  };
  const alone = await shop("alone");
  await using ships = new AsyncDisposableStack();
  for (const name of ["ship-1", "ship-2"]) {
    const ship = ships.use(await start({ folder: scratch.inside(name) }));
    await ship.put({ [name]: { log: noise(name, 2_000_000) } });
    await ship.link(ships.use(await Line.to(office.port, { kbit: 32, roundTripMs: 600 })).address);
  }
  // The handshakes are over by then, and the uploads last several minutes.
  await pause(20_000);
  return ratio(await shop("beside"), alone);
}

/** The records that reach a site whose only way to the office is an HTTP proxy. */
export async function throughProxy(count: number): Promise<number> {
  await using scratch = await makeScratch("links");
  await using office = await YarrowSite.start({ folder: scratch.inside("office") });
  await office.put(deliveries(count));
  await using proxy = createServer().listen(0, "127.0.0.1");
  proxy.on("connect", (_, near) => {
    near.write("HTTP/1.1 200 OK\r\n\r\n");
    pipeline(near, connect(office.port, "127.0.0.1"), near, () => {});
  });
  await once(proxy, "listening");
  const flags = ["--link-proxy", `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`];
  await using site = await YarrowSite.start({ folder: scratch.inside("site") }, flags);
  await site.link("office.invalid:4321");
  await receives(site, count, LIMIT_MS);
  return await site.count();
}

function ratio(a: number | undefined, b: number | undefined): number | undefined {
  return a === undefined || b === undefined ? undefined : a / b;
}
