/** The kinds of event of a shop. Each event has a new user and new names, so that anything kept for them adds up. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import type { Send } from "../backend/server.ts";
import { Typist } from "../../clients/typist.ts";
import type { DeviceTask } from "./device-program.ts";
import type { Shop } from "./shop.ts";

export interface EventKind {
  readonly label: string;
  /** Whose bytes count. */
  readonly at: "peer" | "device";
  /** Two such events cannot run at once. */
  readonly isSerial?: true;
  /** Only its heap is measured. */
  readonly isUntimed?: true;
  readonly run: (shop: Shop, id: string) => Promise<unknown>;
}

interface Visit {
  readonly shop: Shop;
  readonly id: string;
  readonly token: string;
  readonly send: Send;
}

const KEYSTROKES = 5;
const FILE_BYTES = 2_000;
const CATALOGUE = "articles/";
const ARTICLES = 50;

export const EVENTS = {
  page: atPeer("type in a new page", (visit) => type(visit, `pages/${visit.id}`)),
  handbook: {
    ...atPeer("type in a page that all users edit", (visit) => type(visit, "handbook")),
    isSerial: true,
  },
  overwrite: atPeer("overwrite a field", (visit) => patch(visit, "dashboard", { last: visit.id })),
  draft: atPeer("write, rename and delete a draft", async ({ id, send }) => {
    await send("PUT", `/documents/drafts/${id}?root=default`, `# Offer\n\nFor **${id}**`, "text/markdown");
    await send("POST", `/rename/drafts/${id}?to=trash/${id}`);
    await send("DELETE", `/documents/trash/${id}`);
  }),
  file: atPeer("attach a file to a new record", async (visit) => {
    const { id, send } = visit;
    await patch(visit, `receipts/${id}`, { photo: id });
    await send("POST", `/files/receipts/${id}?file=${id}`, randomBytes(FILE_BYTES), "image/png");
  }),
  query: atPeer("find and search", async ({ id, send }) => {
    const where = encodeURIComponent(JSON.stringify({ status: { $in: ["sold out", id] } }));
    const { records } = JSON.parse(await send("GET", `/records?prefix=${CATALOGUE}&where=${where}`)) as { records: [] };
    assert.equal(records.length, 1);
    await send("GET", `/search?prefix=${CATALOGUE}&q=${id}`);
  }),
  archive: {
    ...atPeer("write an object to the archive", async (visit) => {
      await patch(visit, "dashboard", { last: visit.id });
      await visit.shop.settle("archive");
    }),
    isSerial: true,
    isUntimed: true,
  },
  sale: atDevice("device: record a sale", "sale"),
  selection: atDevice("device: open a new selection", "selection"),
  prefix: atDevice("device: open a new prefix", "prefix"),
  document: atDevice("device: edit a new document", "document"),
  tab: atDevice("device: open another tab", "tab"),
  nothing: { ...atDevice("no event, which shows the noise", "nothing"), isUntimed: true },
} satisfies Readonly<Record<string, EventKind>>;

export function isTimed({ isUntimed }: EventKind): boolean {
  return !isUntimed;
}

/** The records that queries read. They never change, so a query has the same answer on every day. */
export async function writeCatalogue(shop: Shop): Promise<void> {
  const records = Array.from({ length: ARTICLES }, (_, at) => ({
    name: `${CATALOGUE}${at}`,
    value: { title: `Green tea, blend ${at}`, status: at === 0 ? "sold out" : "in stock" },
  }));
  await shop.sendWith(await shop.tokenOf("buyer"))("POST", "/records", JSON.stringify({ records }));
}

function atPeer(label: string, act: (visit: Visit) => Promise<unknown>): EventKind {
  const run = async (shop: Shop, id: string): Promise<unknown> => {
    const token = await shop.tokenOf(id);
    return act({ shop, id, token, send: shop.sendWith(token) });
  };
  return { label, at: "peer", run };
}

function atDevice(label: string, task: DeviceTask): EventKind {
  return { label, at: "device", run: (shop, id) => shop.device.run(task, id) };
}

async function type({ shop, token }: Visit, name: string): Promise<void> {
  await using typist = await Typist.open(shop.peer.url, `${name}?token=${token}`);
  await typist.write(KEYSTROKES, 1);
}

function patch({ send }: Visit, name: string, value: object): Promise<string> {
  return send("PATCH", `/documents/${name}?root=data&shared=true`, JSON.stringify(value));
}
