/** Real peers of a cluster that has an owner, who sits beside one of them: the host. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Role } from "@yarrow/protocol";
import { describe, expect, it } from "vitest";
import { connectControl } from "../../src/http/control-client.ts";
import { readSignInKeys } from "../../src/members/auth-keys.ts";
import { Owner } from "../../src/members/owner.ts";
import type { Peer } from "../../src/api/peer.ts";
import type { LinkStatus } from "../../src/api/status.ts";
import type { PeerOptions } from "../../src/api/options.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";

const HOUR = 3_600_000;

interface Wanted {
  readonly role?: Role;
  readonly host?: Peer;
  readonly forMs?: number;
  readonly signInKeys?: readonly string[];
}

class Cluster {
  readonly host: Peer;
  readonly #folder: string;
  readonly #owner: Owner;

  constructor(host: Peer, folder: string, owner = Owner.create(join(folder, "owner.key"))) {
    this.host = host;
    this.#folder = folder;
    this.#owner = owner;
  }

  /** As `yarrow invite` and `yarrow expel` do. */
  async say(about: Peer, standing: Role | "expelled"): Promise<void> {
    const { publicKey, peerId } = about.status();
    const statement = this.#owner.say({ ...this.#now(), peerId, publicKey, standing });
    const control = await connectControl(this.#folder);
    await control.ask("POST /members", { body: { owner: this.#owner.publicKey, statements: [statement] } });
    await control.close();
  }

  invite({ role = "writer", host = this.host, forMs = HOUR, signInKeys = [] }: Wanted = {}): string {
    const { clusterId, at } = this.#now();
    const { publicKey, url = "" } = host.status();
    const until = at + forMs;
    return this.#owner.invite({
      clusterId,
      host: publicKey,
      address: url,
      signInKeys,
      hasRules: false,
      role,
      at,
      until,
    });
  }

  /** The same peer with an owner who is none. */
  stolen(): Cluster {
    return new Cluster(this.host, this.#folder, Owner.create(join(temporaryFolder(), "key")));
  }

  #now(): Pick<Parameters<Owner["say"]>[0], "clusterId" | "at"> {
    const { clusterId, members } = this.host.status();
    return { clusterId: clusterId!, at: Math.max(Date.now(), ...members.known.map(({ atMs }) => atMs + 1)) };
  }
}

async function startCluster(): Promise<Cluster> {
  const data = temporaryFolder();
  const cluster = new Cluster(await startPeer({ data, cluster: "test" }), data);
  await cluster.say(cluster.host, "writer");
  return cluster;
}

function linkTo(peer: Peer, other: Peer): LinkStatus | undefined {
  return peer.status().links.find(({ state, peerId }) => state === "open" && peerId === other.peerId);
}

function troublesOf(peer: Peer): string {
  return peer
    .status()
    .links.map(({ trouble }) => trouble?.detail ?? "")
    .join();
}

describe("a peer that comes to a member", () => {
  const beside = (cluster: Cluster): Partial<PeerOptions> => ({ cluster: "test", peers: [cluster.host.url!] });

  it.each<[string, (cluster: Cluster) => Partial<PeerOptions> | Promise<Partial<PeerOptions>>, string]>([
    ["nothing", beside, "is not a member of this cluster"],
    ["an invitation", (cluster) => ({ join: cluster.invite() }), "writer"],
    ["an invitation to follow", (cluster) => ({ join: cluster.invite({ role: "follower" }) }), "follower"],
    [
      "an invitation to follow, and writes",
      (cluster) => ({ join: cluster.invite({ role: "follower" }), role: "writer" }),
      "is admitted as a follower, not as a writer",
    ],
    [
      "an invitation that another one has used",
      async (cluster) => {
        const invitation = cluster.invite();
        const first = await startPeer({ join: invitation });
        await until(() => linkTo(cluster.host, first) !== undefined);
        return { join: invitation };
      },
      "was already used",
    ],
    [
      "an invitation that was made beside another member",
      async (cluster) => {
        const other = await startPeer({ join: cluster.invite() });
        const join = cluster.invite({ host: other });
        // The peer also dials the invitation's address, and could be admitted there before it meets the host.
        await other.close();
        return { join, peers: [cluster.host.url!], discovery: false };
      },
      "created on another peer",
    ],
    [
      "an invitation by whoever has stolen a member",
      (cluster) => ({ join: cluster.stolen().invite() }),
      "is not a member of this cluster",
    ],
  ])("[HND26, HND30] with %s", async (_, arrange, outcome) => {
    const cluster = await startCluster();
    const peer = await startPeer(await arrange(cluster));
    if (outcome !== "writer" && outcome !== "follower") return until(() => troublesOf(peer).includes(outcome));
    await until(() => linkTo(peer, cluster.host) !== undefined);
    expect(linkTo(cluster.host, peer)).toMatchObject({ role: outcome, protection: "peers" });
  });

  it("[HND26] with a membership card is admitted by members that do not know it, while the owner is offline", async () => {
    const cluster = await startCluster();
    const first = await startPeer({ join: cluster.invite() });
    await until(() => linkTo(first, cluster.host) !== undefined);
    const data = temporaryFolder();
    const second = await startPeer({ data, join: cluster.invite({ role: "follower", signInKeys: ["es256:one"] }) });
    await until(() => linkTo(second, cluster.host) !== undefined);
    await second.close();
    await cluster.host.close();
    // The folder remembers what the invitation said.
    const again = await startPeer({ data, peers: [first.url!] });
    await until(() => linkTo(first, again) !== undefined);
    expect(again.role).toBe("follower");
    expect(readSignInKeys(data)).toEqual(["es256:one"]);
  });
});

describe("an invitation is refused at the start", () => {
  it.each<[string, (cluster: Cluster) => Partial<PeerOptions>, string, RegExp]>([
    [
      "that is over",
      (cluster) => ({ join: cluster.invite({ forMs: -1_000 }) }),
      "YARROW_CREDENTIAL_REFUSED",
      /^the invitation expired at 2/,
    ],
    [
      "that was cut off",
      (cluster) => ({ join: cluster.invite().slice(0, -9) }),
      "YARROW_CONFIG_INVALID",
      /^join is a truncated or altered invitation/,
    ],
    [
      "beside the name of another cluster",
      (cluster) => ({ join: cluster.invite(), cluster: "other" }),
      "YARROW_CLUSTER_MISMATCH",
      /^the invitation is for cluster/,
    ],
  ])("[HND30] %s", async (_, arrange, code, message) => {
    const options = arrange(await startCluster());
    await expect(startPeer(options)).rejects.toMatchObject({ code, message: expect.stringMatching(message) });
  });

  it("[HND30] to another cluster than the folder belongs to", async () => {
    const cluster = await startCluster();
    const data = temporaryFolder();
    await (await startPeer({ data, cluster: "other" })).close();
    const message = expect.stringContaining("belong to different clusters");
    await expect(startPeer({ data, join: cluster.invite() })).rejects.toMatchObject({ message });
    // Nothing has changed for it.
    expect((await startPeer({ data })).status().members.decidedBy).toBe("nobody");
  });
});

describe("a peer that is expelled", () => {
  it("[HND27] loses all links, also to members that were offline, and admits no peer", async () => {
    const cluster = await startCluster();
    const { host } = cluster;
    const [other, stolen] = [await startPeer({ join: cluster.invite() }), await startPeer({ join: cluster.invite() })];
    await until(() => [host, other].every((peer) => linkTo(peer, stolen) !== undefined));
    const invitation = cluster.invite({ host: stolen });
    await host.pauseLinks(true);
    await cluster.say(stolen, "expelled");
    expect(linkTo(other, stolen)).toBeDefined();
    await host.pauseLinks(false);
    await until(() => linkTo(host, other) !== undefined);
    await until(() => linkTo(other, stolen) === undefined);
    // Nor does anybody dial it any more.
    await until(() => [host, other].every((peer) => peer.status().links.length === 1));
    await until(() => troublesOf(stolen).includes("was expelled from this cluster"));
    const friend = await startPeer({ join: invitation, peers: [other.url!] });
    await until(() => troublesOf(friend).includes("created on another peer"));
    expect([host, other].map((peer) => linkTo(peer, stolen) ?? linkTo(peer, friend))).toEqual([undefined, undefined]);
  });
});

it("[HND27] logs its expulsion, even if it was offline at the time", async () => {
  const cluster = await startCluster();
  const lines: string[] = [];
  const log: PeerOptions["log"] = ({ level, message, fields }) => {
    if (level === "warn") lines.push(`${message} ${JSON.stringify(fields)}`);
  };
  const [data, there] = [temporaryFolder(), temporaryFolder()];
  const [present, away] = [
    await startPeer({ data: there, join: cluster.invite(), log }),
    await startPeer({ data, join: cluster.invite() }),
  ];
  await until(() => [present, away].every((peer) => linkTo(cluster.host, peer) !== undefined));
  await away.close();
  await cluster.say(present, "expelled");
  await until(() => lines.some((line) => line.includes("this peer was expelled") && line.includes("yarrow invite")));
  await present.close();
  await cluster.say(away, "expelled");
  lines.length = 0;
  const again = await startPeer({ data, log });
  await until(() => lines.some((line) => line.includes("was expelled")));
  expect(linkTo(cluster.host, again)).toBeUndefined();
});

it("[HND26] a list of trusted keys takes precedence over the owner", async () => {
  const cluster = await startCluster();
  const data = temporaryFolder();
  const trust = join(data, "trusted");
  const { publicKey } = await startPeer({ data, cluster: "test" }).then(async (peer) => {
    await peer.close();
    return peer.status();
  });
  writeFileSync(trust, `writer ${publicKey}\n`);
  const listed = await startPeer({ data, join: cluster.invite(), trust });
  await until(() => troublesOf(listed).includes("not on the list of trusted keys"));
  expect(listed.status().members.decidedBy).toBe("list");
});
