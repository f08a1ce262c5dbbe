/** Random conditions, orders and page sizes on a projection, compared with a filter in JavaScript. */
import { join } from "node:path";
import { endOfPrefix } from "@yarrow/replica";
import Database from "better-sqlite3";
import { expect, it, onTestFinished } from "vitest";
import { seeds } from "@yarrow/testing/rounds";
import { checkIndexes, checkSort, checkWhere } from "../../../src/features/query/check-where.ts";
import { statementOf } from "../../../src/features/query/find-statement.ts";
import { ProjectionTable } from "../../../src/features/query/projection-table.ts";
import { INDEXED_ELEMENTS_MAX, INDEXED_KEY_BYTES_MAX } from "../../../src/features/query/query-limits.ts";
import { runFind } from "../../../src/features/query/run-find.ts";
import { countRecords } from "../../../src/features/records/count-records.ts";
import { readPage } from "../../../src/features/records/list-records.ts";
import { ServedNames } from "../../../src/scopes/served-names.ts";
import { Random } from "../../faults/random.ts";
import { temporaryFolder } from "../../peers.ts";

const LONG_TEXT = "é".repeat(INDEXED_KEY_BYTES_MAX);
const AT_LIMIT = "m".repeat(INDEXED_KEY_BYTES_MAX - 1);
const NUMBERS = [0, 1, -1, 2.5, -2.5, 10, 1e21, -1e-7, 2 ** 60];
const STRINGS = [
  "",
  "0",
  "1",
  "a",
  "a\0",
  "B",
  "b",
  "Á",
  "\uffff",
  "😀",
  "\ud83d",
  "\ud83e",
  AT_LIMIT,
  `${AT_LIMIT}m`,
  LONG_TEXT,
  `${LONG_TEXT}a`,
  `${LONG_TEXT}b`,
  `${LONG_TEXT}A`,
];
const SCALARS = [null, true, false, ...NUMBERS, ...STRINGS];
/** Each path with its keys. */
const PATHS = { a: ["a"], b: ["b"], "c.d": ["c", "d"], "c\\.d": ["c.d"] };
const FOLDERS = ["", "x/", "x/y/", "x/y0/", "x0/", "é/", "x/".repeat(10)];

function randomRecord(random) {
  const scalar = () => random.pick(SCALARS);
  const many = () => [...Array(INDEXED_ELEMENTS_MAX + 1).keys(), scalar()];
  const value = () =>
    random.pick([
      scalar,
      scalar,
      scalar,
      scalar,
      () => [scalar(), scalar(), [1]],
      () => random.pick([[], {}, many()]),
      () => undefined,
    ])();
  return JSON.parse(
    JSON.stringify({ a: value(), b: value(), c: { d: value() }, "c.d": value(), "c\\": { d: value() } }),
  );
}

function randomWhere(random) {
  const scalar = () => random.pick(SCALARS);
  const bound = () => random.pick([...NUMBERS, ...STRINGS]);
  const some = (most) => Array.from({ length: random.between(1, most) }, scalar);
  const operands = {
    $eq: scalar,
    $ne: scalar,
    $gt: bound,
    $gte: bound,
    $lt: bound,
    $lte: bound,
    $in: () => some(14),
    $all: () => some(2),
    $exists: () => random.chance(0.5),
  };
  const operator = () => random.pick(Object.entries(operands).map(([name, operand]) => [name, operand()]));
  const condition = () =>
    random.chance(0.2) ? scalar() : Object.fromEntries(Array.from({ length: random.pick([1, 1, 1, 2]) }, operator));
  return Object.fromEntries(
    Array.from({ length: random.pick([0, 1, 1, 2]) }, () => [random.pick(Object.keys(PATHS)), condition()]),
  );
}

const fieldOf = (data, keys) => keys.reduce((value, key) => value?.[key], data);
const codePoints = (text) =>
  Array.from(text, (character) => character.codePointAt(0).toString(16).padStart(6, "0")).join("");
