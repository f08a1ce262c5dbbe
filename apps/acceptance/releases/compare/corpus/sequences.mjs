/** Seeded sequences of calls on one peer. */
import { KINDS, PLAIN_RECORD, RECORD_EDITS, TEXT_EDITS, WRITERS, chooser } from "./edits.mjs";
import { attempt, observe, pick, sample } from "./observe.mjs";
import { settle, site } from "./sites.mjs";

const SEEDS = 30;
const STEPS = 14;

/** A job reads a document, a user edits it, and the job writes its own edit with the base, and then once more. */
export async function basedWrites(select) {
  const groups = [
    ...[KINDS.record, PLAIN_RECORD].flatMap((kind) => RECORD_EDITS.map((edits) => [kind, edits])),
    [KINDS.text, TEXT_EDITS],
    [KINDS.markdown, TEXT_EDITS],
  ];
  const cases = groups.flatMap(([kind, edits]) =>
    edits.flatMap((users, row) =>
      edits.flatMap((jobs, column) =>
        // What a move means for a text depends on the lengths of its lines, so it is tried from both.
        (jobs.title === "move a line" ? [0, 1] : [(row + column) % 2]).map((at) => {
          const title = `${kind.title} at ${at}: ${jobs.title} with a base, after ${users.title}`;
          return { title, kind, at, users, jobs };
        }),
      ),
    ),
  );
  const peer = await site("office");
  await Promise.all(
    select(cases).map(async ({ title, name, kind, at, users, jobs }) => {
      const read = () => peer.read(name, { format: kind.options.format });
      await peer.write(name, kind.initial, kind.options);
      const { base, content } = await read();
      await WRITERS.editor(peer, name, kind, "ann", (view) => users.apply(view, at, "ann"));
      const edited = kind.edited(content, (view) => jobs.apply(view, at, "bruno"));
      const write = () => attempt(async () => (await peer.write(name, edited, { ...kind.options, base })).changed);
      sample(title, { first: await write(), retry: await write(), content: (await read()).content });
    }),
  );
}

/** Each takes the peer and a step's choices. There are few names, so that many calls meet a deleted or taken one. */
const CALLS = {
  create: (peer, { name, kind }) => peer.write(name, kind.initial, kind.options),
  edit: (peer, { name, kind, writer, user, change }) => WRITERS[writer](peer, name, kind, user, change),
  delete: (peer, { name }) => peer.delete(name),
  rename: (peer, { name, other }) => peer.rename(name, other),
  copy: (peer, { name, other }) => peer.copy(name, other),
  saveVersion: (peer, { name, step, user }) => peer.saveVersion(name, { label: `v${step}`, principal: user }),
  async restoreVersion(peer, { name }) {
    const [first] = (await peer.versions(name)).toSorted((a, b) => a.label.localeCompare(b.label, "en"));
    return peer.restoreVersion(name, first?.id ?? "none");
  },
  addFile: (peer, { name, user }) => peer.addFile(name, Buffer.from(user), { id: "photo" }),
};
const WEIGHTED = [...Object.keys(CALLS), "edit", "edit", "edit", "create", "saveVersion"];

export async function onePeer() {
  const peer = await site("office");
  const sequences = Array.from({ length: SEEDS }, (_, seed) => {
    const kind = Object.values(KINDS)[seed % 3];
    return { seed, kind, names: [`${seed}/a`, `${seed}/b`], choose: chooser(seed), calls: [] };
  });
  for (const { names, kind } of sequences) await peer.write(names[0], kind.initial, kind.options);
  for (let step = 0; step < STEPS; step++) {
    await Promise.all(sequences.map(async (one) => one.calls.push(await takeStep(peer, one, step))));
    await settle(peer);
  }
  for (const { seed, kind, names, calls } of sequences) {
    const documents = names.map(async (name) => ({
      listed: peer.documents({ prefix: name, deleted: true }).map((one) => pick(one, "state incarnation")),
      versions: (await peer.versions(name)).map(({ label, by }) => `${label} by ${by}`).sort(),
      files: await attempt(() => peer.files(name)),
      renamedTo: await peer.renamedTo(name),
      conflicts: (await peer.conflicts({ name })).length,
    }));
    observe(`${kind.title}, seed ${seed}`, { calls, documents: await Promise.all(documents) });
  }
}

async function takeStep(peer, { kind, names, choose }, step) {
  const [name, other] = choose([names, names, names.toReversed()]);
  const edit = choose(kind === KINDS.record ? choose(RECORD_EDITS) : TEXT_EDITS);
  const [call, user, at] = [choose(WEIGHTED), choose(["ann", "bruno"]), choose([0, 1])];
  const writer = choose(["write", "based write", kind === KINDS.record ? "patch" : "write"]);
  const change = (view) => edit.apply(view, at, user);
  const result = await attempt(() => CALLS[call](peer, { name, other, kind, writer, user, change, step }));
  const contents = names.map((own) =>
    attempt(async () => pick(await peer.read(own, pick(kind.options, "format")), "content")),
  );
  return { call: `${call} ${name}`, result, after: await Promise.all(contents) };
}
