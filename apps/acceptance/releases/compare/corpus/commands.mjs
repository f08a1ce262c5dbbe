/** Every command, with its exit code and its JSON or data. What it prints for people is not compared. */
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { createDecoder } from "lib0/decoding";
import * as encoding from "lib0/encoding";
import { WebSocketServer } from "ws";
import { readSyncMessage, writeSyncStep1 } from "y-protocols/sync";
import * as Y from "yjs";
import { start, variables, yarrow } from "./command-line.mjs";
import { ITEMS, MARKDOWN, statusOf } from "./fixtures.mjs";
import { exact, jsonLines, observe, outline, pick } from "./observe.mjs";
import { settle, site, sitesWithConflicts } from "./sites.mjs";

export async function documents() {
  const peer = await site("office");
  writeFileSync("page.md", MARKDOWN);
  writeFileSync("patch.json", '{"a":{"b":1}}');
  await yarrow("write page page.md --json");
  await yarrow("write data patch.json --format merge-patch --shared --dry-run --json");
  await yarrow("write page missing.md --json");
  await yarrow("append log first --json");
  await yarrow("show log --json");
  await yarrow("show log --format text");
  await yarrow("show page --format markdown --json");
  await yarrow("show missing --json");
  await yarrow("copy log copy --json");
  await yarrow("copy log page --json");
  await yarrow("rename copy moved --json");
  await yarrow("delete moved --json");
  await yarrow("delete moved --json");
  await yarrow("erase moved --json");
  await yarrow("documents --deleted --json");
  variables.THEN = (await yarrow("history log --json")).entries[0].at;
  await yarrow("append log second --json");
  await yarrow("show log --at $THEN --json");
  await yarrow("revert log --to $THEN --json");
  await yarrow("revert log --to 01/02/2026 --json");
  await records(peer);
  await yarrow("shwo log");
  await yarrow("show");
  await yarrow("documents --data nowhere --json");
}

async function records(peer) {
  await peer.writeRecords(ITEMS);
  const table = [
    "id,count,price,code,day,sold,box.size,note",
    '1,2,"1,50",007,2026-01-31,true,3,',
    '2,-3,"12,99",010,2026-02-01,FALSE,,"a ""b"""',
  ];
  writeFileSync("table.csv", table.join("\r\n"));
  writeFileSync("doubtful.csv", "id;day\n1;01/02/2026\n");
  writeFileSync("lines.jsonl", '{"id":1,"note":null,"list":[1]}\n{"id":3}\n');
  await yarrow("records import table.csv --into rows/ --id-column id --json");
  await yarrow("records import doubtful.csv --into days/ --id-column id --dry-run --json");
  await yarrow("records import lines.jsonl --into rows/ --id-column id --json");
  await yarrow("records export --prefix rows/ --json");
  await yarrow("records export --prefix items/ --csv");
  await yarrow("records delete --prefix items/ --json");
  await yarrow('records delete --prefix items/ --where {"price":3} --yes --json');
  variables.SQL = "SELECT name, body ->> '$.data.title' AS title FROM documents WHERE name LIKE ? ORDER BY 1";
  await yarrow("query $SQL --param items/% --timeout 1m --json");
  await yarrow("query $SQL --param items/% --timeout 1m --csv");
  await yarrow("query VACUUM --json");
  await yarrow("search cafe --json");
}

export async function features() {
  const { office, shop } = await sitesWithConflicts(["a", "b", "c"]);
  [variables.A, variables.B] = (await yarrow("conflicts list --json")).conflicts.map(({ id }) => id);
  await yarrow("conflicts restore a $A --json");
  await yarrow("conflicts restore a $A --json");
  await yarrow("conflicts dismiss b $B --json");
  await yarrow("conflicts dismiss --field cents --json");
  await yarrow("versions kept --json");
  await office.write("story", "Once.", { format: "text", principal: "ann" });
  variables.ID = (await yarrow("versions save story first --json")).id;
  await office.write("story", " Twice.", { format: "text", append: true, principal: "bob" });
  await settle(office, shop);
  await yarrow("authors story --json");
  await yarrow("versions list story --json");
  await yarrow("versions show story $ID --format text");
  await yarrow("versions compare story $ID --json");
  await yarrow("versions restore story $ID --json");
  await yarrow("versions remove story $ID --json");
  await yarrow("versions remove story $ID --json");
  writeFileSync("note.txt", "abc");
  await yarrow("files add story note.txt --id note --json");
  await yarrow("files list story --json");
  await yarrow("files get story note");
  await yarrow("files remove story note --json");
  await yarrow("files get story note");
  variables.SHOP = shop.peerId;
  await yarrow("wait --equal --timeout 90s --json", (json) => pick(json, "state links equal"));
  await yarrow("verify --deep --json", outline);
  await yarrow("link limit $SHOP 256k --json");
  await yarrow("link list --json", (json) => json.links.map((link) => pick(link, "name state limit role")));
  await yarrow("link forget $SHOP --json");
  await yarrow("link pause --json");
  await yarrow("wait --links 1 --timeout 200ms --json");
  await yarrow("link resume --json");
}

