/** Runs the code of docs/guides/agents.md: as the program that it is, and its functions beside a person who types. */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { promisify } from "node:util";
import { runInThisContext } from "node:vm";
import { expect, test } from "vitest";
import * as Y from "yjs";
import { startPeer, until } from "../peers.ts";

const read = (page) => readFileSync(new URL(`../../../../docs/${page}`, import.meta.url), "utf8");
// The reference's example of a cursor continues the guide's program while its peer is open.
const [cursor] = /^## Show the agent's cursor$.*?(?=^## )/ms.exec(read("reference/content.md"));
const guide = read("guides/agents.md").replace("## Preview a write", (heading) => cursor + heading);
const blocks = (language) =>
  [...guide.matchAll(new RegExp(`^\`\`\`${language}\n([^]*?)^\`\`\`$`, "gm"))].map(([, code]) => code);
const program = blocks("js")
  .join("\n")
  .replaceAll(/^import .*\n/gm, "");

async function startWithFunctions(markdown) {
  const peer = await startPeer();
  await peer.write("plan", markdown, { format: "markdown" });
  const declarations = program.match(/^const markdownOf .*|^async function[^]*?^}/gm).join("\n");
  const names = "markdownOf, model, withCursor, createDraft, accept, discard, undo";
  const functions = runInThisContext(`(peer, Y) => { ${declarations}; return { ${names} }; }`)(peer, Y);
  const ann = await peer.open("plan");
  const textOf = (block) => ann.doc.getXmlFragment("default").get(block).get(0);
  return { peer, ann, textOf, ...functions };
}

test("the program of the agents guide prints what its comments say", async () => {
  const printed = [];
  const run = runInThisContext(`async (createPeer, Y, console) => { ${program} }`);
  await run(() => startPeer(), Y, { log: (text) => printed.push(text.trimEnd()) });
  const promised = [...program.matchAll(/^console\.log.*\n((?:\/\/.*\n)+)/gm)];
  expect(printed).toHaveLength(5);
  expect(printed).toEqual(promised.map(([, comment]) => comment.replaceAll(/^\/\/ ?/gm, "").trimEnd()));
});

test("the agents guide's cursor follows the stream and not a person, and is removed at the end", async () => {
  const { peer, ann, textOf, withCursor } = await startWithFunctions("Intro.\n\nHERE\n\nEnd.");
  ann.awareness.setLocalState({ user: { name: "Ann" } });
  const bot = () => [...ann.awareness.getStates().values()].find(({ user }) => user?.name === "Bot");
  const beforeCursor = () => {
    const head = bot()?.cursor?.head;
    const at = head && Y.createAbsolutePositionFromRelativePosition(Y.createRelativePositionFromJSON(head), ann.doc);
    return at?.type.toString().slice(0, at.index);
  };
  async function* answer() {
    yield "One two";
    await expect.poll(beforeCursor).toBe("One two");
    textOf(2).insert(0, "The ");
    await ann.saved();
    // Awareness states arrive in order, so a cursor that had moved to Ann's text would be here before this one.
    const other = await peer.open("plan");
    other.awareness.setLocalState({ isLast: true });
    await until(() => [...ann.awareness.getStates().values()].some(({ isLast }) => isLast));
    expect(beforeCursor()).toBe("One two");
    yield " three";
    await expect.poll(beforeCursor).toBe("One two three");
  }
  await withCursor("plan", { name: "Bot" }, () =>
    peer.write("plan", { find: "HERE", replace: answer() }, { format: "replace" }),
  );
  await until(() => bot() === undefined);
});

test("the agents guide's review accepts one change and then the rest, and its undo restores a comment", async () => {
  const { peer, ann, textOf, markdownOf, model, createDraft, accept, discard, undo } = await startWithFunctions(
    "We ship soon.\n\nThe budget is small.",
  );
  const comment = { comment: { id: "c1" } };
  textOf(0).format(8, 4, comment);
  await ann.saved();
  const review = await createDraft("plan");
  const one = { find: "small.", replace: "small. It includes training." };
  for (const { find, replace } of [one, { find: "We ship soon.", replace: "We ship on Friday." }])
    await peer.write(review.draft, { find, replace: model(replace) }, { format: "replace" });
  textOf(1).insert(4, "whole ");
  await ann.saved();

  await peer.write("plan", one, { format: "replace", base: review.version });
  const accepted = await accept(review);
  await discard(review);
  expect(await markdownOf("plan")).toBe("We ship on Friday.\n\nThe whole budget is small. It includes training.\n");
  expect(await peer.versions("plan")).toEqual([]);

  textOf(0).insert(0, "Yes! ");
  await ann.saved();
  await undo("plan", accepted);
  expect(await markdownOf("plan")).toBe("Yes! We ship soon.\n\nThe whole budget is small. It includes training.\n");
  await expect.poll(() => textOf(0).toDelta()).toContainEqual({ insert: "soon", attributes: comment });
});

test("the agents guide's curl command streams before its input ends", async () => {
  const peer = await startPeer({ authorize: ({ token }) => token === "secret" && { user: "bot", access: "write" } });
  await peer.write("plan", "Intro.", { format: "markdown" });
  const env = { PATH: process.env["PATH"], PEER: peer.url.replace("ws:", "http:"), TOKEN: "secret" };
  const curl = promisify(execFile)("sh", ["-c", `model() { cat; }\n${blocks("sh")[0]}`], { env });
  const markdown = async () => (await peer.read("plan", { format: "markdown" })).content;
  curl.child.stdin.write("First words");
  await expect.poll(markdown).toBe("Intro.\n\nFirst words\n");
  curl.child.stdin.end(", and **more**.");
  await curl;
  expect(await markdown()).toBe("Intro.\n\nFirst words, and **more**.\n");
});
