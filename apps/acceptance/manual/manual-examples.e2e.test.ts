/** Every JavaScript example in the manual is type-checked against the built package, and some are also run. */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, expect, test } from "vitest";
import { examplesOfManual, findExamples, typeCheckExamples } from "./examples.ts";

const root = join(import.meta.dirname, "../../..");
const scratch = mkdtempSync(join(tmpdir(), "yarrow-examples-"));
afterAll(() => rmSync(scratch, { recursive: true }));

// Node and the compiler look for a package in every folder above a file, so the examples find those of all three projects.
let folder = scratch;
for (const project of ["apps/acceptance", "apps/examples/notes", "packages/core"]) {
  folder = join(folder, basename(project));
  mkdirSync(folder);
  symlinkSync(join(root, project, "node_modules"), join(folder, "node_modules"));
}

const typeCheck = (examples, strict = false) => typeCheckExamples(folder, examples, strict);

// Other tests run these pages from top to bottom.
const examples = examplesOfManual(root, ["docs/EMBEDDING.md", "docs/guides/tiptap.md", "docs/guides/shop.md"])
  // Service workers have other globals than pages. The client's tests run them.
  .filter(({ code }) => !code.includes("event.waitUntil("));

test("[OPS20] the JavaScript examples of the manual have no type errors", async () => {
  expect(examples.length).toBeGreaterThan(25);
  expect(await typeCheck(examples)).toEqual([]);
});

test("the type check finds a wrong method, option and import, and accepts the reader's own names", async () => {
  const codes = [
    'await peer.raed("a");',
    "connect({ peers: [], ofline: true });",
    'import { connect } from "@yarrow/core/browser";',
    'import pg from "not-installed"; render(client.open(name), { token });',
  ];
  const errors = await typeCheck(codes.flatMap((code) => findExamples(code, `\`\`\`js\n${code}\n\`\`\``)));
  expect(errors).toEqual(codes.slice(0, 3).map((code) => expect.stringContaining(`${code}:1 `)));
});

test("the results of writeRecords have a token, unless an entry is typed as a deletion", async () => {
  const code = `import type { JsonRecord, Peer, WrittenRecord } from "@yarrow/core";
    type Written = Promise<readonly WrittenRecord[]>;
    const untyped = async (rows: any[]) => (await peer.writeRecords(rows))[0].token;
    const generic = async <T extends object>(value: T) => (await peer.writeRecords([{ name, value }]))[0].token;
    const wrapped = <T extends JsonRecord>(rows: T[]): Written => peer.writeRecords(rows);
    const derived = (results: ReturnType<Peer["writeRecords"]>): Written => results;
    const replaced: Peer["writeRecords"] = async (rows: readonly JsonRecord<object>[]): Written => [];
    // @ts-expect-error
    (await peer.writeRecords([{ name, delete: true }]))[0].token;`;
  expect(await typeCheck([{ where: "records", language: "ts", code }])).toEqual([]);
});

test("records and the URL of a listening peer are typed, and variables still hold any peer", async () => {
  const code = `import { createPeer } from "@yarrow/core";
    import type { JsonRecord, Peer, RecordDeletion, RecordPatch } from "@yarrow/core";
    interface Order { total: number; status: "open" | "paid"; buyer?: { name: string; town: string }; tags: string[] }
    let office = await createPeer({ data: "a", listen: "127.0.0.1:0" });
    const url: string = office.url;
    const shop = await createPeer({ data: "b", peers: [office.url] });
    // @ts-expect-error
    const none: string = shop.url;
    const general: Peer = office;
    [office].push(shop, general);
    office = shop;
    const wrapper: typeof createPeer = (options) => createPeer(options);
    const total: number | undefined = (await shop.record<Order>("a"))?.value.total;
    await shop.writeRecords<RecordPatch<Order> | RecordDeletion>([
      { name: "a", value: { status: "paid", buyer: { town: null }, tags: ["x"] }, exists: true },
      { name: "b", delete: true },
    ]);
    const patches = ["a"].map((name) => ({ name, value: { total: 1 }, exists: true }));
    (await shop.writeRecords(patches))[0].token;
    // @ts-expect-error
    await shop.writeRecords<RecordPatch<Order>>([{ name: "a", value: { total: "1" } }]);
    // @ts-expect-error
    await shop.writeRecords<RecordPatch<Order>>([{ name: "a", value: { totl: 1 } }]);
    await shop.writeRecords<JsonRecord | RecordDeletion>([{ name: "a", value: { n: 1 } }, { name: "b", delete: true }]);
    (await shop.writeRecords<JsonRecord<Partial<Order>>>([{ name: "a", value: { total: 1 } }]))[0].token;
    const generic = <T extends JsonRecord>(rows: T[]) => shop.writeRecords(rows);`;
  expect(await typeCheck([{ where: "types", language: "ts", code }], true)).toEqual([]);
});