export async function operations() {
  variables.ARCHIVE = pathToFileURL("archive").href;
  const peer = await site("office", { admin: "127.0.0.1:0", archive: { url: variables.ARCHIVE } });
  await peer.writeRecords(ITEMS);
  await peer.delete("items/4");
  await yarrow("status --json", statusOf);
  await yarrow("top --json", outline);
  await yarrow("console --no-open --json", outline);
  await yarrow("compact --json");
  await yarrow("quarantine list --json");
  await yarrow("quarantine release items/0 --json");
  await yarrow("revoke --user ann --json");
  await yarrow("backup backup --json", outline);
  await yarrow("backup backup --json");
  await yarrow("backup --verify backup --json", outline);
  await yarrow("restore backup --data restored --json", outline);
  await yarrow("export all.jsonl --json");
  observe("the lines of an export", jsonLines(readFileSync("all.jsonl", "utf8")));
  await yarrow("import all.jsonl --into again/ --json");
  await yarrow("import request.json --dry-run --json");
  await yarrow("demote --json");
  await yarrow("append log line --json");
  await yarrow("promote --json");
  await yarrow("demote --require-confirmed --timeout 5s --json");
  await yarrow("promote --json");
  await yarrow("repair --json");
  await settle(peer);
  await peer.close();
  await yarrow("repair --json", outline);
  await yarrow("archive status $ARCHIVE --json", outline);
  await yarrow("archive verify $ARCHIVE --json", outline);
  await yarrow("archive list $ARCHIVE --prefix items/ --deleted --json");
  await yarrow("archive erase $ARCHIVE items/4 --json");
}

export async function daemons() {
  variables.KEY = (await yarrow("auth new --json")).publicKey;
  await yarrow("auth show app.key --json");
  await yarrow("key --file peer.key --json", outline);
  variables.TOKEN = (await yarrow("token notes/* --write --user ann --json")).token;
  await yarrow("token --inspect $TOKEN --json", ({ claims: { iat, exp, ...claims }, problems }) => [
    exact(claims),
    exp - iat,
    problems,
  ]);
  variables.HIDDEN = (await yarrow("token notes/* --no-presence --json")).token;
  await yarrow("token --inspect $HIDDEN --json", ({ claims }) => exact({ ...claims, iat: 0, exp: 0 }));
  await yarrow("serve --listen 127.0.0.1:0 --history soon");
  const office = await start("serve --listen 127.0.0.1:0 --admin 127.0.0.1:0 --auth $KEY --no-discovery --name office");
  await yarrow("serve --listen 127.0.0.1:0");
  variables.URL = office.url.replace("ws", "http");
  await yarrow("append notes/a line --url $URL --admin-token $TOKEN --json");
  await yarrow("append other line --url $URL --admin-token $TOKEN --json");
  await yarrow("delete notes/a --url $URL --admin-token $TOKEN --json");
  await yarrow("status --json", statusOf);
  const metrics = await (await fetch(`${office.admin}/metrics`)).text();
  const types = [...metrics.matchAll(/^# TYPE (yarrow\S+) (\S+)/gm)].map(([, name, type]) => [`${name}:`, type]);
  observe("the metrics of a daemon", Object.fromEntries(types));
  variables.INVITATION = (await yarrow("invite --json", outline)).invitation;
  const shop = await start("serve --data shop --listen 127.0.0.1:0 --join $INVITATION --no-discovery");
  await yarrow("wait --data shop --equal --timeout 90s --json", (json) => pick(json, "state links equal"));
  variables.SHOP = shop.peerId;
  await yarrow("expel $SHOP --json", outline);
  await shop.stop();
  await bridge();
  await office.stop();
  await (await start("demo --peers 1 --port 0 --json")).stop();
}

/** The other server is the least that speaks the protocol of y-websocket. It has one document. */
async function bridge() {
  const doc = new Y.Doc();
  doc.getText("text").insert(0, "from afar");
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0 }).on("connection", (socket) => {
    const send = (write) => {
      const frame = encoding.encode((encoder) => (encoding.writeVarUint(encoder, 0), write(encoder)));
      if (frame.length > 1) socket.send(frame);
    };
    send((encoder) => writeSyncStep1(encoder, doc));
    socket.on("message", (frame) => {
      if (frame[0] === 0) send((encoder) => readSyncMessage(createDecoder(frame.subarray(1)), encoder, doc));
    });
  });
  await once(server, "listening");
  variables.OTHER = `ws://127.0.0.1:${server.address().port}`;
  await (await start("bridge $OTHER bridged --json", ({ equal }) => equal === 1)).stop();
  await yarrow("show bridged --format text");
}
