/** Sessions that may read and not write, with stock client code over the real replica. */
import { afterEach, describe, expect, it } from "vitest";
import * as Y from "yjs";
import type { SessionRights } from "../src/index.ts";
import { Desk, step1, step2, update } from "./desk.ts";
import { Site, run } from "./site.ts";
import { StockClient } from "./stock-client.ts";

const READER: SessionRights = { principal: "Rita", access: "read" };
const WRITER: SessionRights = { principal: "Ada", access: "write" };

const clients: StockClient[] = [];
let now = 1_000_000;

function client(name: string): StockClient {
  const made = new StockClient();
  made.awareness.setLocalState({ name });
  clients.push(made);
  return made;
}

afterEach(() => {
  for (const made of clients.splice(0)) made.destroy();
});

function settle(...sites: readonly Site[]): void {
  now = run(sites, now, 50);
}

describe("a reader", () => {
  it("[REL54] sees everything and is visible; its edits are not stored, and it is notified once", () => {
    const [site, other] = [new Site(1, now), new Site(2, now)];
    site.linkTo(other);
    const [ada, rita, eve] = [client("Ada"), client("Rita"), client("Eve")];
    site.connect(ada, "note", WRITER);
    site.connect(rita, "note", READER);
    other.connect(eve);
    ada.type("one ");
    settle(site, other);
    rita.type("mine ");
    settle(site, other);
    rita.type("more ");
    ada.type("two ");
    settle(site, other);

    expect([ada.text, eve.text]).toEqual(["one two ", "one two "]);
    expect(rita.text).toContain("two ");
    expect(rita.denials).toEqual([expect.stringContaining("read")]);
    expect(rita.echoes.map((echo) => Y.decodeUpdate(echo).structs[0]?.id.client)).not.toContain(rita.document.clientID);
    expect(ada.names).toEqual(["Ada", "Eve", "Rita"]);
    expect([site.closes, ada.denials]).toEqual([[], []]);
  });

  it("[REL54] stays connected when it arrives with offline edits", () => {
    const site = new Site(1, now);
    const [ada, rita] = [client("Ada"), client("Rita")];
    rita.type("offline ");
    site.connect(ada);
    ada.type("here ");
    const session = site.connect(rita, "note", READER);
    settle(site);
    site.disconnect(session);
    settle(site);
    site.connect(rita, "note", READER);
    settle(site);
    expect(ada.text).toBe("here ");
    expect(rita.synced).toBe(true);
    expect(rita.text).toContain("here ");
    expect(rita.denials).toHaveLength(2);
    expect(site.closes).toEqual([]);
  });

  it("[REL54] gets no read-only notice when it only repeats what it received", () => {
    const site = new Site(1, now);
    const [ada, rita] = [client("Ada"), client("Rita")];
    site.connect(ada);
    ada.type("one two");
    ada.document.getText("body").delete(0, 4);
    const session = site.connect(rita, "note", READER);
    settle(site);
    site.disconnect(session);
    site.connect(rita, "note", READER);
    settle(site);
    expect(rita.text).toBe("two");
    expect(rita.denials).toEqual([]);
  });

  it("[REL55] is asked for its earlier edits when it gains write access, and can lose that access again", () => {
    const site = new Site(1, now);
    const [ada, rita] = [client("Ada"), client("Rita")];
    site.connect(ada);
    const session = site.connect(rita, "note", READER);
    settle(site);
    rita.type("before ");
    settle(site);
    expect(ada.text).toBe("");
    site.inbox.push({ type: "session-access", session, rights: { principal: "Rita", access: "write" } });
    now = run([site], now, 2_000);
    expect(ada.text).toBe("before ");
    site.inbox.push({ type: "session-access", session, rights: READER });
    rita.type("after ");
    settle(site);
    expect(ada.text).toBe("before ");
    expect(rita.denials).toHaveLength(2);
  });
});

it("[AUT6] edits carry their author", () => {
  const desk = new Desk();
  desk.join(1, "note", undefined, WRITER);
  desk.join(2);
  const edit = (text: string): Uint8Array => {
    const doc = new Y.Doc();
    doc.getText("body").insert(0, text);
    return Y.encodeStateAsUpdate(doc);
  };
  desk.frame(1, update(edit("a")));
  expect(desk.replica.lastBatch).toMatchObject([{ type: "edit", principal: "Ada" }]);
  desk.frame(2, update(edit("b")));
  expect(desk.replica.lastBatch).toMatchObject([{ type: "edit", principal: "" }]);
});

it("[REL54] has its edits ignored before its SyncStep1 too", () => {
  const desk = new Desk();
  desk.open(1, "note", undefined, READER);
  const doc = new Y.Doc();
  doc.getText("body").insert(0, "early");
  desk.frame(1, update(Y.encodeStateAsUpdate(doc)));
  const effects = desk.frame(1, step1(Y.encodeStateVector(doc)));
  desk.frame(1, step2(new Uint8Array([7, 7, 7])));
  expect(effects.to(1).map(({ says }) => says)).toEqual(["denied", "step1", "step2"]);
  expect(desk.replica.batches.flat().map(({ type }) => type)).toEqual(["attach"]);
});

it("[REL55] a session that gains write access is not told of edits that still wait for copies", () => {
  const desk = new Desk();
  desk.join(1, "note", undefined, READER);
  const stateVector = Uint8Array.of(1, 7, 3);
  desk.replica.acknowledgedStateVector = () => stateVector;
  const heard = desk.step({ type: "session-access", session: 1, rights: WRITER }).to(1);
  expect(heard).toEqual([{ says: "step1", bytes: stateVector }]);
});
