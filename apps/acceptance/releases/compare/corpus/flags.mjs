/** The flags of the commands that work on data, and the exit codes of their failures. */
import { readdirSync, writeFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { variables, yarrow } from "./command-line.mjs";
import { ITEMS } from "./fixtures.mjs";
import { exact, inOrder, jsonLines, outline, pick, see } from "./observe.mjs";
import { settle, site, sitesWithShelves } from "./sites.mjs";

const recordsOf = (peer) => Array.fromAsync(peer.records());

export async function documents() {
  const peer = await site("office");
  const write = (content) => peer.write("page", content, { format: "text", root: "title", principal: "ann" });
  await write("one two");
  await yarrow("append page line --root log --token", (token) => /^\S+\n$/.test(token));
  variables.ID = (await peer.saveVersion("page", { label: "first" })).id;
  await write("zero one two");
  writeFileSync("title.txt", "\ufeffone two three\r\n", "utf16le");
  writeFileSync("table.md", "| a |\n|---|\n| 1 |");
  writeFileSync("odd.json", '{"type":"doc","content":[{"type":"odd"}]}');
  await yarrow("write page title.txt --root title --base $ID --json");
  await yarrow("write table table.md --json");
  await yarrow("write table table.md --lossy --json");
  await yarrow("write odd odd.json --format prosemirror --no-check --json");
  await settle(peer);
  await yarrow("show page --format text");
  await yarrow("show page --root title --as text --json");
  await yarrow("show page --after wrong --json");
  await yarrow("authors page --root title --json");
  await yarrow("versions show page $ID --root title --json");
  await yarrow("versions compare page $ID --root title --json");
  const entries = (page) => [page.entries, typeof page.next];
  variables.NEXT = String((await yarrow("history page --all --limit 1 --json", entries)).next);
  await yarrow("history page --all --before $NEXT --json", entries);
  await yarrow("files add page table.md --id a --filename b.csv --type text/x-table --json");
  await peer.delete("page");
  for (const line of ["list page --json", "get page a", "remove page a --json"])
    await yarrow(`files ${line} --deleted`);
  await yarrow("show page --json");
  await yarrow("show page --format text");
  for (const line of [
    "history none",
    "erase none",
    "rename none other",
    "versions list none",
    "conflicts dismiss odd $ID",
  ])
    await yarrow(`${line} --json`);
  for (const line of ["append a line", "write b title.txt", "copy table c", "rename odd d"])
    await yarrow(`${line} --copies 1 --timeout 500ms --json`);
}

export async function lists() {
  const { office, shop } = await sitesWithShelves();
  const conflicts = (json) => inOrder(json.conflicts);
  await yarrow("documents --prefix a/ --json");
  await yarrow("conflicts --prefix a/ --json", conflicts);
  await yarrow("conflicts dismiss --prefix a/ --field cents --json");
  await yarrow("conflicts list a/1 --json", conflicts);
  await yarrow("versions kept --prefix a/ --json");
  await yarrow("search green tea --prefix a/ --limit 1 --offset 1 --json");
  await yarrow("search green te --typeahead --prefix a/ --limit 1 --json");
  variables.SQL = "SELECT name FROM documents WHERE name > :first ORDER BY 1";
  await yarrow("query $SQL --param first=a/1 --max-rows 2 --rebuild --timeout 1m --json");
  await yarrow("export - --prefix a/", jsonLines);
  await shop.close();
  await office.writeRecords(ITEMS);
  await yarrow('records export --prefix items/ --where {"price":3}', jsonLines);
  for (const flags of ["--dry-run", "--dry-run --yes"]) await yarrow(`records delete --prefix items/ ${flags} --json`);
  await yarrow("records delete --prefix a/ --yes --json");
  writeFileSync("table.csv", "id;price;day;code;secret;sign\n1;1,500;01/02/2026;12;x;¤\n\n", "latin1");
  const load = "records import table.csv --id-column id --json";
  await yarrow(`${load} --into one/ --decimal comma --date-order dmy --text code --skip secret`);
  await yarrow(`${load} --into two/ --decimal point --date-order mdy --skip 4 --encoding iso-8859-15`);
  for (const into of ["two/", "three/"])
    await yarrow(`${load} --into ${into} --decimal comma --date-order dmy --dry-run`);
  writeFileSync("broken.jsonl", '{"id":1}\n{"id":1}\n{}\n');
  await yarrow("records import broken.jsonl --id-column id --into four/ --json");
  await see(() => recordsOf(office));
}

export async function operations() {
  variables.ARCHIVE = pathToFileURL("archive").href;
  const peer = await site("office", { archive: { url: variables.ARCHIVE } });
  await peer.writeRecords(ITEMS);
  await peer.saveVersion("items/1", { label: "first" });
  await settle(peer);
  variables.THEN = new Date().toISOString();
  writeFileSync("backup", "");
  await yarrow("backup backup --force --rate unlimited --json", outline);
  await peer.delete("items/4");
  await yarrow("export all.jsonl --from backup --json");
  await yarrow("export all.jsonl --json");
  await yarrow("export all.jsonl --full --force --json");
  await yarrow("export updates --format update --json", (json) => [json, readdirSync("updates").sort()]);
  const other = await site("other", { cluster: "other" });
  await other.writeRecords([{ name: "items/4", value: { title: "unrelated" } }]);
  for (const line of ["updates --dry-run", "updates --prefix items/2", "all.jsonl", "all.jsonl --force"]) {
    await yarrow(`import ${line} --data other --json`);
    await see(() => recordsOf(other));
  }
  await yarrow("revoke --prefix items/ --before $THEN --json");
  await yarrow("revoke --name items/1 --json");
  await settle(peer);
  await peer.close();
  await yarrow("archive list $ARCHIVE --at $THEN --json");
  await yarrow("show items/4 --from $ARCHIVE --at $THEN --json");
  await yarrow("restore $ARCHIVE --data past --at $THEN --cluster past --json", outline);
  await yarrow("export - --data past", (output) => jsonLines(output).map(({ name }) => name));
  await yarrow("auth new --out other.key --json");
  await yarrow("auth new --out other.key --json");
  for (const flags of ["a", "a b/* --manage --no-history --for 2d"])
    await yarrow(`token ${flags} --key other.key --json`, ({ token }) => {
      const { iat, exp, ...claims } = JSON.parse(Buffer.from(token.split(".")[1], "base64url").toString());
      return [exact(claims), exp - iat];
    });
  const host = await site("host", { spaces: { one: null, two: null } });
  await settle(host);
  for (const name of ["one/a", "two/a"]) await host.writeRecords([{ name, value: { count: 1 } }]);
  variables.SQL = "SELECT name FROM documents";
  await yarrow("documents --data host --space two --json");
  await yarrow("query $SQL --data host --all-spaces --timeout 1m --json", (json) => pick(json, "columns rows"));
}
