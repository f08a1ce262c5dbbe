/** Collections and records that read through a Standard Schema. */
import { type } from "arktype";
import { StrictMode, createElement } from "react";
import { renderToString } from "react-dom/server";
import * as v from "valibot";
import { describe, expect, it, vi } from "vitest";
import * as z from "zod";
import { emulateDom } from "@yarrow/core/test/emulated-dom.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection, record } from "../../src/collection.ts";
import { withUnnamedKeys } from "../../src/collection/views/unnamed-keys.ts";
import { useCollection, useRecord } from "../../src/react.ts";
import { startClient } from "../clients.ts";
import { authorize, put, shown, stored } from "./collections.ts";

const SCHEMAS = {
  Zod: z.object({ site: z.string(), hours: z.number().default(0), parts: z.array(z.object({ sku: z.string() })) }),
  Valibot: v.object({
    site: v.string(),
    hours: v.optional(v.number(), 0),
    parts: v.array(v.object({ sku: v.string() })),
  }),
  ArkType: type({
    "+": "delete",
    site: "string",
    hours: "number = 0",
    parts: type({ "+": "delete", sku: "string" }).array(),
  }),
};

const schemaOf = (validate) => ({ "~standard": { validate } });
const namesOf = (records) => records.map(({ name }) => name);

async function startWith(values, options = {}) {
  const peer = await startPeer({ authorize, query: false, ...options });
  for (const [key, value] of Object.entries(values)) await put(peer, `pumps/${key}`, value);
  return { peer, client: startClient({ peers: [peer.url!], token: "ann" }) };
}

async function load(client, options) {
  const pumps = collection(client, "pumps/", options);
  await until(() => pumps.state.loaded);
  return pumps;
}

describe.each(Object.entries(SCHEMAS))("a schema of %s", (_, schema) => {
  it("[COL1500] keeps a record that does not fit apart, from where a patch brings it back", async () => {
    const { peer, client } = await startWith({ 1: { site: "A", parts: [] }, 2: { deck: 2, parts: [] }, 3: {} });
    const pumps = await load(client, { schema });
    expect(pumps.state.records).toEqual([
      { name: "pumps/1", value: { site: "A", hours: 0, parts: [] }, stored: { site: "A", parts: [] } },
    ]);
    expect(namesOf(pumps.state.invalid)).toEqual(["pumps/2", "pumps/3"]);
    const [misfit] = pumps.state.invalid;
    expect(misfit.stored).toEqual({ deck: 2, parts: [] });
    expect(misfit.issues.map(({ path }) => [...path].map((step) => step.key ?? step))).toEqual([["site"]]);

    await pumps.patch("pumps/2", { site: "B" });
    await pumps.delete("pumps/3");
    await pumps.saved();
    expect(pumps.state).toMatchObject({ records: [{ name: "pumps/1" }, { name: "pumps/2" }], invalid: [] });
    expect(await stored(peer, "pumps/2")).toEqual({ deck: 2, site: "B", parts: [] });
  });

  it("[COL1501] lets an old page append to an array without erasing a new field of its elements", async () => {
    const { peer, client } = await startWith({ 1: { site: "A", owner: "Bob", parts: [{ sku: "a", lot: { n: 7 } }] } });
    const pumps = await load(client, { schema });
    const [{ name, value }] = pumps.state.records;
    expect(value.owner).toBe("Bob");
    await pumps.patch(name, { parts: [...value.parts, { sku: "b" }] });
    await pumps.saved();
    expect((await stored(peer, name)).parts).toEqual([{ sku: "a", lot: { n: 7 } }, { sku: "b" }]);
  });

  it("[COL1500] tells one record that does not fit from one that is absent", async () => {
    const { client } = await startWith({ 1: { parts: [] } });
    const [misfit, absent] = ["pumps/1", "pumps/2"].map((name) => record(client, name, { schema }));
    await until(() => misfit.state.loaded && absent.state.loaded);
    expect(misfit.state).toMatchObject({ value: undefined, stored: { parts: [] }, issues: [expect.anything()] });
    expect(absent.state).toMatchObject({ value: undefined, stored: undefined, issues: undefined });
    await misfit.patch({ site: "A" });
    expect(misfit.state).toMatchObject({ value: { site: "A", hours: 0 }, issues: undefined });
  });
});

it("[COL1500] checks a record once for each change, and keeps the others' identity and order", async () => {
  const { client } = await startWith({ 1: { n: 1 }, 2: { n: 2 }, 3: { n: 3, bad: true }, 4: { n: 4 }, 5: { n: 5 } });
  const validate = vi.fn<(value) => object>((value) => (value.bad ? { issues: [{ message: "bad" }] } : { value }));
  const pumps = await load(client, { schema: schemaOf(validate), sort: "n" });
  const [, second] = pumps.state.records;
  pumps.state.records.reverse();
  await pumps.patch("pumps/1", { n: 9 });
  await Promise.all([pumps.delete("pumps/4"), pumps.delete("pumps/5")]);
  await pumps.saved();
  expect(namesOf(pumps.state.records)).toEqual(["pumps/2", "pumps/1"]);
  expect(pumps.state.records[0]).toBe(second);
  expect(validate.mock.calls.map(([{ n }]) => n)).toEqual([1, 2, 3, 4, 5, 9]);
});

