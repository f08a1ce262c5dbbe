/** Random Markdown, and a stream with users who edit its document over slow connections. */
import { scanUpdate } from "@yarrow/replica";
import * as Y from "yjs";
import { openStream } from "../src/stream/open-stream.ts";
import { FULL, copyOf } from "./editor.ts";

export function randomOf(seed: number) {
  let state = Math.imul(seed, 0x9e3779b1) | 1;
  const below = (limit: number): number => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) % limit;
  };
  const pick = <T>(choices: readonly T[]): T => choices[below(choices.length)];
  const many = <T>(most: number, make: (index: number) => T): T[] =>
    Array.from({ length: 1 + below(most) }, (_, index) => make(index));
  return { below, pick, many };
}

type Random = ReturnType<typeof randomOf>;

const WORDS = "the plan ships in May 2031 when née 😀 𝒳 snake_case costs $5 a*b x<y &amp; \\* (really) it's".split(" ");

export function randomMarkdown({ below, pick, many }: Random): string {
  const definitions: string[] = [];
  const words = (most = 5) => `so ${many(most, () => pick(WORDS)).join(" ")} on`;
  const reference = () => {
    definitions.push(`[r${definitions.length}]: https://example.com/${definitions.length}`);
    return `[see this][r${definitions.length - 1}]`;
  };
  const spans = [
    words,
    words,
    words,
    () => `**very ${pick(["big", "_odd_ and big"])}**`,
    () => "*quite so*",
    () => "~~not this~~",
    () => "`a = [b]`",
    () => '[a link](https://example.com/path "Title")',
    reference,
  ];
  const inline = (most = 4) => many(most, () => pick(spans)()).join(" ");
  const indent = (marker: string, text: string) => marker + text.replaceAll("\n", `\n${" ".repeat(marker.length)}`);
  const item = (depth: number) => (below(4) === 0 ? `${inline()}\n\n${block(depth + 1)}` : inline(2));
  const row = () => `| ${inline(1)} | ${words(2)} |`;
  const leaves = [
    () => many(3, () => inline()).join(pick(["\n", "  \n", "\\\n"])),
    () => inline(pick([4, 4, 4, 120])),
    () => `${"#".repeat(1 + below(4))} ${inline(2)}`,
    () => `${inline(2)}\n${pick(["===", "---"])}`,
    () => "***",
    () => `\`\`\`${pick(["", "js"])}\n${many(8, () => pick(["", "  - x", "# y", "}", words()])).join("\n")}\n\`\`\``,
    () => `![a picture](https://example.com/${below(9)}.png)`,
    () => `${row()}\n|:--|--:|\n${many(5, row).join("\n")}`,
    () => `one | two\n--- | ---\n${words(1)} | ${words(1)}`,
  ];
  const containers = [
    (depth) => many(5, () => indent("- ", item(depth))).join(pick(["\n", "\n\n"])),
    (depth) => many(5, (at) => indent(`${at + 3}. `, item(depth))).join("\n"),
    () => many(4, () => `* [${pick([" ", "x"])}] ${inline(2)}`).join("\n"),
    (depth) => `> ${many(3, () => block(depth + 1)).join("\n\nand\n\n")}`.replaceAll("\n", "\n> "),
  ];
  const block = (depth: number): string => (depth < 2 && below(3) === 0 ? pick(containers)(depth) : pick(leaves)());
  const text = [many(7, () => block(0)).join("\n\n"), ...(definitions.length > 0 ? [definitions.join("\n")] : [])];
  return text.join("\n\n").replaceAll("\n", below(8) === 0 ? "\r\n" : "\n");
}

/** Cuts between code points. The peer joins the halves of a surrogate pair before a stream gets them. */
export function cut(text: string, { below, pick }: Random): string[] {
  const [characters, most, pieces] = [Array.from(text), pick([3, 12, 12, 60, 400]), [] as string[]];
  while (characters.length > 0) pieces.push(characters.splice(0, 1 + below(most)).join(""));
  return pieces;
}

const followers = new WeakMap();

/** Opens a stream on a copy of `stored`. */
export function streamInto(stored: Y.Doc, request = {}) {
  const doc = new Y.Doc({ gc: false });
  Y.applyUpdate(doc, Y.encodeStateAsUpdate(stored));
  const format = "find" in request ? "replace" : "markdown";
  const rules = { root: undefined, find: undefined, schema: FULL, check: true, lossy: undefined };
  const { stream } = openStream(doc, { format, ...rules, ...request });
  followers.set(doc, stream.follower);
  return { doc, stream };
}

/** A user's copy of the stream's document. Updates wait in both directions until they are delivered. */
export function userOf(doc: Y.Doc) {
  const own = copyOf(doc);
  const [incoming, outgoing]: Uint8Array[][] = [[], []];
  doc.on("update", (update) => incoming.push(update));
  own.on("update", (update, origin) => origin !== doc && outgoing.push(update));
  const receive = () => incoming.splice(0).forEach((update) => Y.applyUpdate(own, update, doc));
  const deliver = (update) => {
    const { sections, deletes } = scanUpdate(update);
    const inserted = sections.map(({ client, start, end }) => ({ id: Y.createID(client, start), length: end - start }));
    followers.get(doc)?.noteSent({ inserted, deletes });
    followers.get(doc)?.noteUpdate(update);
    Y.applyUpdate(doc, update, own);
  };
  const send = () => outgoing.splice(0).forEach(deliver);
  return { doc: own, receive, send, sync: () => [receive, send, receive].forEach((step) => step()) };
}
