/** Invitations: what is printed, what is read of it, and whom a peer admits that is shown one. */
import { generateKeyPairSync } from "node:crypto";
import { readFileSync } from "node:fs";
import type { PeerId, Role } from "@yarrow/protocol";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseInvitation, writeInvitation } from "../../src/members/invitation.ts";
import type { Invitation } from "../../src/members/invitation.ts";
import { Members } from "../../src/members/members.ts";
import type { LogLine } from "../../src/base/monitoring/log.ts";
import { temporaryFolder } from "../peers.ts";
import { TestOwner } from "./owner.ts";

const NOW = 1_800_000_000_000;
const HOUR = 3_600_000;
const PEER = "0123456789abcdef0123456789abcdef" as PeerId;

/** A peer of a test: what it knows of its cluster, and where it keeps it. */
class Site {
  readonly folder = temporaryFolder();
  readonly key = generateKeyPairSync("ed25519").privateKey;
  readonly log: LogLine[] = [];
  now = NOW;
  members = this.#open();

  get publicKey(): Uint8Array {
    return this.members.publicKey;
  }

  restart(): void {
    this.members = this.#open();
  }

  /** What `whose` shows is taken in here, and what comes of it there. */
  meets(whose: Site): Role | undefined {
    whose.members.take(this.members.take(whose.members.shown()));
    return this.members.roleOf(whose.publicKey);
  }

  #open(): Members {
    return new Members({ folder: this.folder, key: this.key, log: (line) => this.log.push(line), now: () => this.now });
  }
}

function arrange(): { readonly owner: TestOwner; readonly host: Site } {
  const [owner, host] = [new TestOwner(), new Site()];
  host.members.own({ cluster: owner.cluster, owner: owner.publicKey });
  host.members.take([owner.say(host.publicKey, "writer")]);
  return { owner, host };
}

function invite(owner: TestOwner, host: Site, role: Role = "writer", at = NOW): string {
  const { cluster } = owner;
  const address = "ws://site-a:4321";
  const until = at + HOUR;
  return writeInvitation(owner.key, {
    cluster,
    host: host.publicKey,
    role,
    at,
    until,
    address,
    signInKeys: [],
    hasRules: false,
  });
}

function read(token: string): Invitation {
  const parsed = parseInvitation(token);
  if ("problem" in parsed) throw new Error(parsed.problem);
  return parsed.value;
}

function join(token: string): Site {
  const site = new Site();
  site.members.join(read(token), PEER);
  return site;
}

describe("the token of an invitation", () => {
  it("is read as it was written, also where a mail program has broken it into lines", () => {
    const { owner, host } = arrange();
    const token = invite(owner, host);
    expect(read(token)).toMatchObject({ address: "ws://site-a:4321", owner: owner.publicKey });
    const [head, tail] = [token.slice(0, 100), token.slice(100)];
    for (const mailed of [` ${head}\r\n  ${tail}\n`, `> “${head}\n> ${tail}”.`, `serve --join ${head}=\n${tail}`]) {
      expect(read(mailed)).toMatchObject({ permission: { role: "writer", at: NOW, until: NOW + HOUR } });
    }
  });

  it.each([true, false])(
    "[HND71] says whether the host has rules (%s), and has no further word for that",
    (hasRules) => {
      const { owner, host } = arrange();
      const told = { address: "ws://site-a:4321/shop", signInKeys: ["es256:one"], hasRules };
      const permission = { cluster: owner.cluster, host: host.publicKey, role: "writer", at: NOW, until: NOW } as const;
      const token = writeInvitation(owner.key, { ...permission, ...told });
      expect(read(token)).toMatchObject(told);
      // A reader that does not know the mark trims the address, and takes every other word for a key.
      const body = Buffer.from(token.slice("yarrow-".length), "base64url").subarray(0, -4).toString("latin1");
      const [address = "", ...keys] = body.slice(body.lastIndexOf("ws://")).split(" ");
      expect([address.trim(), keys]).toEqual([told.address, told.signInKeys]);
    },
  );

  it("[HND30] that is cut short or changed is refused without a word of it", async () => {
    const { owner, host } = arrange();
    const token = invite(owner, host);
    await fc.assert(
      fc.property(fc.integer({ min: 7, max: token.length - 1 }), fc.constantFrom("", "x", "-"), (at, by) => {
        const spoiled = token.slice(0, at) + by;
        fc.pre(spoiled !== token);
        const parsed = parseInvitation(spoiled);
        expect(parsed).toEqual({ problem: expect.stringContaining("truncated or altered") });
      }),
    );
    expect(parseInvitation("ws://site-a:4321")).toEqual({ problem: expect.stringContaining("is not an invitation") });
  });
});