it.each([
  ["throws", schemaOf(({ site }) => ({ value: site.toUpperCase() }))],
  ["throws inside Zod", z.any().transform(({ site }) => site.toUpperCase())],
  ["is asynchronous", z.any().refine(async () => true)],
  ["rejects", schemaOf(() => Promise.reject(new Error("later")))],
])("[COL1500] a schema that %s does not stop the sync", async (_, schema) => {
  const { peer, client } = await startWith({ 1: { n: 1 } });
  const pumps = await load(client, { schema });
  pumps.subscribe(() => {});
  await put(peer, "pumps/1", { n: 2 });
  await expect
    .poll(() => pumps.state.invalid)
    .toEqual([{ name: "pumps/1", stored: { n: 2 }, issues: [expect.anything()] }]);
});

it("[COL1500] a schema that changes its argument changes nothing that is stored", async () => {
  const { client } = await startWith({ 1: { slug: "a" } });
  const pumps = await load(client, { schema: schemaOf((value) => ({ value: Object.assign(value, { slug: "b" }) })) });
  expect(pumps.state.records).toEqual([{ name: "pumps/1", value: { slug: "b" }, stored: { slug: "a" } }]);
});

it("[COL1500] a refused change that does not fit can be discarded, and the saved value is read through the schema", async () => {
  const validate = { "pumps/": ({ after }) => (after?.data.site ? undefined : "needs a site") };
  const { client } = await startWith({ 1: { site: "A", parts: [] } }, { validate });
  const pumps = await load(client, { schema: SCHEMAS.Zod });
  await pumps.patch("pumps/1", { site: null });
  await expect
    .poll(() => pumps.state.invalid[0].refused)
    .toMatchObject({ reason: "needs a site", value: { hours: 0 } });
  await pumps.discard("pumps/1");
  expect(shown(pumps)).toEqual({ 1: { site: "A", hours: 0, parts: [] } });
});

it.each([null, {}, () => true, "Pump"])("[COL1500] refuses %s as a schema", (schema) => {
  const client = startClient({ peers: ["ws://127.0.0.1:1"] });
  expect(() => collection(client, "pumps/", { schema })).toThrow("must be a Standard Schema");
  expect(() => record(client, "pumps/1", { schema })).toThrow("must be a Standard Schema");
  expect(() => record(client, "pumps/1", { shema: schema })).toThrow('record has no option "shema"');
});

const [A, B, C] = ["a", "b", "c"].map((id, n) => ({ id, n, extra: id }));
const named = ({ id, n }) => ({ id, n });

it.each([
  ["sorted", [C, A, B].map(named), [C, A, B]],
  ["filtered", [B, C].map(named), [B, C]],
  [
    "converted",
    [A, B, C].map(({ id, n }) => ({ id, n: n + 0.5 })),
    [A, B, C].map((one) => ({ ...one, n: one.n + 0.5 })),
  ],
  ["filtered and converted", [{ id: "B", n: 1 }], [{ id: "B", n: 1 }]],
  ["reduced to ids", ["a", "b", "c"], ["a", "b", "c"]],
])("[COL1501] the elements of an array that a schema has %s get no keys of another", (_, result, expected) => {
  expect(withUnnamedKeys({ list: result }, { list: [A, B, C] })).toEqual({ list: expected });
});

it("[COL1501] leaves instances and frozen results as they are, and takes __proto__ for an ordinary key", () => {
  const at = new Date(0);
  const whole = withUnnamedKeys(Object.freeze({ at }), JSON.parse('{ "at": { "ms": 0 }, "__proto__": { "x": 1 } }'));
  expect(Object.entries(whole)).toEqual([
    ["at", at],
    ["__proto__", { x: 1 }],
  ]);
  expect(whole.x).toBeUndefined();
});

function Pumps({ client, validate }) {
  const { records, invalid } = useCollection(client, "pumps/", { schema: schemaOf(validate) });
  const { issues } = useRecord(client, "pumps/2", { schema: SCHEMAS.Zod });
  const plain = useCollection(client, "pumps/");
  return `${records.map(({ value }) => value.upper).join()} ${invalid.length} ${!!issues} ${plain.records.length}`;
}

it("[COL1500] the hooks keep their first schema, although each render brings a new one", async () => {
  const { peer, client } = await startWith({ 1: { site: "a" }, 2: { deck: 2 } });
  const validate = vi.fn<(value) => object>(({ site }) =>
    site ? { value: { upper: site.toUpperCase() } } : { issues: [] },
  );
  const page = createElement(StrictMode, null, createElement(Pumps, { client, validate }));
  expect(renderToString(page)).toBe(" 0 false 0");
  emulateDom();
  const { createRoot } = await import("react-dom/client");
  const element = document.createElement("div");
  const root = createRoot(element);
  root.render(page);
  await expect.poll(() => element.textContent).toBe("A 1 true 2");
  validate.mockClear();
  await put(peer, "pumps/1", { site: "b" });
  await expect.poll(() => element.textContent).toBe("B 1 true 2");
  expect(validate).toHaveBeenCalledOnce();
  root.unmount();
});
