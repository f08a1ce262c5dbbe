/** A backend job that corrects common misspellings in a note while users keep typing in it. */
import { setTimeout as pause } from "node:timers/promises";
import type { PeerFetch } from "@yarrow/client/extras";

export const PROOFREADER = "Proofreader";

/** The job is deliberately slow, like a call to a language model, so that you can type while it works. */
const PAUSE_MS = 700;

const CORRECTIONS = Object.entries({
  teh: "the",
  recieve: "receive",
  seperate: "separate",
  definately: "definitely",
  untill: "until",
  occured: "occurred",
  tommorow: "tomorrow",
  becuase: "because",
  wich: "which",
});

/** Code, link targets and URLs, which must not be corrected. */
const VERBATIM = /(`+)[^]*?\1|\]\([^)\n]*\)|\bhttps?:\S+/;

/** Corrects one misspelling at a time, and resolves to the number of words that it changed. */
export async function proofread(api: PeerFetch, name: string): Promise<number> {
  const path = `/documents/${encodeURIComponent(name)}`;
  let total = 0;
  for (const [wrong, right] of CORRECTIONS) {
    const read = await succeeded(api(`${path}?format=markdown`));
    const { markdown, count } = correct(await read.text(), wrong, right);
    if (count === 0) continue;
    await pause(PAUSE_MS);
    // With the base, the peer applies only this job's changes, and keeps what users have typed since the read.
    const base = encodeURIComponent(read.headers.get("yarrow-base")!);
    const headers = { "content-type": "text/markdown" };
    await succeeded(api(`${path}?base=${base}`, { method: "PUT", headers, body: markdown }));
    total += count;
  }
  return total;
}

function correct(text: string, wrong: string, right: string): { markdown: string; count: number } {
  let count = 0;
  const pattern = new RegExp(`${VERBATIM.source}|(?<!\\p{L})${wrong}(?!\\p{L})`, "giu");
  const markdown = text.replace(pattern, (found) => {
    if (found.toLowerCase() !== wrong) return found;
    count++;
    // Keep a capital first letter.
    return found.charAt(0) + right.slice(1);
  });
  return { markdown, count };
}

export async function succeeded(request: Promise<Response>): Promise<Response> {
  const response = await request;
  if (response.ok) return response;
  throw new Error(((await response.json()) as { error: string }).error);
}
