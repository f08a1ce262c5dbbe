/** Who belongs to a cluster, told from peer to peer. What a statement means the port of a test knows: here `key:role:number`, and the higher number counts. */
import { createHash } from "node:crypto";
import type { Role } from "@yarrow/protocol";
import { encodeMessage, toHex } from "@yarrow/protocol";
import { describe, expect, it } from "vitest";
import type { Credentials, KnownStatements } from "../../src/links/credentials.ts";
import type { Peer } from "./cluster.ts";
import { Cluster, Editor, textOf } from "./cluster.ts";

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

/** One peer's key, and what it knows. A signature is the key itself: proofs have tests of their own. */
class Member implements KnownStatements {
  readonly #known = new Map<string, string>();
  readonly key: Uint8Array;

  constructor(key: number, ...known: readonly string[]) {
    this.key = new Uint8Array(32).fill(key);
    this.hear(...known);
  }

  get credentials(): Credentials {
    return {
      publicKey: this.key,
      nonce: () => new Uint8Array(16),
      sign: () => new Uint8Array([...this.key, ...this.key]),
      verify: (publicKey, _, signature) => toHex(signature).startsWith(toHex(publicKey)),
      roleOf: (publicKey) => this.#roleOf(publicKey),
      statements: this,
    };
  }

  get known(): string[] {
    return [...this.#known.values()].toSorted();
  }

  hear(...statements: readonly string[]): string[] {
    return statements.filter((statement) => {
      const [key = "", , number] = statement.split(":");
      if (Number(this.#known.get(key)?.split(":")[2] ?? 0) >= Number(number)) return false;
      this.#known.set(key, statement);
      return true;
    });
  }

  shown(): Uint8Array[] {
    return this.known.filter((statement) => statement.startsWith(`${this.key[0]}:`)).map((one) => Buffer.from(one));
  }

  all(): Uint8Array[] {
    return this.known.map((one) => Buffer.from(one));
  }

  digest(): Uint8Array {
    return createHash("sha256").update(this.known.join()).digest().subarray(0, 16);
  }

  take(statements: readonly Uint8Array[]): Uint8Array[] {
    return this.hear(...statements.map(text)).map((one) => Buffer.from(one));
  }

  #roleOf(publicKey: Uint8Array): Role | undefined {
    const role = this.#known.get(String(publicKey[0]))?.split(":")[1];
    return role === "writer" || role === "follower" ? role : undefined;
  }
}

function openLinks(peer: Peer): number {
  return peer.replica.status(0).links.filter(({ state }) => state === "open").length;
}

function many(prefix: string, length: number): string[] {
  return Array.from({ length }, (_, index) => `${prefix}${index}:writer:1`);
}

function afterHandshake({ sent }: Cluster) {
  return sent.flatMap(({ message }) => (message.type === "statements" && message.digest.length > 0 ? [message] : []));
}

describe("membership statements", () => {
  it("[HND26] admit a peer that presents its own statement, and are then known to both peers", () => {
    const cluster = new Cluster();
    const [one, two] = [new Member(1, "1:writer:1"), new Member(2, "1:writer:1", "2:writer:1")];
    const a = cluster.add({ credentials: one.credentials });
    const b = cluster.add({ peers: [a.url], credentials: two.credentials });
    cluster.run(100);
    expect([openLinks(a), openLinks(b)]).toEqual([1, 1]);
    expect(one.known).toEqual(two.known);
  });

  it("[HND26] are ignored from a peer that has not proved its key", () => {
    const cluster = new Cluster();
    const [one, two] = [new Member(1, "1:writer:1"), new Member(2, "1:writer:1", "2:writer:1")];
    const a = cluster.add({ credentials: one.credentials });
    const b = cluster.add({
      peers: [a.url],
      credentials: { ...two.credentials, sign: () => new Uint8Array(64) },
    });
    new Editor(cluster, b, "n").type("let me in");
    cluster.run(20_000);
    expect(openLinks(a)).toBe(0);
    expect(one.known).toEqual(["1:writer:1"]);
    expect(textOf(a, "n", cluster.now)).toBeUndefined();
  });

  it("[HND27] an expulsion that reaches one peer closes the expelled peer's links, however distant", () => {
    const cluster = new Cluster();
    const known = ["1:writer:1", "2:writer:1", "3:writer:1", "4:writer:1"];
    const members = [1, 2, 3, 4].map((key) => new Member(key, ...known));
    const [a, b, c, d] = members.map(({ credentials }, index) =>
      cluster.add({ credentials, discovery: false, peers: index === 0 ? [] : [cluster.peers[index - 1]!.url] }),
    ) as [Peer, Peer, Peer, Peer];
    cluster.run(200);
    expect([a, b, c, d].map(openLinks)).toEqual([1, 2, 2, 1]);
    members[0]!.hear("4:expelled:2");
    cluster.step(a, { type: "credentials-changed" });
    cluster.run(100);
    expect([a, b, c, d].map(openLinks)).toEqual([1, 2, 1, 0]);
    expect(members[2]!.known).toContain("4:expelled:2");
    expect(c.facts("link-refused").map(({ code }) => code)).toEqual(["YARROW_CREDENTIAL_REFUSED"]);
  });

  it.each([
    { shared: 0, ours: 1, theirs: 1, bytesMax: 300 },
    { shared: 1_000, ours: 1, theirs: 0, bytesMax: 700 },
    { shared: 1_000, ours: 0, theirs: 1, bytesMax: 700 },
    { shared: 300, ours: 40, theirs: 70, bytesMax: 8_000 },
    { shared: 0, ours: 0, theirs: 500, bytesMax: 12_000 },
    { shared: 0, ours: 500, theirs: 0, bytesMax: 12_000 },
  ])("[HND31] a new link carries only the statements that either peer lacks: %o", ({ bytesMax, ...counts }) => {
    const cluster = new Cluster();
    const known = ["1:writer:1", "2:writer:1", ...many("shared", counts.shared)];
    const [ours, theirs] = [many("x", counts.ours), many("y", counts.theirs)];
    const [one, two] = [new Member(1, ...known, ...ours), new Member(2, ...known, ...theirs)];
    cluster.records = true;
    const a = cluster.add({ credentials: one.credentials });
    cluster.add({ peers: [a.url], credentials: two.credentials });
    cluster.run(1_000);
    expect(one.known).toEqual([...known, ...ours, ...theirs].toSorted());
    expect(two.known).toEqual(one.known);
    const said = afterHandshake(cluster);
    expect(said.flatMap(({ statements }) => statements.map(text)).toSorted()).toEqual([...ours, ...theirs].toSorted());
    expect(said.reduce((sum, message) => sum + encodeMessage(message).length, 0)).toBeLessThan(bytesMax);
  });

  it("[HND31] an expulsion is sent alone, to linked peers and to one that returns", () => {
    const cluster = new Cluster();
    const known = ["1:writer:1", "2:writer:1", "3:writer:1", ...many("shop", 100)];
    const members = [1, 2, 3].map((key) => new Member(key, ...known));
    const office = cluster.add({ credentials: members[0]!.credentials, discovery: false });
    const link = ({ credentials }: Member) => cluster.add({ credentials, discovery: false, peers: [office.url] });
    link(members[1]!);
    cluster.run(1_000);
    cluster.records = true;
    members[0]!.hear("shop99:expelled:2");
    cluster.step(office, { type: "credentials-changed" });
    cluster.run(100);
    expect(afterHandshake(cluster).map(({ statements }) => statements.map(text))).toEqual([["shop99:expelled:2"]]);
    link(members[2]!);
    cluster.run(1_000);
    for (const member of members) expect(member.known).toEqual(members[0]!.known);
    // The peer that returns also sends the statement that the expulsion has replaced.
    expect(afterHandshake(cluster).flatMap(({ statements }) => statements)).toHaveLength(3);
  });
});
