/** Each operator meets each type of operand and of field: with and without an index, and on a device. */
import { connect } from "@yarrow/core/client";
import { collection } from "@yarrow/core/client/collection";
import { attempt, exact, observe, until } from "./observe.mjs";
import { requestTo } from "./requests.mjs";
import { site } from "./sites.mjs";

/** The last one sorts before an emoji by code point, and after it in UTF-16. */
const OPERANDS = [null, false, true, 0, 1, "1", "\uff5a"];
const FIELDS = [undefined, ...OPERANDS, 1, -0.5, 10, "", "B", "a", "😀", [], [1, 1], [null, "1", true], {}, { a: 1 }];
const CONDITIONS = [
  ...OPERANDS,
  ...["$eq", "$ne", "$gt", "$gte", "$lt", "$lte"].flatMap((operator) => OPERANDS.map((one) => ({ [operator]: one }))),
  ...["$in", "$all"].flatMap((operator) =>
    [[], [1, 1], [null], ["1", true], [0, 1]].map((one) => ({ [operator]: one })),
  ),
  ...[true, false].map(($exists) => ({ $exists })),
  { $gt: 0, $lt: 10 },
  { $eq: { a: 1 } },
  [1, 1],
];
const PATHS = ["indexed", "box.a\\.b"];
const timeoutMs = 60_000;

const names = (records) => records.map(({ name }) => name).join();

export async function all() {
  const peer = await site("office", { admin: "127.0.0.1:0", indexes: ["indexed"] });
  // Only a write of the whole value stores a null.
  for (const [index, field] of FIELDS.entries())
    await peer.write(`r${index}`, JSON.parse(exact({ indexed: field, box: { "a.b": field } })), { format: "json" });
  await peer.write("text", "no record", { format: "text" });
  const client = connect({ peers: [peer.url], token: "ann" });
  const onPeer = (options) =>
    attempt(async () => names(await Array.fromAsync(peer.records({ ...options, timeoutMs }))));
  for (const [index, condition] of CONDITIONS.entries()) {
    const wheres = PATHS.map((path) => ({ [path]: condition }));
    observe(`the records with a field ${exact(condition)}`, {
      peer: await Array.fromAsync(wheres, (where) => onPeer({ where })),
      device: await attempt(() => onDevice(client, { where: wheres[index % 2] })),
    });
  }
  for (const sort of PATHS.flatMap((path) => [path, `-${path}`]))
    observe(`the order by ${sort}`, [
      await onPeer({ sort }),
      await pagesBy(peer, sort),
      await onDevice(client, { sort }),
    ]);
}

async function onDevice(client, options) {
  const selection = collection(client, "r", options);
  await until(() => selection.state.loaded || selection.state.error);
  const { error, records } = selection.state;
  selection.close();
  return error ?? names(records);
}

async function pagesBy(peer, sort) {
  const pages = [];
  let after;
  do {
    const { body } = await requestTo(peer, "POST /records/find", {}, { body: { sort, after, limit: 1, timeoutMs } });
    pages.push(names(body.records));
    after = body.next;
  } while (after && pages.length <= FIELDS.length);
  return pages;
}
