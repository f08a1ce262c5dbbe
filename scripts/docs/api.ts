/**
 * Generates the API reference from the exports of the published packages: an index, and a page for each topic. A type
 * that is not exported is included if an export mentions it, because readers need its fields.
 */
import type { Node } from "oxc-parser";
import type { Violation, Workspace } from "../tidy/workspace.ts";
import { indexBlocks } from "./api-index.ts";
import type { IndexedName } from "./api-index.ts";
import { sectionsOf } from "./api-sections.ts";
import type { Section } from "./api-sections.ts";
import { TOPICS } from "./api-topics.ts";
import type { Topic } from "./api-topics.ts";
import { entryPoints, exportsOf, lookUp } from "./exported.ts";
import type { Export } from "./exported.ts";
import { code, page } from "./markdown.ts";

const ABOUT =
  "Every export of `@yarrow/core` and `@yarrow/client`. Each entry point of the client is also available under " +
  "`@yarrow/core/client`. The [compatibility promises](../UPGRADING.md#compatibility-promises) cover what these pages " +
  "list. Any release may change the other members that an object has at run time.";

interface Entry {
  readonly definition: Export;
  readonly topic: Topic;
  /** Whether a function on the page has the same anchor, as `collection()` and `Collection` do. */
  isSecond: boolean;
  readonly sections: readonly [Section, ...Section[]];
  /** The entry points that export it. */
  readonly specifiers: string[];
  readonly mentions: Map<Section, Set<Entry>>;
  readonly usedBy: Map<Section, Entry>;
}

/** The pages by their path below docs/reference, without the extension. */
export function apiPages(workspace: Workspace): Record<string, string> {
  const entries = collectEntries(workspace);
  const pages: Record<string, string> = {};
  const index: IndexedName[] = [];
  for (const topic of TOPICS) {
    const own = entries.filter((entry) => entry.topic === topic);
    if (own.length === 0) continue;
    pages[`api/${topic.page}`] = topicPage(topic, own);
    index.push(...own.filter(({ specifiers }) => specifiers.length > 0).flatMap(indexedNames));
  }
  return { api: page("JavaScript API", ABOUT, ...indexBlocks(index)), ...pages };
}

/** Values and methods need a comment. A type without one is described by the names that use it. */
export function missingComments(workspace: Workspace): Violation[] {
  return collectEntries(workspace).flatMap(({ definition, sections, usedBy }) =>
    sections
      .slice(definition.kind === "type" && usedBy.size > 0 ? 1 : 0)
      .filter(({ comment }) => comment === "")
      .map(({ title }) => ({ rule: "reference", where: definition.module.path, message: `${title} needs a comment` })),
  );
}

function collectEntries(workspace: Workspace): Entry[] {
  const entries = new Map<Node, Entry>();
  const add = (definition: Export, topic: Topic): Entry => {
    const [{ node }] = definition.declarations;
    const entry: Entry = entries.get(node) ?? {
      definition,
      topic,
      isSecond: false,
      sections: sectionsOf(definition),
      specifiers: [],
      mentions: new Map(),
      usedBy: new Map(),
    };
    entries.set(node, entry);
    return entry;
  };
  for (const [specifier, path] of entryPoints(workspace)) {
    for (const one of exportsOf(workspace, path).values()) add(one, topicOf(one)).specifiers.push(specifier);
  }
  // The loop also visits the entries that it adds.
  for (const entry of entries.values()) {
    for (const section of entry.sections) {
      const types = section.types
        .flatMap((name) => lookUp(workspace, entry.definition.module, name) ?? [])
        .filter((type) => entries.has(type.declarations[0].node) || (entry.specifiers.length > 0 && isPlain(type)))
        .map((type) => add(type, entry.topic))
        .filter((type) => type !== entry);
      entry.mentions.set(section, new Set(types));
      for (const type of types) type.usedBy.set(section, entry);
    }
  }
  const sorted = [...entries.values()].toSorted((one, other) => rank(one) - rank(other));
  const anchors = new Set<string>();
  for (const entry of sorted) {
    const anchor = `${entry.topic.page}#${entry.definition.name.toLowerCase()}`;
    entry.isSecond = anchors.has(anchor);
    anchors.add(anchor);
  }
  return sorted;
}

/** Generic aliases compute types for the compiler, and tell a reader nothing. */
function isPlain({ declarations: [{ node }] }: Export): boolean {
  return node.type === "TSInterfaceDeclaration" || (node.type === "TSTypeAliasDeclaration" && !node.typeParameters);
}

function topicOf({ name, module }: Export): Topic {
  const source = module.path.replace(/^packages\/(\w+)\/src/, "$1");
  const topic = TOPICS.find(({ sources }) => sources.test(source));
  if (topic === undefined) throw new Error(`${name} has no page; add ${source} to scripts/docs/api-topics.ts`);
  return topic;
}

/** A page begins with the peer's methods, then functions, other objects with methods, and plain types. */
function rank({ sections: [own, method], specifiers }: Entry): number {
  if (method?.title.startsWith("peer.")) return 0;
  if (own.title.endsWith("()")) return 1;
  if (method !== undefined) return 2;
  return specifiers.length > 0 ? 3 : 4;
}

function indexedNames(entry: Entry): IndexedName[] {
  return entry.sections.map((section) => ({
    title: section.title,
    link: link(entry, section),
    page: entry.topic.page,
  }));
}

function topicPage({ title, guide }: Topic, entries: readonly Entry[]): string {
  const usual = entries[0]?.specifiers[0] ?? "";
  const about = `Import these names from ${code(usual)}, unless noted. The [guide](../${guide}) has examples.`;
  const blocks = entries.flatMap((entry) => entryBlocks(entry, usual)).filter((block) => block !== "");
  // Links in comments are relative to docs/reference, and these pages are one folder below it.
  return page(`API: ${title}`, about, ...blocks)
    .replaceAll(/\]\((?=[\w./-]+\.md)/g, "](../")
    .replaceAll("](../api/", "](");
}

function entryBlocks(entry: Entry, usualSpecifier: string): string[] {
  const [own, ...methods] = entry.sections;
  const types = (section: Section): string =>
    sentence(
      "See",
      [...(entry.mentions.get(section) ?? [])].map((type) => link(type)),
    );
  const users = own.comment !== "" ? [] : [...entry.usedBy].map(([section, user]) => link(user, section));
  const origin = sentence("From", entry.specifiers.map(code)) || "Not exported.";
  return [
    `## ${own.title}`,
    `${entry.specifiers.join() === usualSpecifier ? "" : origin} ${sentence("Used by", users)}`.trim(),
    ...own.body,
    types(own),
    ...methods.flatMap((method) => [`### ${method.title}`, ...method.body, types(method)]),
  ];
}

function sentence(start: string, items: readonly string[]): string {
  return items.length === 0 ? "" : `${start} ${items.join(", ")}.`;
}

function link(entry: Entry, section: Section = entry.sections[0]): string {
  const anchor = section.title.toLowerCase().replaceAll(/\W/g, "");
  const suffix = entry.isSecond && section === entry.sections[0] ? "-1" : "";
  return `[${section.title}](api/${entry.topic.page}.md#${anchor}${suffix})`;
}
