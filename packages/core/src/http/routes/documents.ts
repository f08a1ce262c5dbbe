/** Routes that read, write, delete and erase documents. */
import { defaultRootCandidates } from "@yarrow/content/default-root";
import { DOCUMENT_BYTES_MAX, YarrowError } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { z } from "zod";
import type { EraseReport, RootContent } from "../../api/documents.ts";
import { DETAIL } from "../../documents/describe.ts";
import type { Aspect, PackedRoot } from "../../engine/aspects.ts";
import type { Described } from "../../documents/document-detail.ts";
import { rootText, rootsJson } from "../../documents/packed-roots.ts";
import { LostError, pendingBytesOf } from "../../documents/reader.ts";
import { bodyText } from "../body-text.ts";
import { etagOf } from "../conditions.ts";
import { HttpError } from "../error-reply.ts";
import { Reply, objectReply } from "../reply.ts";
import { choice, flag, list, rawBody, route, text, waiting, whole } from "../route.ts";
import { readableNames } from "./lineage.ts";
import type { RouteContext } from "../route.ts";
import { currentBase, issueBase } from "../signed-base.ts";
import {
  BASE_HEADER,
  INCOMPLETE_HEADER,
  MARKDOWN,
  contentReply,
  contentWritten,
  hasVersionBase,
  isPlainText,
  isRichFormat,
  putBody,
  putContent,
  putQuery,
} from "./content.ts";
import { importUpdate } from "../../documents/import-update.ts";

interface ChosenRoot {
  readonly root?: string | undefined;
}

const UPDATE = "application/octet-stream";
const TEXT = "text/plain";
const HIDDEN = "(hidden)";
const KINDS = ["text", "map", "array", "xml"] as const satisfies readonly RootContent["kind"][];

export const incarnation = z.number() as unknown as z.ZodType<Incarnation>;
export const state = z.enum(["alive", "deleted"]);
export const fingerprint = z
  .string()
  .describe("32 hex digits, equal on peers with the same content. Also the ETag, unless the document is deleted.");
export const roots = z.record(z.string(), z.object({ kind: z.enum(KINDS), value: z.unknown() }));
export const incomplete = z.literal(true).describe("It is quarantined, and may lack part of its content.").optional();
const timeoutMs = waiting.describe("How long to wait, in milliseconds.").optional();

const shown = z.object({
  name: z.string(),
  state,
  incarnation,
  fingerprint,
  contentDigest: z.string(),
  pending: z.number().describe("Bytes of updates that are waiting for missing dependencies."),
  incomplete,
  roots,
  update: z.base64().describe("The whole document as a Yjs update, if `update=true` was given.").optional(),
});

const written = z.object({
  token: text().describe("A consistency token. Pass it as `waitFor` to any peer to read this write there."),
  others: list(text()).describe(
    "If this write created a text root: the roots that already existed. An editor may display only those.",
  ),
});

/** Parameters that select a root and say how to read it, because Yjs does not store its type. */
export const asKind = {
  root: text().describe("Return only this root.").optional(),
  kind: choice(...KINDS)
    .describe("The root's type, if it cannot be inferred from the content.")
    .optional(),
  formatting: flag()
    .describe("Show the formatting and embeds of every `Y.Text` as tags, for comparing. Its text is not escaped.")
    .optional(),
};

const writing = {
  principal: text()
    .describe("The author to record. Ignored for authenticated users, who write under their own name.")
    .optional(),
  copies: whole(0, 1_000).describe("Wait until this many other peers have the write.").optional(),
  timeoutMs,
};

/** An update with new edits of several Yjs clients is stored without its user, who cannot have written all of it. */
const MIXED_SENDER = { client: undefined, isSync: false };