test("[BLK20] the types of a record catch a wrong field or value in where, sort and a rule", async () => {
  const wrong = (lines) => lines.map((line) => `// @ts-expect-error\n${line};`).join("\n");
  const code = `import { createPeer } from "@yarrow/core";
    import type { ProposedWrite, RecordSort, RecordWhere, WriteRules } from "@yarrow/core";
    import type { RecordWhere as DeviceWhere } from "@yarrow/core/client/collection";
    interface Part { id: string; parent?: Part }
    interface Order {
      total: number; status: "open" | "paid"; buyer?: { town: string | null }; tags: string[]; lines: { sku: string }[];
      "example.com": boolean; stock: Record<string, { count: number }>; part: Part; extra: unknown;
    }
    const where = (conditions: RecordWhere<Order>) => peer.records({ where: conditions });
    const select = (conditions: DeviceWhere<Order>) => collection<Order>(client, "orders/", { where: conditions });
    const sort = (field: RecordSort<Order>) => peer.records({ sort: field });
    where({ total: { $gte: 1, $lt: 9 }, status: { $in: ["open"], $gt: "o" }, "buyer.town": null, buyer: { $exists: true } });
    where({ tags: { $all: ["a"], $in: ["b"] }, "example\\\\.com": true, "stock.rome.count": 1, "extra.any.key": "x" });
    where({ "part.parent.parent.parent.parent.parent.id": "deep", extra: 1 });
    select({ status: "open" });
    peer.records({ where: { any: 1, "other.key": { $all: [1] } } satisfies RecordWhere<Record<string, unknown>> });
    peer.records({ where: { side: 1 } satisfies RecordWhere<{ kind: "circle" } | { kind: "square"; side: number }> });
    sort("total"), sort("-buyer.town");
    const rule = ({ before, after }: ProposedWrite<Order>) => (before?.data?.total === after?.data?.total ? undefined : "No");
    await createPeer({ data: "a", validate: { "orders/": rule, "": ({ after }) => after?.data.any ?? after?.other.any } });
    const rules: WriteRules = { "orders/": rule };
    const made: ProposedWrite = { name: "a", user: "u", access: "write", before: {} as Record<string, unknown>, after: {} as Part };
    const roots: Readonly<Record<string, any>> | undefined = made.after;
    ${wrong([
      "where({ totl: 1 })",
      'where({ "buyer.twon": "Rome" })',
      'where({ total: "1" })',
      'where({ status: "opne" })',
      "where({ total: { $gtt: 1 } })",
      'where({ tags: "a" })',
      'where({ "lines.sku": "a" })',
      'where({ "example.com": true })',
      'where({ "part.parent.di": "a" })',
      'select({ staus: "open" })',
      'sort("-totl")',
      "({ after }: ProposedWrite<Order>) => after?.data?.totl",
    ])}`;
  expect(await typeCheck([{ where: "fields", language: "ts", code }], true)).toEqual([]);
});

