/** The conflicts of joined words, in a cluster with a daemon of the previous release. */
import { afterAll, expect, it } from "vitest";
import { until } from "@yarrow/core/test/peers.ts";
import { Workbench } from "@yarrow/peer/test/helpers/command.ts";
import { Site, prepareCluster } from "./daemons.ts";

const EQUAL = ["wait", "--equal", "--timeout", "2m"];
const bench = new Workbench();
afterAll(() => bench.clean());

it("[CNF383] [HND25] both releases list and keep the conflicts of a joined word", async () => {
  const cluster = await prepareCluster(bench.folder);
  const [office, ward, old] = [await Site.create(cluster), await Site.create(cluster), await Site.create(cluster)];
  const put = (site, name, dose) =>
    site.request("PUT", `/documents/${name}?format=markdown&overwrite=true`, `Give ${dose} mg.`);
  const listAt = async (site, name) => JSON.parse(await site.request("GET", `/conflicts/${name}`)).conflicts;
  const wordsAt = async (site, name) => (await listAt(site, name)).flatMap(({ word }) => word?.text ?? []).sort();
  const apart = async (site, work) => {
    await site.yarrow(...EQUAL);
    await site.yarrow("link", "pause");
    await work();
    await site.yarrow("link", "resume");
    await site.yarrow(...EQUAL);
  };
  await office.start("current", "--no-discovery");
  await ward.start("current", "--no-discovery", "--peer", office.url);
  await put(office, "plan", "10");
  await apart(ward, () => Promise.all([put(office, "plan", "15"), put(ward, "plan", "20")]));
  await expect.poll(() => wordsAt(ward, "plan")).toEqual(["15", "20"]);

  // It closes what it takes for outdated when it finds or settles a conflict of its own, and moves ledgers after a rename.
  await old.start("previous", "--no-discovery", "--peer", office.url);
  const patch = (site, room) => site.request("PATCH", "/documents/plan?root=data", { room });
  await apart(old, () => Promise.all([patch(old, 1), patch(office, 2)]));
  await until(async () => (await listAt(old, "plan")).length === 3);
  expect(await wordsAt(old, "plan")).toEqual(["15", "20"]);
  const own = (await listAt(old, "plan")).find(({ word }) => word === undefined);
  expect(own.path).toEqual(["room"]);
  await old.request("DELETE", `/conflicts/plan?conflict=${own.id}`);
  await old.yarrow("rename", "plan", "moved");
  await until(async () => (await listAt(ward, "moved")).length === 2);
  await expect.poll(() => wordsAt(ward, "moved")).toEqual(["15", "20"]);
  const { id } = (await listAt(ward, "moved")).find(({ word }) => word.text === "20");
  await ward.request("POST", `/conflicts/moved?conflict=${id}`);
  expect(await ward.request("GET", "/documents/moved?format=markdown")).toContain("Give 20 mg.");
});