export const documentRoutes = {
  "GET /documents/{name}": route({
    summary: "Read a document as JSON, text, Markdown, ProseMirror JSON, a Quill Delta or a Yjs update",
    right: "read",
    query: {
      format: choice("json", "text", "update", "markdown", "prosemirror", "delta")
        .describe("Default json. The `Yarrow-Base` response header identifies the state that was read.")
        .optional(),
      ...asKind,
      update: flag().describe("Include the document as a Yjs update in the JSON.").optional(),
    },
    result: shown,
    otherTypes: [TEXT, MARKDOWN, UPDATE],
    handle: async (context) => {
      const { kernel, name, query, headers } = context;
      const { format = "json", root, kind, formatting } = query;
      if (isRichFormat(format)) {
        const rendered = await context.features.content.render(name, undefined, { root, format });
        return contentReply({ ...rendered, base: issueBase(context, rendered.base) });
      }
      const as = root !== undefined && kind !== undefined ? { root, kind } : undefined;
      const read = async <Some extends Aspect>(...aspects: readonly Some[]): Promise<Described<Some>> => {
        let base: string | undefined;
        const detail = await kernel.show(name, { aspects, as, formatting }, () => (base = currentBase(context)));
        if (detail === undefined || (detail.state === "deleted" && format !== "json")) throw notFound(name);
        headers["etag"] = etagOf(detail);
        if (detail.incomplete) headers[INCOMPLETE_HEADER] = "true";
        if (base !== undefined) headers[BASE_HEADER] = issueBase(context, base);
        return detail;
      };
      if (format === "update") return new Reply(200, { "content-type": UPDATE }, (await read("update")).update);
      if (format === "text")
        return new Reply(200, { "content-type": `${TEXT}; charset=utf-8` }, textOf(await read("roots"), root));
      const withUpdate = query.update === true ? await read(...DETAIL) : undefined;
      const detail = withUpdate ?? (await read("contentDigest", "roots"));
      return objectReply({
        ...detail,
        roots: rootsJson(root === undefined ? detail.roots : { [root]: rootOf(detail, root) }),
        update: withUpdate && withUpdate.update.toBase64(),
      });
    },
  }),

  "POST /documents/{name}": route({
    summary: "Merge a Yjs update into a document, or append a line to a text root",
    right: "write",
    conditional: true,
    query: {
      ...writing,
      root: text().describe("The root to append to. Default: the document's only text root, or `body`.").optional(),
    },
    body: rawBody([UPDATE, TEXT], DOCUMENT_BYTES_MAX),
    // An update on the control socket is an import, as `yarrow import` sends it.
    skipsLoad: (_search, { right }, type) => right === "own" && !type.toLowerCase().includes(TEXT),
    result: written.extend({
      root: text().describe("The root that the line was appended to.").optional(),
      pending: z.number().describe("The bytes of the document that wait for missing updates, if any do.").optional(),
    }),
    handle: async (context) => {
      const { kernel, body, name, query, expects, signal, by, principal } = context;
      if (body.type === TEXT) return writePlain(context, "append", `${bodyText(body)}\n`);
      const token = await importUpdate(
        kernel,
        name,
        body.bytes,
        { ...query, expects, signal, by, principal },
        MIXED_SENDER,
      );
      const pending = pendingBytesOf(kernel.store, name);
      return { token, others: [], ...(pending > 0 && { pending }) };
    },
  }),

  "PUT /documents/{name}": route({
    summary: "Replace a root with text, Markdown, ProseMirror JSON, a Quill Delta or JSON by applying a diff",
    right: "write",
    history: hasVersionBase,
    conditional: true,
    query: putQuery,
    body: putBody,
    result: contentWritten,
    handle: (context) =>
      isPlainText(context) ? writePlain(context, "text", bodyText(context.body)) : putContent(context),
  }),

  "DELETE /documents/{name}": route({
    summary: "Delete a document on all peers",
    right: "manage",
    conditional: true,
    query: { copies: putQuery.copies, timeoutMs },
    result: z.object({ deleted: z.boolean().describe("False if the document did not exist.") }),
    handle: async ({ kernel, features, name, by, expects, query, signal }) => {
      const deleted = await features.deletions.delete(name, by, expects);
      await kernel.writer.awaitCopies(name, { ...query, signal });
      return { deleted };
    },
  }),

  "POST /erase/{name}": route({
    summary: "Erase a document and its history permanently, and wait until this peer's files are scrubbed",
    right: "manage",
    conditional: true,
    query: { copies: putQuery.copies, timeoutMs },
    result: z.object({
      was: z.enum(["alive", "deleted", "erased"]).describe("The document's previous state."),
      archive: z
        .object({
          url: z.string(),
          objects: z
            .number()
            .nullable()
            .describe("Null if the archive is unreachable or missing. The document is erased there once it is back."),
        })
        .nullable()
        .describe("This peer's archive, and how many of its objects contained the document."),
      peers: list(
        z.object({
          peerId: z.string().nullable(),
          name: z.string().optional(),
          url: z.string().nullable(),
          state: z
            .enum(["told", "away"])
            .describe("told: it erases the document too. away: it erases it when it next connects."),
        }),
      ),
      backups: list(z.string()).describe(
        "Known backups that may still contain the document. Only operators see locations.",
      ),
      store: z
        .enum(["pending"])
        .describe("Set if this start lacks its `store` hook, so that the application may still have the document.")
        .optional(),
      removedFile: z.string().describe("The old file of a repair, if this erasure has removed one.").optional(),
      formerNames: list(z.string()).describe(
        "The document's names before it was renamed. Their history is erased too.",
      ),
      renamedTo: list(z.string()).describe("Names that the document was renamed to. It is not erased under them."),
    }),
    kind: "long",
    handle: async (context) => {
      const { peer, name, query, caller, expects, signal } = context;
      const report = await peer.erase(name, { ...query, expects, signal });
      const { was, backups, archive, peers } = caller.user === undefined ? report : withoutLocations(report);
      return {
        was,
        backups,
        ...(report.store && { store: report.store }),
        ...(report.removedFile && { removedFile: caller.user === undefined ? report.removedFile : HIDDEN }),
        formerNames: await readableNames(context, report.formerNames),
        renamedTo: await readableNames(context, report.renamedTo),
        archive: archive === undefined ? null : { url: archive.url, objects: archive.objects ?? null },
        peers: peers.map(({ peerId = null, name, url = null, state }) => ({
          peerId,
          ...(name && { name }),
          url,
          state,
        })),
      };
    },
  }),
};

