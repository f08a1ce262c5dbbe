/** What a browser can send that it should not: each is answered as stated, and nobody else notices. */
import { readdirSync } from "node:fs";
import { DOCUMENT_BYTES_MAX } from "@yarrow/protocol";
import { beforeAll, describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG, seeds, sweep } from "@yarrow/testing/rounds";
import { SESSION_FRAME_BYTES_MAX } from "../../src/base/limits.ts";
import type { Peer } from "../../src/api/peer.ts";
import { createRandom } from "@yarrow/replica/test/document/random-edits.ts";
import { HonestClients } from "../honest-clients.ts";
import { rootsEqual, startPeer, startSharedPeer, temporaryFolder, until } from "../peers.ts";
import { CRAFTED_UPDATES, deepJson, hex, quadraticUpdate, sampleUpdate } from "../crafted-updates.ts";
import { RawClient, syncFrame } from "../raw-clients.ts";
import { connectClient } from "../stock-client.ts";

const INVALID = 4400;
const TOO_LARGE = 4413;

/** Frames that cannot be meant, each with the code that closes their session. */
const FRAMES: readonly (readonly [string, Uint8Array | string, number])[] = [
  ["a length beyond the frame", hex("0002ff01"), INVALID],
  ["a number beyond 2^53", hex("0002ffffffffffffffff7f"), INVALID],
  ["a state vector that is no state vector", syncFrame(0, hex("05ff")), INVALID],
  ...CRAFTED_UPDATES.map(([what, bytes]) => [what, syncFrame(2, bytes), INVALID] as const),
  ["a frame over the limit", new Uint8Array(SESSION_FRAME_BYTES_MAX + 1), TOO_LARGE],
  ["an update over the limit of a document", syncFrame(2, new Uint8Array(DOCUMENT_BYTES_MAX + 1)), TOO_LARGE],
];

/** Frames that other servers take no notice of. */
const FOREIGN: readonly (Uint8Array | string)[] = [
  new Uint8Array(),
  "ping",
  hex("63"),
  hex("000901"),
  hex("00"),
  hex("0002"),
  hex("000200"),
  Buffer.concat([hex("80008200"), hex("020000")]),
];

function namesOf(peer: Peer): Set<string> {
  return new Set(peer.documents().map(({ name }) => name));
}

