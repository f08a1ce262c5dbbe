/** What is known of who belongs to a cluster, whatever was heard and in whatever order. */
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { readMemberFile } from "../../src/members/member-file.ts";
import { MemberList } from "../../src/members/member-list.ts";
import { STANDINGS } from "../../src/members/statement.ts";
import type { Standing } from "../../src/members/statement.ts";
import { temporaryFolder } from "../peers.ts";
import { TestOwner } from "./owner.ts";

const owner = new TestOwner();
const key = (first: number): Uint8Array => new Uint8Array(32).fill(first);

describe("a list of members", () => {
  const said = fc.record({
    publicKey: fc.integer({ min: 1, max: 3 }).map(key),
    standing: fc.constantFrom<Standing>(...STANDINGS),
    at: fc.integer({ min: 1, max: 4 }),
  });

  it("keeps the newest statement about each key, and the stricter one in a tie", async () => {
    await fc.assert(
      fc.property(fc.array(said, { maxLength: 12 }), (all) => {
        const list = owner.list(...all.map(({ publicKey, standing, at }) => owner.say(publicKey, standing, at)));
        for (const publicKey of [1, 2, 3].map(key)) {
          const about = all.filter((one) => one.publicKey[0] === publicKey[0]);
          const newest = about.filter(({ at }) => at === Math.max(...about.map((one) => one.at)));
          const strictest = ["expelled", "follower", "writer"].find((word) =>
            newest.some(({ standing }) => standing === word),
          );
          expect(list.roleOf(publicKey)).toBe(strictest === "expelled" ? undefined : strictest);
        }
      }),
      { numRuns: 60 },
    );
  });

  it("is the same for any order and repetition of statements", async () => {
    const some = fc
      .array(said, { minLength: 1, maxLength: 10 })
      .chain((all) => fc.tuple(fc.constant(all), fc.shuffledSubarray([...all, ...all], { minLength: all.length * 2 })));
    await fc.assert(
      fc.property(some, ([all, again]) => {
        const [one, other] = [all, again].map((list) =>
          owner.list(...list.map(({ publicKey, standing, at }) => owner.say(publicKey, standing, at))),
        );
        expect(one!.statements).toEqual(other!.statements);
        expect(one!.digest).toEqual(other!.digest);
      }),
      { numRuns: 60 },
    );
  });

  it("[HND26] rejects statements that the owner did not sign, or that were altered", async () => {
    const list = owner.list();
    const sound = owner.say(key(1), "writer");
    await fc.assert(
      fc.property(fc.nat(sound.length - 1), fc.integer({ min: 1, max: 255 }), (at, change) => {
        const spoiled = sound.slice();
        spoiled[at]! ^= change;
        expect(list.take(spoiled)).toBe("unsound");
      }),
    );
    expect(list.take(new TestOwner().say(key(1), "writer"))).toBe("unsound");
    expect(list.take(sound.subarray(1))).toBe("unsound");
    expect(list.take(new Uint8Array())).toBe("unsound");
    expect(list.statements).toEqual([]);
  });

  it("is bounded, but still accepts statements about known keys", () => {
    const list = new MemberList({ cluster: owner.cluster, owner: owner.publicKey }, 2);
    for (const first of [1, 2]) list.take(owner.say(key(first), "follower"));
    expect(list.take(owner.say(key(3), "follower"))).toBe("full");
    expect(list.take(owner.say(key(2), "expelled", 2))).toMatchObject({ standing: "expelled" });
    expect(list.statements).toHaveLength(2);
  });
});

describe("the list of members in a data folder", () => {
  it("comes back as it was written; lines that are damaged are left out", () => {
    const folder = temporaryFolder();
    const statements = [owner.say(key(1), "writer"), owner.say(key(2), "expelled")];
    owner.tell(folder, ...statements);
    expect(readMemberFile(folder)).toMatchObject({ list: owner.list(...statements), damaged: 0 });
    appendFileSync(join(folder, "members"), "nonsense\n");
    expect(readMemberFile(folder)).toMatchObject({ damaged: 1 });
    expect(readMemberFile(folder)!.list.statements).toEqual(statements);
  });

  it("is reported and admits no peer if its first line is missing", () => {
    const folder = temporaryFolder();
    owner.tell(folder, owner.say(key(1), "writer"));
    const file = join(folder, "members");
    writeFileSync(file, readFileSync(file, "utf8").replace("ed25519:", "ed25519:x"));
    expect(() => readMemberFile(folder)).toThrow(expect.objectContaining({ code: "YARROW_STORE_FAILED" }));
    writeFileSync(file, "");
    expect(() => readMemberFile(folder)).toThrow(/members is damaged/);
    expect(readMemberFile(temporaryFolder())).toBeUndefined();
  });
});