const compare = (a, b) =>
  typeof a === "string" ? compare(...[a, b].map((text) => [codePoints(text)])) : (a > b) - (a < b);
const rankOf = (value) =>
  [undefined, null, false, true, "number", "string", "object"].findIndex((rank) =>
    rank === value ? typeof value !== "string" : rank === typeof value,
  );

function holds(field, [operator, operand]) {
  const order =
    typeof field === typeof operand && rankOf(operand) > 3 && rankOf(operand) < 6
      ? compare(field, operand)
      : Number.NaN;
  return {
    $eq: () => field === operand,
    $ne: () => field !== undefined && field !== operand,
    $gt: () => order > 0,
    $gte: () => order >= 0,
    $lt: () => order < 0,
    $lte: () => order <= 0,
    $in: () => [field].flat().some((value) => operand.includes(value)),
    $all: () => Array.isArray(field) && operand.every((value) => field.includes(value)),
    $exists: () => (field !== undefined) === operand,
  }[operator]();
}

function bruteForce(records, { prefix, where, sort, fold }) {
  const meets = (data, [path, condition]) =>
    condition instanceof Object
      ? Object.entries(condition).every((operator) => holds(fieldOf(data, PATHS[path]), operator))
      : fieldOf(data, PATHS[path]) === condition;
  const keys = PATHS[sort?.replace("-", "")] ?? ["none"];
  const keyOf = (data) => {
    const field = fieldOf(data, keys);
    return fold && typeof field === "string" ? field.normalize("NFD").replaceAll("\u0301", "").toLowerCase() : field;
  };
  const byField = (a, b) => rankOf(a) - rankOf(b) || (["number", "string"].includes(typeof a) ? compare(a, b) : 0);
  const found = [...records]
    .filter(
      ([name, data]) => name.startsWith(prefix) && Object.entries(where).every((entry) => data && meets(data, entry)),
    )
    .sort(([a, left], [b, right]) => byField(keyOf(left), keyOf(right)) || compare(a, b))
    .map(([name, data]) => ({ name, value: data ?? {} }));
  return sort?.startsWith("-") ? found.reverse() : found;
}

/** A projection that is written directly, and read without the query process. */
function openProjection() {
  const folder = temporaryFolder();
  const table = new ProjectionTable(folder);
  const database = new Database(join(folder, "query.db"), { readonly: true });
  onTestFinished(() => [database, table].forEach((each) => each.close()));
  const records = new Map();
  const parts = {
    names: new ServedNames(),
    store: { countQuarantined: () => 0 },
    synced: async () => undefined,
    show: async (name) => ({ state: "alive", record: JSON.stringify(records.get(name)) }),
    queries: { find: async (find) => runFind(database, { ...find, end: endOfPrefix(find.prefix) }) },
  };
  return {
    table,
    database,
    records,
    write(id, name, data) {
      records.set(name, data);
      const document = {
        id,
        name,
        incarnation: 1,
        fingerprint: new Uint8Array(),
        headBytes: 0,
        tailBytes: 0,
        lastArrivalMs: 0,
        lastSequence: 1,
      };
      table.write(document, { kinds: "{}", body: JSON.stringify({ data }), text: "" });
    },
    count: async (query) => (await countRecords(parts, query)).total,
    async findAll(query, limit) {
      const found = [];
      for (let after = ""; after !== null;) {
        const page = JSON.parse(await readPage(parts, { ...query, limit, after }));
        found.push(...page.records);
        after = page.next;
      }
      return found;
    },
  };
}