describe("frames of a browser", () => {
  /** Most attacks meet one peer after the other, each at documents of its own: what one leaves behind would disturb the next. */
  let attacked: Peer;
  beforeAll(async () => {
    const { peer, close } = await startSharedPeer();
    attacked = peer;
    return close;
  });

  /** Has honest clients write at a document during an attack, of which nothing else may be left. */
  async function attack<T>(name: string, task: () => Promise<T>): Promise<T> {
    const before = namesOf(attacked);
    const honest = await HonestClients.connect(attacked, name);
    const result = await honest.during(task);
    expect(namesOf(attacked)).toEqual(before.union(new Set([name, "another document"])));
    expect(attacked.status().documents).toMatchObject({ pending: 0, quarantined: 0 });
    return result;
  }

  it("[REL17] unknown messages are ignored, and the messages after them are accepted", async () => {
    const peer = await startPeer();
    const client = await RawClient.attached(peer.url ?? "", "n");
    for (const frame of FOREIGN) client.send(frame);
    const update = Buffer.from(syncFrame(2, sampleUpdate()));
    client.send(update);
    await until(() => client.received.some((frame) => frame.equals(update)));
    expect(peer.documents()).toMatchObject([{ name: "n" }]);
  });

  it.each(FRAMES)("%s closes its own session and no other", async (what, frame, code) => {
    const closed = await attack(what, async () => {
      const attacker = await RawClient.attached(attacked.url ?? "", what);
      attacker.send(frame);
      return attacker.closed;
    });
    expect(closed).toMatchObject({ code });
  });

  it("similar but valid frames are accepted", async () => {
    const peer = await startPeer();
    for (const [document, bytes] of [
      ["text", sampleUpdate()],
      ["JSON 60 deep", deepJson(60)],
    ] as const) {
      const client = await RawClient.attached(peer.url ?? "", document);
      client.send(syncFrame(2, bytes));
      await until(() => peer.documents().some(({ name }) => name === document));
    }
    expect(peer.status().documents.pending).toBe(0);
  });

  it.each(seeds(5))("random bytes (seed %i) do no more than close their sessions", async (seed) => {
    const random = createRandom(seed);
    const name = `noise ${seed}`;
    const codes = await attack(name, async () => {
      const closes: Promise<{ code: number }>[] = [];
      for (let frames = 0; frames < 30; frames++) {
        // A repeated denial at one document is held back, so all but the first go elsewhere.
        const document = frames === 0 ? name : `${name}: ${frames}`;
        const attacker = await RawClient.attached(attacked.url ?? "", document);
        const bytes = Uint8Array.from({ length: 1 + random.below(200) }, () => random.below(256));
        // Half of them look like messages at first.
        if (random.chance(0.5)) bytes.set([0, random.below(3)].slice(0, bytes.length));
        attacker.send(bytes);
        // Noise that happens to be a message, or none of ours, is let pass; this is not.
        attacker.send(hex("000201"));
        closes.push(attacker.closed);
      }
      return (await Promise.all(closes)).map(({ code }) => code);
    });
    expect(new Set(codes)).toEqual(new Set([INVALID]));
  });

  it(
    "an update that is cut off anywhere but at its beginning closes its session, and nothing of it is taken",
    LONG,
    async () => {
      const whole = sampleUpdate();
      const frame = syncFrame(2, whole);
      // Shorter ones are none of ours, and ignored: see FOREIGN.
      const cutsOf = (length, from, cut) => Array.from({ length: length - from }, (_, index) => cut(index + from));
      const cuts = [
        ...cutsOf(whole.length, 1, (end) => [`cut off: update ${end}`, syncFrame(2, whole.subarray(0, end))]),
        ...cutsOf(frame.length, 3, (end) => [`cut off: frame ${end}`, frame.subarray(0, end)]),
      ];
      const answers = await attack("cut off", () =>
        Promise.all(
          cuts.map(async ([document, bytes], index) => {
            const attacker = await RawClient.attached(attacked.url ?? "", index === 0 ? "cut off" : document);
            attacker.send(bytes);
            return [document, (await attacker.closed).code];
          }),
        ),
      );
      expect(answers).toEqual(cuts.map(([document]) => [document, INVALID]));
      const sender = await RawClient.attached(attacked.url ?? "", "sound");
      sender.send(frame);
      await until(() => namesOf(attacked).has("sound"));
    },
  );

  it("[BAD2] an update with a gap from an unknown client triggers a sync request, is not stored, and harms no other client", async () => {
    const peer = await startPeer();
    const honest = await HonestClients.connect(peer, "attacked");
    const doc = new Y.Doc();
    doc.clientID = 100;
    const victim = connectClient(peer.url ?? "", "victim", "3.1.0", doc);
    await until(() => victim.provider.synced);
    await honest.during(async () => {
      for (const document of ["attacked", "victim"]) {
        const attacker = await RawClient.attached(peer.url ?? "", document);
        const questions = (): number => attacker.received.filter((frame) => frame[0] === 0 && frame[1] === 0).length;
        await until(() => questions() === 1);
        // Clocks 5 to 1,000 of client 100, said to be deleted.
        attacker.send(syncFrame(2, hex("0101640500e30700")));
        // It is asked for what comes before them.
        await until(() => questions() === 2);
        attacker.close();
      }
    });
    expect(peer.status().documents.pending).toBe(0);
    victim.text.insert(0, "1234");
    await until(async () => (await peer.show("victim"))?.roots["body"]?.value === "1234");
    expect(victim.closes).toEqual([]);
    expect(victim.text.toString()).toBe("1234");
  });

  it("[BAD3] an update that takes Yjs seconds does not block the peer, and is read in a worker", LONG, async () => {
    const peer = await startPeer();
    const honest = await HonestClients.connect(peer);
    const reader = await RawClient.attached(peer.url ?? "", "attacked");
    const attacker = await RawClient.attached(peer.url ?? "", "attacked");
    const frame = Buffer.from(syncFrame(2, quadraticUpdate(4_000)));
    let words = 0;
    await honest.during(async () => {
      attacker.send(frame);
      await until(() => [attacker, reader].every(({ received }) => received.some((each) => each.equals(frame))));
      // A sixteenth of the work, so that the test need not wait for it all.
      const smaller = await RawClient.attached(peer.url ?? "", "smaller");
      smaller.send(syncFrame(2, quadraticUpdate(1_000)));
      await until(() => peer.documents().some(({ name }) => name === "smaller"));
      // A word goes through two browsers and the peer. While a worker reads the document, nothing may hold any of them up.
      const before = honest.words;
      expect((await peer.show("smaller"))?.roots["t"]?.value).toHaveLength(2_000);
      words = honest.words - before;
    });
    expect(words).toBeGreaterThan(2);
  });
});

