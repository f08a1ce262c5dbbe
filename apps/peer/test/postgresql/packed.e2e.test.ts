/** The server of docs/guides/own-database.md, with the packed files and only what that page installs. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { followGuide } from "@yarrow/acceptance/manual/guide.ts";
import { USERS, createPage, databaseUrl, rowOf, usePostgres } from "./database.ts";

usePostgres();

test("[OPS5] the server of own-database.md stores an edit with only the packages that its page installs", async () => {
  const guide = readFileSync(new URL("../../../../docs/guides/own-database.md", import.meta.url), "utf8");
  const [server] = /^```js\n.*?^```\n/ms.exec(guide);
  const [install] = /npm install [^`\n]+/.exec(guide);
  await createPage("plan");
  const commands = [
    install,
    `DATABASE_URL='${databaseUrl}' LISTEN=127.0.0.1:4321 node server.mjs & server=$!`,
    "until curl -fs http://127.0.0.1:4321/readyz || ! kill -0 $server; do sleep 0.1; done",
    `curl -fsS -X PUT -H 'Authorization: Bearer ${USERS[0]}' -H 'content-type: text/markdown' -d Hello 'http://127.0.0.1:4321/documents/plan?overwrite=true'`,
    `until "${process.env["YARROW_TEST_POSTGRES"]}/psql" ${databaseUrl} -c 'SELECT content FROM pages' | grep Hello; do sleep 0.1; done`,
    "kill $server && wait $server",
  ];
  const page = `${server.replace("js", "js server.mjs")}\`\`\`sh\n${commands.join("\n")}\n\`\`\`\n`;
  expect(await followGuide(page)).toEqual([]);
  expect(JSON.stringify((await rowOf("plan")).content)).toContain("Hello");
});
