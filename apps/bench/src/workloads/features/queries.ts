/** The queries that a backend sends to one peer while users type. A wrong answer throws. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { PeerProcess } from "../../servers/processes.ts";
import { COMMON_WORD } from "./author.ts";

export type QueryKind = "find" | "team search" | "full search";

export const PAGES_PER_TEAM = 5;
const ORDERS = 10;

export function pageName(index: number): string {
  return `pages/${Math.floor(index / PAGES_PER_TEAM)}/${index}`;
}

export async function writeOrders(peer: PeerProcess): Promise<void> {
  for (let table = 0; table < ORDERS; table++)
    await call(peer, `/documents/orders/${table}?root=data`, { method: "PUT", body: JSON.stringify({ table }) });
}

/** Resolves to the query's time in ms. `turn` chooses the team or the order. */
export async function timeQuery(peer: PeerProcess, kind: QueryKind, turn: number, pages: number): Promise<number> {
  const startedMs = performance.now();
  const search = `/search?q=${COMMON_WORD}&timeoutMs=60000`;
  switch (kind) {
    case "find": {
      const where = JSON.stringify({ table: turn % ORDERS });
      const { records } = await call(peer, `/records?prefix=orders/&where=${where}&timeoutMs=60000`);
      assert.equal(records?.length, 1);
      break;
    }
    case "team search": {
      const team = turn % Math.floor(pages / PAGES_PER_TEAM);
      assert.equal((await call(peer, `${search}&prefix=pages/${team}/`)).total, PAGES_PER_TEAM);
      break;
    }
    case "full search":
      assert.equal((await call(peer, search)).total, pages);
  }
  return performance.now() - startedMs;
}

interface Answer {
  readonly total?: number;
  readonly records?: readonly unknown[];
}

async function call(peer: PeerProcess, path: string, init: RequestInit = {}): Promise<Answer> {
  const token = readFileSync(join(peer.options.data, "admin.token"), "utf8").trim();
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  const response = await fetch(new URL(path, peer.adminUrl), { ...init, headers });
  if (!response.ok) throw new Error(`${path} answered ${response.status}: ${await response.text()}`);
  return (await response.json()) as Answer;
}
