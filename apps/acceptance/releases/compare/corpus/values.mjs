/** Each kind of value or passage is written over each other, in each way, also with a base from before another write. */
import { patchFor } from "./edits.mjs";
import { attempt, exact, forEach, pick, sample } from "./observe.mjs";
import { site } from "./sites.mjs";

const VALUES = [undefined, null, 0, "", false, "0", [], [1, 1], [1, null, { a: null }], {}, { a: 1, b: { c: null } }];

/** What a writer can make of the object `{ a: 1, b: 1 }`. */
const OBJECTS = [{ a: 1, b: 1 }, { a: 2, b: 1 }, { a: null, b: 1 }, { b: 1 }, { a: 1, b: 0, c: [] }, {}];
const PLACES = {
  "at the top": (object) => object,
  "in an object": (object) => ({ box: { ...object, inner: object } }),
  "in an element": (object) => ({ list: [{ _id: 0 }, { _id: 1, ...object }, { uuid: "u", ...object }] }),
};

const STORAGE = { plain: { format: "json" }, shared: { format: "json", shared: true } };

/** The first of each format is the base of the others. */
const PASSAGES = {
  text: ["one 😀 two\nthree", "", "one 😁 two\nthree\n", " one  two\r\nthree", "three\none 😀 two"],
  markdown: [
    "one two\n\n- three\n- four",
    "",
    "## one two\n\n- three\n- four",
    "**one** ~~two~~\n\n- [three](https://example.com)\n- four",
    "one\n\ntwo\n\n2. three\n3. four",
    "> one two five\n\n- three\n  - four",
    "```js\none two\n```\n\n- four",
  ],
  delta: [
    [{ insert: "one " }, { insert: "two", attributes: { bold: true } }, { insert: "\n" }],
    [{ insert: "one two\n" }],
    [
      { insert: "one", attributes: { color: "red" } },
      { insert: "\n", attributes: { header: 1 } },
    ],
    [{ insert: { image: "a.png" } }, { insert: "one two three\n" }],
  ],
};

const everyPair = (items) => items.flatMap((first) => items.map((second) => [first, second]));

export async function all(select) {
  const peer = await site("office");
  await forEach(
    select([...replacedValues(), ...basedObjects(), ...passages(), ...longPassages()]),
    async ({ title, name, format, run }) => {
      const steps = [];
      /** Records the result of a write and the content after it. Returns the base of that content. */
      const step = async (write) => {
        const result = await attempt(async () => pick([await write()].flat()[0], "changed warnings content"));
        const { content, base } = await attempt(() => peer.read(name, { format }));
        steps.push({ result, content });
        return base;
      };
      await run(peer, name, step);
      sample(title, steps);
    },
  );
}

function* replacedValues() {
  const recordOf = (value) => JSON.parse(JSON.stringify({ top: value, box: { inner: value, other: 1 } }));
  for (const [storage, options] of Object.entries(STORAGE)) {
    const writers = {
      write: (peer, name, value) => peer.write(name, value, options),
      "merge patch": (peer, name, value) => peer.write(name, value, { ...options, format: "merge-patch" }),
      "bulk write": (peer, name, value) => peer.writeRecords([{ name, value }]),
    };
    for (const [writer, write] of Object.entries(writers))
      for (const [index, first] of VALUES.entries())
        yield {
          title: `a ${writer} alternates between ${exact(first)} and other ${storage} values`,
          format: "json",
          async run(peer, name, step) {
            await peer.write(name, recordOf(first), options);
            for (const value of VALUES.slice(index).flatMap((second) => [second, first]))
              await step(() => write(peer, name, recordOf(value)));
          },
        };
  }
}

function* basedObjects() {
  for (const [storage, options] of Object.entries(STORAGE))
    for (const [place, wrap] of Object.entries(PLACES))
      for (const [theirs, ours] of everyPair(OBJECTS).slice(OBJECTS.length))
        yield {
          title: `${exact(ours)} with a base, after ${exact(theirs)}, ${storage} and ${place}`,
          format: "json",
          async run(peer, name, step) {
            const base = await step(() => peer.write(name, wrap(OBJECTS[0]), options));
            await peer.write(name, wrap(theirs), options);
            const patch = patchFor(wrap(OBJECTS[0]), wrap(ours));
            await step(() => peer.write(name, patch, { ...options, format: "merge-patch", base, dryRun: true }));
            await step(() => peer.write(name, wrap(ours), { ...options, base }));
          },
        };
}

function* passages() {
  for (const [format, contents] of Object.entries(PASSAGES))
    for (const [theirs, ours] of everyPair(contents))
      yield {
        title: `the ${format} ${exact(ours)} with and without a base, after ${exact(theirs)}`,
        format,
        async run(peer, name, step) {
          const base = await step(() => peer.write(name, contents[0], { format }));
          await step(() => peer.write(name, theirs, { format }));
          const { id } = await peer.saveVersion(name, { label: "theirs" });
          await step(() =>
            peer.write(name, { find: "two", replace: "$& 2" }, { format: "replace", base, dryRun: true }),
          );
          await step(() => peer.write(name, ours, { format, base }));
          await step(() => peer.write(name, ours, { format }));
          await step(() => peer.write(name, theirs, { format, append: true }));
          await step(() => peer.restoreVersion(name, id));
        },
      };
}

/** Whether a replacement is merged or refused depends on its length. */
function* longPassages() {
  for (const format of ["text", "markdown"])
    for (const length of [20, 200, 201, 3000])
      yield {
        title: `${length} characters of ${format} are replaced with a base, after an insertion among them`,
        format,
        async run(peer, name, step) {
          const base = await step(() => peer.write(name, "x".repeat(length), { format }));
          await peer.write(name, `${"x".repeat(10)}y`.padEnd(length + 1, "x"), { format });
          await step(() => peer.write(name, "z".repeat(length), { format, base }));
        },
      };
}
