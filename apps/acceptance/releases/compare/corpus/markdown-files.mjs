/** A folder of Markdown files that is imported, changed, imported again and exported. */
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { yarrow } from "./command-line.mjs";
import { observe, pick } from "./observe.mjs";
import { requestTo } from "./requests.mjs";
import { site } from "./sites.mjs";

const FILES = {
  "plain.md": "# Tea\n\n- *green*\n- black\n",
  "front.md": "---\ntitle: Tea\n---\n\nOne\ntwo\n",
  "windows.md": "\uFEFF# Tea\r\n\r\nGreen\r\n",
};

export async function all() {
  const peer = await site("office", { admin: "127.0.0.1:0" });
  mkdirSync("in");
  for (const [file, text] of Object.entries(FILES)) writeFileSync(`in/${file}`, text);
  await yarrow("import in --format markdown --dry-run --json");
  await yarrow("import in --format markdown --json");
  writeFileSync("in/plain.md", "# Coffee\n");
  await yarrow("import in --format markdown --replace --line-breaks --json");
  await yarrow("export out --format markdown --json");
  for (const file of readdirSync("out")) observe(`the exported ${file}`, readFileSync(`out/${file}`, "utf8"));
  await yarrow("export flat --format markdown --flatten-tables --json");
  await yarrow("import in --format text --into text/ --json");
  await yarrow("export texts --format text --prefix text/ --json");
  for (const file of readdirSync("texts", { recursive: true }).filter((path) => path.endsWith(".md")))
    observe(`the text of ${file}`, readFileSync(`texts/${file}`, "utf8"));

  for (const body of ["# Milk\n", "<div>Milk</div>\n"]) {
    for (const query of [{ dryRun: true }, {}, { replace: true }, { replace: true, lossy: true }]) {
      const route = "PUT /import/{name}";
      const answer = await requestTo(peer, route, { name: "milk", ...query }, { body, type: "text/markdown" });
      observe(`${route} with ${JSON.stringify([body, query])}`, pick(answer, "status body"));
    }
  }
}
