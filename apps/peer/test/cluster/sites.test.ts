/** What the commands and the metrics of an office say about its sites. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import type { Peer, PeerOptions } from "@yarrow/core";
import { afterAll, expect, test } from "vitest";
import { say } from "../helpers/say.ts";

const folder = mkdtempSync(join(tmpdir(), "yarrow-sites-"));
const peers: Peer[] = [];
afterAll(async () => {
  await Promise.all(peers.map((peer) => peer.close()));
  rmSync(folder, { recursive: true });
});

async function start(name: string, options: Partial<PeerOptions> = {}): Promise<Peer> {
  const common = { data: join(folder, name), name, listen: "127.0.0.1:0", discovery: false, log: () => {} };
  peers.push(await createPeer({ ...common, ...options }));
  return peers.at(-1)!;
}

const at = (name: string, ...words: string[]) => say([...words, "--data", join(folder, name)]);
const having = (part: string) => ({ problems: () => [{ part, detail: "", sinceMs: 0 }] });
const reported = (peer: Peer) => [...peer.status().links, ...peer.status().indirect].filter(({ health }) => health);

test("[SITE4] [SITE6] link list --problems and the metrics name exactly the sites that are away or in trouble", async () => {
  const office = await start("office");
  const fine = await start("fine", { peers: [office.url] });
  expect(await at("office", "link", "list", "--problems")).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^no problems/),
  });
  const gone = await start("gone", { peers: [office.url] });
  const ill = await start("ill", { peers: [office.url], ...having("backup") });
  const till = await start("till", { peers: [fine.url], ...having("of-a-later-release") });
  await expect.poll(() => reported(office)).toHaveLength(4);
  await gone.close();
  await expect.poll(() => office.status().links.filter(({ state }) => state === "open")).toHaveLength(2);

  const { code, stdout } = await at("office", "link", "list", "--problems");
  expect(code).toBe(1);
  expect(stdout.trimEnd().split("\n").slice(1)).toEqual([
    expect.stringMatching(/\(gone\) .* ago +away/),
    expect.stringMatching(/\(ill\) +now +ready .*backup$/),
    expect.stringMatching(/\(till\) through \w+ \(fine\) +now +ready .*of-a-later-release$/),
  ]);
  expect(JSON.parse((await at("office", "link", "list", "--problems", "--json")).stdout)).toMatchObject({
    links: [{ name: "ill" }, { name: "gone" }],
    indirect: [{ name: "till" }],
  });
  expect((await at("office", "verify")).code).toBe(1);

  const lines = (await office.metrics()).split("\n");
  expect(lines.filter((line) => line.startsWith("yarrow_peer_problem"))).toEqual([
    `yarrow_peer_problem{peer_id="${ill.peerId}",part="backup"} 1`,
    `yarrow_peer_problem{peer_id="${till.peerId}",part="other"} 1`,
  ]);
  expect(lines.filter((line) => /^yarrow_peer_last_seen_seconds.* 0*[.1-9]/.test(line))).toEqual([
    expect.stringContaining(gone.peerId),
  ]);
  expect(lines).toContain(`yarrow_peer_info{peer_id="${gone.peerId}",name="gone",space=""} 1`);
  expect(lines).toContain('yarrow_links{state="waiting"} 1');
});

test("[SITE1] an invited follower without an address is listed while it is away, until it is expelled", async () => {
  const harbour = await start("harbour");
  const owner = ["--owner-key", join(folder, "owner.key")];
  const invitation = (await at("harbour", "invite", "--role", "follower", ...owner)).stdout.trim();
  const ship = await start("ship", { join: invitation, listen: undefined });
  await expect.poll(() => reported(harbour)).toHaveLength(1);
  await ship.close();
  await expect.poll(() => harbour.status().links).toMatchObject([{ name: "ship", state: "waiting" }]);
  expect((await at("harbour", "expel", ship.peerId, ...owner)).code).toBe(0);
  await expect.poll(() => harbour.status().links).toEqual([]);
});
