/** Test helpers for daemons with spaces: a configuration file that can be replaced, commands, and stock clients. */
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { HocuspocusProvider } from "@hocuspocus/provider";
import { connectControl } from "@yarrow/core/command";
import { expect, onTestFinished } from "vitest";
import { WebsocketProvider } from "y-websocket";
import { stringify } from "yaml";
import * as Y from "yjs";
import { say } from "./say.ts";

export const soon = (look) => expect.poll(look, { interval: 50 });

/** Starts a daemon whose configuration file has `settings`. `configure` replaces some of them, by a rename. */
export async function serve(bench, name, settings, variables = {}) {
  const data = join(bench.folder, name);
  const file = join(bench.folder, `${name}.yaml`);
  const configure = (changes) => {
    const all = { data, listen: "127.0.0.1:0", admin: "127.0.0.1:0", cluster: "acme", ...settings, ...changes };
    writeFileSync(`${file}.new`, stringify(all));
    renameSync(`${file}.new`, file);
  };
  configure({});
  const running = await bench.start(["serve", "--config", file], variables);
  return { ...daemonOf(running, data), file, configure };
}

export function daemonOf(running, data) {
  const { url, admin } = running.announced;
  const status = async (space) => {
    await using control = await connectControl(data, 1, space);
    return await control.ask("GET /status");
  };
  const attempt = (...words) => say([...words, "--data", data]);
  const yarrow = async (...words) => {
    const { code, stdout, stderr } = await attempt(...words);
    expect(code, stderr).toBe(0);
    return stdout;
  };
  return {
    running,
    data,
    url,
    admin,
    status,
    attempt,
    yarrow,
    json: async (...words) => JSON.parse(await yarrow(...words, "--json")),
    states: async () => Object.fromEntries((await status()).spaces.map((space) => [space.name, space.state])),
    text: async (name) => (await attempt("show", name, "--format", "text")).stdout.trim(),
    metrics: async () => {
      const authorization = `Bearer ${readFileSync(join(data, "admin.token"), "utf8").trim()}`;
      return (await fetch(`${admin}/metrics`, { headers: { authorization } })).text();
    },
  };
}

export function openTab(url, room, token) {
  const doc = new Y.Doc();
  const provider = new WebsocketProvider(url, room, doc, { disableBc: true, params: token ? { token } : {} });
  const tab = { provider, text: doc.getText("text"), closes: [] };
  provider.on("connection-close", (event) => tab.closes.push(event?.code));
  onTestFinished(() => provider.destroy());
  return tab;
}

export function openHocuspocus(url, name, token) {
  const tab = { text: undefined, denials: [] };
  const onAuthenticationFailed = ({ reason }) => tab.denials.push(reason);
  const provider = new HocuspocusProvider({ url, name, token, onAuthenticationFailed });
  tab.text = provider.document.getText("text");
  onTestFinished(() => provider.destroy());
  return tab;
}