it.each(seeds(3))(
  "[BLK8] [BLK9] [BLK21] [BLK23] random requests equal a filter in JavaScript, with and without indexes (seed %i)",
  async (seed) => {
    const [random, projection] = [new Random(seed), openProjection()];
    const names = Array.from(
      { length: 120 },
      (_, index) => random.pick(FOLDERS) + random.pick(["", "😀", "\uffff"]) + index,
    );
    let matches = 0;
    for (const indexes of [
      checkIndexes(["a", "c.d"], ["a", "b"]),
      checkIndexes(Object.keys(PATHS), Object.keys(PATHS)),
      [],
      checkIndexes(["b", "c\\.d"], ["c\\.d", "c.d"]),
    ]) {
      projection.table.requireIndexes(indexes);
      projection.table.transaction(() => {
        for (const [index, name] of names.entries()) {
          if (random.chance(0.6))
            projection.write(index + 1, name, random.chance(0.05) ? undefined : randomRecord(random));
          else if (random.chance(0.3) && projection.records.delete(name)) projection.table.remove(index + 1);
        }
      });
      for (let round = 0; round < 80; round++) {
        const where = randomWhere(random);
        const isSorted = Object.keys(where).length === 0 || random.chance(0.5);
        const sort = isSorted
          ? random.pick(["", "-"]) + random.pick([...Object.keys(where), ...Object.keys(PATHS)])
          : undefined;
        const fold = isSorted && random.chance(0.5);
        const query = { prefix: random.pick([...FOLDERS, "x/", "x/", "x", "x/1"]), where, sort, fold };
        const expected = bruteForce(projection.records, query);
        expect(
          await projection.findAll(query, random.pick([1, 3, 7, 1_000])),
          JSON.stringify({ indexes, ...query }),
        ).toEqual(expected);
        if (Object.keys(where).length > 0)
          expect(await projection.count(query), JSON.stringify({ indexes, ...query })).toBe(expected.length);
        matches += expected.length;
      }
    }
    expect(matches).toBeGreaterThan(1_000);
  },
);

it.each([
  [{ a: false }, undefined],
  [{ a: { $all: ["x"] } }, undefined],
  [{ a: { $in: [1, 2] } }, undefined],
  [{ "c\\.d": 1 }, undefined],
  [{}, "a"],
  [{}, "-b", true],
  [{ a: { $gte: 1, $lt: 5 } }, "-a"],
])(
  "[BLK5] [BLK22] with an index, a page of %j in the order %s neither scans nor sorts",
  (where, sort, fold = false) => {
    const { table, database } = openProjection();
    const indexes = checkIndexes(["a", "c\\.d"], ["b"]);
    table.requireIndexes(indexes);
    const sorted = sort && { order: checkSort(sort, fold), after: undefined };
    const candidates = { conditions: checkWhere(where), indexes, prefix: "x/", end: "x0", after: "", sorted };
    const { sql, params } = statementOf(candidates, () => expect.unreachable());
    const plan = database
      .prepare(`EXPLAIN QUERY PLAN ${sql}`)
      .all(params)
      .map(({ detail }) => detail)
      .join("\n");
    expect(plan).toContain(sort ? "(key,name)>(?,?) AND (key,name)<(?,?)" : "key=? AND name>? AND name<?");
    expect(plan).not.toMatch(/SCAN (documents|field_values)|TEMP B-TREE|MATERIALIZE/);
  },
);

it.each([
  [{ a: { $gte: 1_990 } }, 10, 10],
  [{ a: { $gt: 5, $lt: 9 }, b: true }, 10, 3],
  [{ a: { $gte: 500 } }, 100, 1_500],
  [{ a: { $gte: 500 } }, 10, 2_000],
])("[BLK5] %j in pages of %i has %i candidates among 2,000 records", (where, limit, expected) => {
  const { table, database, write } = openProjection();
  const indexes = ["a", "b"];
  table.requireIndexes(indexes);
  table.transaction(() => {
    for (let a = 0; a < 2_000; a++) write(a + 1, `x/${a}`, { a, b: true });
  });
  const run = ({ sql, params }) => database.prepare(sql).pluck().all(params);
  const candidates = { conditions: checkWhere(where), indexes, prefix: "x/", end: "x0", after: "", limit };
  expect(run(statementOf(candidates, (statement) => run(statement)[0]))).toHaveLength(expected);
});