/** Tells an application user whether copies may remain, but not where they are. */
function withoutLocations({
  was,
  archive,
  peers,
  backups,
}: EraseReport): Omit<EraseReport, "formerNames" | "renamedTo"> {
  return {
    was,
    archive: archive && { url: HIDDEN, objects: archive.objects },
    peers: peers.map(({ state }) => ({ peerId: undefined, url: undefined, state })),
    backups: backups.length === 0 ? [] : [HIDDEN],
  };
}

/** A lost document has no roots. The write decides whether it may be written again. */
function ignoreLoss(error: unknown): undefined {
  if (!(error instanceof LostError)) throw error;
}

function notFound(name: string): YarrowError {
  return new YarrowError("YARROW_DOCUMENT_NOT_FOUND", `there is no document ${name}`);
}

async function writePlain(
  context: RouteContext<z.output<z.ZodObject<typeof writing>> & ChosenRoot, unknown>,
  format: "text" | "append",
  source: string,
): Promise<{ token: string; others: string[]; root?: string; content?: unknown }> {
  const { features, name, query, expects, signal, by, principal } = context;
  const { root, others } = await rootFor(context, format);
  const options = { ...query, root, format, isPlain: true, expects, signal, by, principal };
  const { token, content: preview } = await features.content.writeSource(name, source, options);
  return { token, others, ...(format === "append" && { root }), ...(preview !== undefined && { content: preview }) };
}

/**
 * Chooses the root for a text write. It must be a text or not exist yet. For a new root, `others` lists the existing
 * ones.
 */
async function rootFor(
  { kernel, name, query }: RouteContext<ChosenRoot, unknown>,
  format: "text" | "append",
): Promise<{
  readonly root: string;
  readonly others: string[];
}> {
  const { kinds: found = {} } = (await kernel.show(name, { aspects: ["kinds"] }).catch(ignoreLoss)) ?? {};
  const names = Object.keys(found);
  const kindOf = (one: string): RootContent["kind"] => (Object.hasOwn(found, one) ? found[one] : undefined) ?? "text";
  const root = query.root ?? (format === "append" ? appendRoot(names, kindOf) : (onlyRoot(names) ?? DEFAULT_ROOT));
  const kind = kindOf(root);
  if (kind === "text") return { root, others: names.includes(root) ? [] : names };
  const message = `the root "${root}" of "${name}" is ${kind === "array" ? "an" : "a"} ${kind}, so text cannot be written to it`;
  throw new YarrowError("YARROW_CONFIG_INVALID", message, { hint: "Choose another root." });
}

/** The root that a PUT creates in an empty document. */
const DEFAULT_ROOT = "text";

/** The document's only text root, and otherwise `body`. */
function appendRoot(names: readonly string[], kindOf: (root: string) => RootContent["kind"]): string {
  const [only = "body", ...more] = defaultRootCandidates(names).filter((root) => kindOf(root) === "text");
  return more.length === 0 ? only : "body";
}

export function textOf(
  { name, roots: found }: Pick<Described<"roots">, "name" | "roots">,
  root?: string,
): string | Uint8Array {
  const chosen = root ?? onlyRoot(Object.keys(found));
  return chosen === undefined ? "" : rootText(rootOf({ name, roots: found }, chosen));
}

function rootOf({ name, roots: found }: Pick<Described<"roots">, "name" | "roots">, root: string): PackedRoot {
  const content = Object.hasOwn(found, root) ? found[root] : undefined;
  if (content !== undefined) return content;
  throw new YarrowError("YARROW_DOCUMENT_NOT_FOUND", `${name} has no root ${root}`);
}

function onlyRoot(names: readonly string[]): string | undefined {
  const [only, ...more] = defaultRootCandidates(names);
  if (more.length === 0) return only;
  throw new HttpError(400, `the document has several roots; set root to one of ${names.join(", ")}`);
}
