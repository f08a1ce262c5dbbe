/** One pod of the chart, run as processes with the pod's own commands and settings. */
import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { COMMAND, Workbench } from "../../test/helpers/command.ts";
import { run } from "../release/run.ts";
import { render } from "./render.ts";
import { createNamespace, httpGet } from "./sandbox.ts";

let chart: Awaited<ReturnType<typeof render>>;
beforeAll(async () => {
  chart = await render({ replicas: 1 });
});

const yarrow = (...words: string[]) => run([process.execPath, COMMAND, ...words]);

function createVolume() {
  const bench = new Workbench();
  onTestFinished(() => bench.clean());
  const volume = join(bench.folder, "volume");
  mkdirSync(volume);
  const data = `--data=${volume}/peer`;
  return {
    file: (name: string) => join(bench.folder, name),
    volume,
    /** Runs the init container, and then the peer. */
    async start(...settings: string[]) {
      await run(chart.pod().initContainers[0].command, { cwd: volume });
      return bench.start(["serve", data, "--cluster=yarrow", "--listen=127.0.0.1:0", ...settings]);
    },
    exec: (...words: string[]) => yarrow(...words, data),
    restore: (...words: string[]) => yarrow("restore", ...words, `--data=${volume}/restored`, "--cluster=yarrow"),
  };
}

test("answers probes and scrapes over IPv6 and IPv4", async () => {
  const namespace = await createNamespace();
  const { YARROW_LISTEN, YARROW_METRICS } = chart.env();
  const serve = [COMMAND, "serve", "--insecure", `--listen=${YARROW_LISTEN}`, `--metrics=${YARROW_METRICS}`];
  const stop = new AbortController();
  const command = ["nsenter", `--net=/run/netns/${namespace}`, process.execPath, ...serve];
  const running = run([...command, `--data=${createVolume().volume}`], { signal: stop.signal }).catch(String);
  onTestFinished(async () => {
    stop.abort();
    await running;
  });
  for (const host of ["[::1]", "127.0.0.1"]) {
    await expect.poll(() => httpGet(namespace, `http://${host}:4321/readyz`), { interval: 200 }).toBeDefined();
    await expect.poll(() => httpGet(namespace, `http://${host}:9464/metrics`)).toContain("yarrow_ready 1");
  }
});

describe("restoring a backup file", () => {
  test("[POD13] brings back documents and history at the next start, and keeps the replaced folder", async () => {
    const lost = createVolume();
    await lost.start();
    await lost.exec("append", "notes/a", "hello");
    await lost.exec("backup", lost.file("notes.backup"));
    const history = await lost.exec("history", "notes/a", "--json");

    const pod = createVolume();
    const empty = await pod.start();
    await pod.restore(lost.file("notes.backup"));
    await empty.end();
    const restored = await pod.start();
    expect(await pod.exec("show", "notes/a")).toContain("hello");
    expect(JSON.parse(await pod.exec("history", "notes/a", "--json"))).toEqual(JSON.parse(history));

    await pod.exec("append", "notes/a", "again");
    await restored.end();
    await pod.start();
    expect(await pod.exec("show", "notes/a")).toContain("again");
    expect(readdirSync(pod.volume).toSorted()).toEqual(["peer", expect.stringMatching(/^replaced-/)]);
  });

  test("[POD13] replaces only the space, or only the unlisted names, that it holds", async () => {
    const pod = createVolume();
    const names = ["notes/a", "shop-7/a", "shop-8/a"];
    const spaces = ["--spaces=shop-7,shop-8", "--keep-unlisted"];
    const restart = async (peer, ...settings: string[]) => {
      await peer.end();
      return pod.start(...settings);
    };
    const current = async () => {
      const texts = await Promise.all(names.map((name) => pod.exec("show", name)));
      return names.filter((_, index) => texts[index].includes("newer"));
    };
    let peer = await pod.start();
    await pod.exec("append", "notes/a", "older");
    await pod.exec("backup", pod.file("unlisted.backup"));
    peer = await restart(peer, ...spaces);
    await pod.exec("append", "shop-7/a", "older");
    await pod.exec("backup", pod.file("shop-7.backup"), "--space=shop-7");
    for (const name of names) await pod.exec("append", name, "newer");

    await pod.restore(pod.file("shop-7.backup"), "--space=shop-7");
    peer = await restart(peer, ...spaces);
    expect(await current()).toEqual(["notes/a", "shop-8/a"]);
    await pod.restore(pod.file("unlisted.backup"));
    await restart(peer, ...spaces);
    expect(await current()).toEqual(["shop-8/a"]);
  });

  test("[POD13] restores all spaces from a backup set, and keeps the invited members", async () => {
    const pod = createVolume();
    const settings = ["--spaces=shop-7", "--keep-unlisted", `--key=${pod.file("peer.key")}`];
    await yarrow("key", `--file=${pod.file("peer.key")}`);
    const peer = await pod.start(...settings);
    const spaces = ["_unlisted", "shop-7"];
    for (const space of spaces) await pod.exec("invite", `--space=${space}`, `--owner-key=${pod.file("owner.key")}`);
    const ownerOf = async (space) => JSON.parse(await pod.exec("status", `--space=${space}`, "--json")).members.owner;
    const owners = () => Promise.all(spaces.map(ownerOf));
    const before = await owners();
    expect(before).toEqual(spaces.map(() => expect.stringMatching(/^ed25519:/)));
    await pod.exec("append", "shop-7/a", "older");
    await pod.exec("backup", pod.file("all.backup"));
    await pod.exec("append", "shop-7/a", "newer");

    await pod.restore(pod.file("all.backup"));
    await peer.end();
    await pod.start(...settings);
    expect(await pod.exec("show", "shop-7/a", "--format=text")).toBe("older");
    expect(await owners()).toEqual(before);
  });

  test("[POD13] ignores a restore that did not finish", async () => {
    const pod = createVolume();
    const peer = await pod.start();
    await pod.exec("append", "notes/a", "hello");
    await peer.end();
    mkdirSync(join(pod.volume, "restored/spaces/shop-7/unfinished"), { recursive: true });
    await pod.start();
    expect(await pod.exec("show", "notes/a")).toContain("hello");
    expect(readdirSync(pod.volume).toSorted()).toEqual(["peer", "restored"]);
  });
});
