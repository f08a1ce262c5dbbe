/** The index of the API reference. It groups the calls by what a user wants to do, and not by where they are declared. */

export interface IndexedName {
  /** Such as `peer.open()` or `PeerOptions`. */
  readonly title: string;
  readonly link: string /** The page that describes it. */;
  readonly page: string;
}

interface Task {
  readonly title: string;
  /** Methods of a peer. */
  readonly methods?: string;
  /** It gets those names of these pages that no task has among its methods. */
  readonly pages?: string;
}

const TASKS: readonly Task[] = [
  { title: "Start, mount and stop a peer", pages: "options peer" },
  {
    title: "Read and write documents",
    methods: "open documents show importUpdate seed read write",
    pages: "documents",
  },
  { title: "Copy, rename, delete and erase", methods: "copy rename renamedTo delete erase" },
  { title: "Write, find and search records", methods: "query rebuildProjection", pages: "records" },
  { title: "Attach files", methods: "addFile files readFile removeFile" },
  { title: "React to changes", methods: "consume cursor changes on", pages: "consumers" },
  { title: "Keep your own database", methods: "flush reset" },
  { title: "Resolve conflicts", methods: "conflicts restoreConflict dismissConflict dismissConflicts" },
  { title: "Use history, versions and authors", pages: "history" },
  { title: "Control access", methods: "recheck revoke", pages: "access" },
  { title: "Divide documents into spaces", methods: "space setSpaces", pages: "spaces" },
  {
    title: "Control replication",
    methods: "setRole waitFor waitUntilFresh pauseLinks skipInitialSync limitLink forgetPeer",
  },
  { title: "Back up, export and restore", methods: "backup", pages: "backups" },
  {
    title: "Monitor and repair",
    methods: "status metrics verify compact quarantined release",
    pages: "status",
  },
  { title: "On a device: connect and edit documents", pages: "client" },
  { title: "On a device: show and change records", pages: "collections" },
  { title: "On a device: unsent work, files and SQLite", pages: "device" },
  { title: "On a device: React hooks", pages: "react" },
];

/** Markdown blocks. */
export function indexBlocks(names: readonly IndexedName[]): string[] {
  const byTask = Map.groupBy(names, taskOf);
  return TASKS.flatMap((task) => {
    const own = byTask.get(task);
    if (own === undefined) return [];
    const calls = own.filter(isCall);
    const others = own.filter((name) => !isCall(name));
    return [`## ${task.title}`, ...paragraphOf("Calls", calls), ...paragraphOf("Types and constants", others)];
  });
}

function taskOf({ title, page }: IndexedName): Task {
  const task =
    TASKS.find(({ methods }) => methods?.split(" ").some((method) => title === `peer.${method}()`)) ??
    TASKS.find(({ pages }) => pages?.split(" ").includes(page));
  if (task === undefined) throw new Error(`${title} is not in the index; add ${page} to scripts/docs/api-index.ts`);
  return task;
}

function isCall({ title }: IndexedName): boolean {
  return title.endsWith("()");
}

function paragraphOf(label: string, names: readonly IndexedName[]): string[] {
  return names.length === 0 ? [] : [`${label}:\n${names.map(({ link }) => link).join(",\n")}`];
}
