/** `yarrow serve --validate`, with the module and the page of the guide "Validate writes". */
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runInNewContext } from "node:vm";
import { connect } from "@yarrow/core/client";
import { afterAll, expect, onTestFinished, test } from "vitest";
import * as Y from "yjs";
import { Workbench, run } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const bench = new Workbench();
afterAll(() => bench.clean());
symlinkSync(join(import.meta.dirname, "../../node_modules"), join(bench.folder, "node_modules"));

const guide = readFileSync(join(import.meta.dirname, "../../../../docs/guides/validation.md"), "utf8");
const [RULES, PAGE] = [...guide.matchAll(/^```js\n([^]*?)^```$/gm)].map(([, code]) => code);

function file(name, content) {
  if (content !== undefined) writeFileSync(join(bench.folder, name), content);
  return join(bench.folder, name);
}

const serve = (data, rules) => ["serve", "--listen", "127.0.0.1:0", "--data", file(data), "--validate", rules];

test.each([
  ["plain", []],
  ["spaces", ["--spaces", "orders"]],
])("[RULE15] the guide's rules and page do what it says (%s)", async (data, flags) => {
  const rules = file("my #1 rules.mjs", `\uFEFF${RULES.replaceAll("\n", "\r\n")}`);
  const { announced } = await bench.start([...serve(data, rules), ...flags]);
  const patch = (value) =>
    say([
      "write",
      "orders/1001",
      file("patch.json", JSON.stringify(value)),
      "--format",
      "merge-patch",
      "--data",
      file(data),
    ]);
  expect(await patch({ status: "open", total: "12" })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("expected number"),
  });
  expect(await patch({ status: "open", total: 12, discount: 1 })).toMatchObject({ code: 0 });

  const page = { client: connect({ peers: [announced.url] }), Y, banner: {}, undoButton: {} };
  onTestFinished(() => page.client.close());
  const order = runInNewContext(`${PAGE}; order`, page);
  await expect.poll(() => order.state.loaded).toBe(true);
  order.doc.getMap("data").set("discount", 10);
  await expect.poll(() => page.banner.textContent).toBe("Not saved: Only a manager can change the discount");
  page.undoButton.onclick();
  order.doc.getMap("data").set("status", "paid");
  await order.saved();
  expect(page.banner.textContent).toBe("");
  expect((await patch({ total: 0 })).stderr).toContain("A paid order cannot be changed");
});

test.each([
  ["missing.mjs", undefined, /missing\.mjs/],
  ["syntax.mjs", "export default {", /syntax\.mjs: Unexpected end/],
  ["imports.mjs", 'import "./absent.mjs";', /absent\.mjs/],
  ["named.mjs", "export const rules = {};", /default export/],
  ["empty.js", "", /default export/],
  ["text.mjs", 'export default { "orders/": "no" };', /validate/],
])("[RULE15] the peer does not start with %s", async (name, content, message) => {
  const outcome = await run(serve("never", file(name, content)));
  expect(outcome).toMatchObject({ code: 2, stdout: "", stderr: expect.stringMatching(message) });
});