test("[BLK20] a schema or a record's type checks patches, where and sort, without a cast", async () => {
  const wrong = (lines) => lines.map((line) => `// @ts-expect-error\n${line};`).join("\n");
  const code = `import * as z from "zod";
    import { collection, record } from "@yarrow/core/client/collection";
    import type { Collection } from "@yarrow/core/client/collection";
    import { useCollection, useRecord } from "@yarrow/core/client/react";
    const Stored = z.object({ customer: z.string(), status: z.enum(["open", "paid"]).default("open"), tags: z.array(z.string()) });
    const schema = Stored.transform(({ customer, ...others }) => ({ ...others, buyer: customer }));
    type Order = z.output<typeof Stored>;
    declare const text: string;
    const orders = collection(client, "orders/", { schema, where: { status: "open", customer: text }, sort: "-customer" });
    const hook = useCollection(client, "orders/", { schema, where: { tags: { $all: [text] } } });
    const [one, hooked] = [record(client, "orders/1", { schema }), useRecord(client, "orders/1", { schema })];
    for (const { name, value, stored } of [...orders.state.records, ...hook.records])
      await orders.patch(name, { customer: value.buyer, status: value.status, tags: [...stored.tags, text] });
    for (const { issues } of [...orders.state.invalid, ...hook.invalid]) issues[0]?.message.trim();
    if (hooked.value) await hooked.patch({ tags: [...hooked.stored.tags, hooked.value.buyer] });
    const inferred: Collection<Order> = collection(client, "orders/", { sort: "customer" });
    const plain: ReturnType<typeof collection> = collection(client, "orders/");
    collection(client, "orders/", { where: { [text]: text }, sort: text });
    collection<any>(client, "orders/", { where: { any: 1 }, sort: text });
    peer.records<object>({ where: { any: 1 }, sort: text });
    peer.records<Order>({ where: { customer: { $gte: text } }, sort: "status" });
    ${wrong([
      'orders.patch("a", { buyer: "Ann" })',
      'hook.patch("a", { status: "opne" })',
      'one.patch({ custmer: "Ann" })',
      "orders.state.records[0]?.value.customer",
      'collection(client, "orders/", { schema, sort: "buyer" })',
      'useCollection(client, "orders/", { schema, where: { staus: "open" } })',
      'collection<Order>(client, "orders/", { schema })',
      'collection<Order>(client, "orders/", { where: { status: "opne" } })',
      'useCollection<Order>(client, "orders/", { sort: "custmer" })',
      'peer.records<Order>({ where: { staus: "open" } })',
      'peer.records<Order>({ sort: "custmer" })',
    ])}`;
  expect(await typeCheck([{ where: "schemas", language: "ts", code }], true)).toEqual([]);
});

test("calls, wrappers and mocks of writeRecords that were written for 0.6.0 compile", async () => {
  const code = `import type { DeletedRecord, JsonRecord, Peer, RecordDeletion, WrittenRecord } from "@yarrow/core";
    type Write = Peer["writeRecords"];
    type Entry = JsonRecord<object> | RecordDeletion;
    type Results<E> = Promise<readonly (E extends JsonRecord<object> ? WrittenRecord : DeletedRecord)[]>;
    const records = async <E extends JsonRecord>(rows: E[]) => (await peer.writeRecords<E>(rows))[0].token;
    const entries = <E extends Entry>(rows: readonly E[]): Results<E> => peer.writeRecords<E>(rows);
    const values = <T extends object>(value: T) => peer.writeRecords<JsonRecord<T>>([{ name: "a", value }]);
    await peer.writeRecords([{ name: "a", value: {}, line: 1 }]);
    await peer.writeRecords<JsonRecord & { line: number }>([{ name: "a", value: {}, line: 1 }]);
    const wrappers: Write[] = [entries, (rows, options) => peer.writeRecords(rows, options)];
    const forward = (...all: Parameters<Write>): ReturnType<Write> => peer.writeRecords(...all);
    const mocked: Awaited<ReturnType<Write>> = [{ name: "a", changed: true }];
    // @ts-expect-error
    await peer.writeRecords<JsonRecord<{ total: number }>>([{ name: "a", value: { total: "1" } }]);
    // @ts-expect-error
    (await peer.writeRecords([{ name: "a", value: {} }]))[0].tokn;`;
  expect(await typeCheck([{ where: "0.6.0", language: "ts", code }], true)).toEqual([]);
});

test("the examples of the guide to related records are one strict module, and delete still fits callbacks", async () => {
  const guide = examples.filter(({ where }) => where.includes("related-records")).map(({ code }) => code);
  const code = `${guide.join("\n")}
    await Promise.all(namesUnder("north/").map(peer.delete));
    const wrapper: typeof peer.delete = (one) => peer.delete(one);`;
  expect(guide).not.toEqual([]);
  expect(await typeCheck([{ where: "related", language: "ts", code }], true)).toEqual([]);
});

const programs = examples.filter(({ code }) => code.startsWith("const peer = await createPeer({ data:"));

test.for(programs)("[OPS20] the example at $where runs", async ({ code }) => {
  const cwd = mkdtempSync(join(folder, "run-"));
  writeFileSync(join(cwd, "example.mjs"), `import { createPeer } from "@yarrow/core";\n${code}await peer.close();\n`);
  await expect(promisify(execFile)(process.execPath, ["example.mjs"], { cwd })).resolves.toMatchObject({ stderr: "" });
});