describe("an invitation", () => {
  it("[HND30] admits one peer once, and any member can verify it without the owner", () => {
    const { owner, host } = arrange();
    const token = invite(owner, host, "follower");
    const one = join(token);
    expect(host.meets(one)).toBe("follower");
    expect(one.members.roleOf(one.publicKey)).toBe("follower");
    const two = join(token);
    expect(host.meets(two)).toBeUndefined();
    expect(host.members.whyNot(two.publicKey)).toContain("was already used");
    // A member that has met neither of the two, nor the owner.
    const other = new Site();
    other.members.own({ cluster: owner.cluster, owner: owner.publicKey });
    expect(other.meets(one)).toBe("follower");
  });

  it("is used up on disk, and its peer comes back before it has heard of its card", () => {
    const { owner, host } = arrange();
    const [token, folder] = [invite(owner, host), host.folder];
    const [one, two] = [join(token), join(token)];
    host.members.take(one.members.shown());
    host.restart();
    expect(host.meets(one)).toBe("writer");
    host.members.take([owner.say(one.publicKey, "expelled", NOW + 1)]);
    host.restart();
    expect(host.meets(two)).toBeUndefined();
    expect(host.meets(one)).toBeUndefined();
    expect(host.members.whyNot(one.publicKey)).toContain("was expelled");
    expect(readFileSync(`${folder}/members`, "utf8")).toContain("\nused ed25519:");
  });

  it("[HND30] that is late, or shown to another peer, says so", () => {
    const { owner, host } = arrange();
    const late = join(invite(owner, host));
    host.now = NOW + HOUR + 1;
    expect(host.meets(late)).toBeUndefined();
    expect(host.members.whyNot(late.publicKey)).toContain("expired at 2027-01-15T09:00:00.000Z");
    const astray = join(invite(owner, new Site()));
    expect(host.meets(astray)).toBeUndefined();
    expect(host.members.whyNot(astray.publicKey)).toContain("created on another peer");
  });

  it("readmits a peer expelled before it was issued, but not one expelled afterwards", () => {
    const { owner, host } = arrange();
    const site = join(invite(owner, host));
    host.members.take([owner.say(site.publicKey, "expelled", NOW + 5)]);
    expect(host.meets(site)).toBeUndefined();
    expect(host.members.whyNot(site.publicKey)).toContain("expelled after it had been invited");
    site.members.join(read(invite(owner, host, "writer", NOW + 6)), PEER);
    expect(host.meets(site)).toBe("writer");
  });

  it("from another owner is rejected by the joining peer and by the member", () => {
    const [{ owner, host }, other] = [arrange(), arrange()];
    const site = join(invite(owner, host));
    expect(() => site.members.join(read(invite(other.owner, other.host)), PEER)).toThrow(
      expect.objectContaining({ code: "YARROW_CLUSTER_MISMATCH" }),
    );
    expect(other.host.meets(site)).toBeUndefined();
    expect(other.host.members.whyNot(site.publicKey)).toContain("is not a member");
  });

  it("leaves its secret in no file and no line of the log", () => {
    const { owner, host } = arrange();
    const token = invite(owner, host);
    const site = join(token);
    host.meets(site);
    const secret = Buffer.from(token.slice("yarrow-".length), "base64url").subarray(0, 16);
    const files = [host, site].map(({ folder }) => readFileSync(`${folder}/members`, "utf8"));
    const written = [...files, JSON.stringify([host.log, site.log])];
    const bytes = files
      .join("\n")
      .split("\n")
      .map((line) => Buffer.from(line, "base64url"));
    expect(written.join("")).not.toContain(token.slice(7, 27));
    expect(bytes.some((line) => line.includes(secret))).toBe(false);
  });
});

describe("a stolen peer", () => {
  it("cannot admit other peers, neither by its own signature nor, once expelled, by an invitation", () => {
    const { owner, host } = arrange();
    const thief = new TestOwner();
    const friend = new Site();
    const other = new Site();
    other.members.own({ cluster: owner.cluster, owner: owner.publicKey });
    other.members.take(host.members.all());
    expect(other.members.take([thief.say(friend.publicKey, "writer", 9)])).toEqual([]);
    const invited = join(invite(owner, host));
    host.meets(invited);
    expect(other.meets(invited)).toBe("writer");
    other.members.take([owner.say(host.publicKey, "expelled", NOW + 1)]);
    expect(other.members.roleOf(invited.publicKey)).toBeUndefined();
    expect(other.members.whyNot(invited.publicKey)).toContain("admitted by a peer that has since been expelled");
    other.members.take([owner.say(invited.publicKey, "writer", NOW + 1)]);
    expect(other.members.roleOf(invited.publicKey)).toBe("writer");
  });
});