/** Paths that name no document. */
const BAD_NAMES: readonly (readonly [string, string])[] = [
  ["of 300 bytes", "x".repeat(300)],
  ["of 258 bytes once decoded", "%C3%A9".repeat(129)],
  ["that is empty", ""],
  ["with a NUL", "a%00b"],
];

/** What stands in the request line after the first slash, and the document that is meant. */
const NAMES: readonly (readonly [string, string])[] = [
  ["%C3%A9".repeat(128), "é".repeat(128)],
  ["%", "%"],
  ["100%25", "100%"],
  ["%zz", "%zz"],
  ["..%2F..%2Fetc%2Fpasswd", "../../etc/passwd"],
  ["%2E%2E", ".."],
  ["what%3Fis=this", "what?is=this"],
  ["a%0d%0aSet-Cookie:b", "a\r\nSet-Cookie:b"],
  ["%01%7f%1b[31m", "\u0001\u007f\u001b[31m"],
];

describe("names of documents", () => {
  it.each(sweep(BAD_NAMES))("[BAD4] one %s is closed with 4400", LONG, async (_what, path) => {
    // To its own peer: a denial that repeats another is held back.
    const peer = await startPeer();
    const honest = await HonestClients.connect(peer);
    const closed = await honest.during(async () => {
      const client = await RawClient.atPath(peer.url ?? "", path);
      // A silent connection without a name could be a Hocuspocus socket that has no document yet.
      if (path === "") client.send(syncFrame(0, Uint8Array.of(0)));
      return client.closed;
    });
    expect(closed).toMatchObject({ code: INVALID });
    expect(peer.documents()).toHaveLength(1);
  });

  it("[BAD4] odd ones are meant literally, on every peer and after a restart, and no file is made of them", async () => {
    const data = temporaryFolder();
    const first = await startPeer({ data, cluster: "names" });
    const second = await startPeer({ cluster: "names", peers: [first.url ?? ""] });
    const honest = await HonestClients.connect(first);
    await honest.during(async () => {
      for (const [path, name] of NAMES) {
        const client = await RawClient.atPath(first.url ?? "", path);
        client.send(syncFrame(0, Uint8Array.of(0)));
        client.send(syncFrame(2, sampleUpdate()));
        await until(() => first.documents().some((document) => document.name === name));
        client.close();
      }
    });
    const names = NAMES.map(([, name]) => name).sort();
    const attackedOf = (each: Peer): string[] =>
      [...namesOf(each)].filter((name) => name !== "another document").sort();
    await until(() => rootsEqual([first, second]));
    expect(attackedOf(second)).toEqual(names);
    await first.close();
    expect(readdirSync(data).sort()).toEqual([
      "has-neighbour",
      "identity.key",
      "lock.db",
      "meta-copy",
      "spare-room",
      "yarrow.db",
    ]);
    expect(attackedOf(await startPeer({ data }))).toEqual(names);
  });
});
