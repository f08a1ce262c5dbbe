/** Routes that write content as Markdown, ProseMirror JSON, a Delta, JSON or text, and the response for reading it. */
import { CONTENT_BYTES_MAX, parseBase } from "@yarrow/content";
import { DOCUMENT_BYTES_MAX, YarrowError } from "@yarrow/protocol";
import { z } from "zod";
import type { WriteResult } from "../../api/content.ts";
import type { RenderedContent, SourceOptions } from "../../features/content/index.ts";
import { bodyText } from "../body-text.ts";
import { Reply } from "../reply.ts";
import { choice, flag, list, rawBody, route, text, waiting, whole } from "../route.ts";
import type { BodySpec, RawBody, RouteContext } from "../route.ts";
import { checkBase } from "../signed-base.ts";

export const MARKDOWN = "text/markdown";
export const TEXT = "text/plain";
const JSON_TYPE = "application/json";
const MERGE_PATCH = "application/merge-patch+json";

/** The response header that identifies the state that was read. */
export const BASE_HEADER = "yarrow-base";
export const INCOMPLETE_HEADER = "yarrow-incomplete";

const FORMAT_OF_TYPE: Readonly<Record<string, SourceOptions["format"]>> = {
  [TEXT]: "text",
  [MARKDOWN]: "markdown",
  "text/x-markdown": "markdown",
  [JSON_TYPE]: "any-json",
};

const JSON_FORMATS = new Set<SourceOptions["format"]>(["json", "any-json", "merge-patch"]);

const writing = {
  principal: text()
    .describe("The author to record. Ignored for authenticated users, who write under their own name.")
    .optional(),
  root: text().describe("The root to write. Default: the document's only root that fits the content.").optional(),
  base: text()
    .describe("The `Yarrow-Base` header of a read, or a version id. Edits made since that state are preserved.")
    .optional(),
  shared: flag()
    .describe("For JSON: store nested objects and arrays as shared types, so that concurrent writes merge by field.")
    .optional(),
  dryRun: flag().describe("Store nothing, but fail as the write would, or else return `content`.").optional(),
  copies: whole(0, 1_000).describe("Wait until this many other peers have the write.").optional(),
  timeoutMs: waiting.describe("How long to wait, in milliseconds.").optional(),
};

const richText = {
  check: flag().describe("Check rich text against the peer's editor schema. Default true.").optional(),
  lossy: flag()
    .describe("Store the closest match for Markdown that the editor cannot represent, and return warnings.")
    .optional(),
};

export const putQuery = {
  ...writing,
  ...richText,
  overwrite: flag()
    .describe("Without `base` or `If-Match`: replace existing content, including edits that you have not seen.")
    .optional(),
  format: choice("markdown", "prosemirror", "json", "text", "delta")
    .describe("The format of the body. Default: by Content-Type. JSON for a rich text root is ProseMirror JSON.")
    .optional(),
};

export const putBody: BodySpec<RawBody> = {
  ...rawBody(Object.keys(FORMAT_OF_TYPE), DOCUMENT_BYTES_MAX),
  bytesMaxOf: (type, search) =>
    (search.get("format") ?? FORMAT_OF_TYPE[type]) === "text" ? DOCUMENT_BYTES_MAX : CONTENT_BYTES_MAX,
};

export const contentWritten = z.object({
  token: text().describe("A consistency token. Pass it as `waitFor` to any peer to read this write there."),
  others: list(text()).describe(
    "If this write created a root: the roots that already existed. An editor may display only those.",
  ),
  root: text().describe("The root that was written. Absent for plain text without `base` or `format`.").optional(),
  changed: z.boolean().describe("False if the write made no visible difference. Absent when `root` is.").optional(),
  warnings: list(z.object({ line: z.number(), message: z.string() }))
    .describe("For rich text: each place that was stored differently. Without `lossy`, absent if there is none.")
    .optional(),
  content: z.unknown().describe("With `dryRun`: what a read in the write's format would return afterwards.").optional(),
  baseBefore: text()
    .describe(
      "The state immediately before the write, for `GET /past`. Absent if the write changed nothing, for a user " +
        "without the right to history, and when `root` is.",
    )
    .optional(),
  baseAfter: text().describe("The state immediately after the write. Absent when `baseBefore` is.").optional(),
});

type PutQuery = z.output<z.ZodObject<typeof putQuery>>;

export const contentRoutes = {
  "PATCH /documents/{name}": route({
    summary: "Change a map with a JSON merge patch (RFC 7396), or replace one passage of a text or of rich text",
    right: "write",
    history: hasVersionBase,
    conditional: true,
    query: {
      ...writing,
      ...richText,
      format: choice("merge-patch", "replace")
        .describe(
          "Default merge-patch. For replace, the body has the strings `find`, which must occur exactly once, and " +
            "`replace`. For rich text, both are Markdown.",
        )
        .optional(),
    },
    body: rawBody([MERGE_PATCH, JSON_TYPE], CONTENT_BYTES_MAX),
    result: contentWritten,
    handle: (context) => write(context, context.query.format ?? "merge-patch"),
  }),
};

/** A write that is based on a version carries that version's content, which may have been deleted since. */
export function hasVersionBase(search: URLSearchParams): boolean {
  return search.has("base") && parseBase(search.get("base") ?? "") === undefined;
}

/** Whether a PUT replaces plain text in the current state, which has a shorter answer. */
export function isPlainText({ body, query }: RouteContext<PutQuery, RawBody>): boolean {
  return body.type === TEXT && query.base === undefined && query.format === undefined;
}

export function putContent(context: RouteContext<PutQuery, RawBody>): Promise<WriteResult> {
  return write(context, context.query.format ?? FORMAT_OF_TYPE[context.body.type] ?? "text");
}

export function isRichFormat(format: string | undefined): format is "markdown" | "prosemirror" | "delta" {
  return format === "markdown" || format === "prosemirror" || format === "delta";
}

export function contentReply({ format, text: body, base, fingerprint, incomplete }: RenderedContent): Reply {
  const type = format === "markdown" ? `${MARKDOWN}; charset=utf-8` : JSON_TYPE;
  const state: Record<string, string> = base === "" ? {} : { [BASE_HEADER]: base, etag: `"${fingerprint}"` };
  if (incomplete) state[INCOMPLETE_HEADER] = "true";
  return new Reply(200, { "content-type": type, "x-content-type-options": "nosniff", ...state }, body);
}

function write(
  context: RouteContext<Omit<PutQuery, "format">, RawBody>,
  format: SourceOptions["format"],
): Promise<WriteResult> {
  const { features, name, body, query, expects, signal, by, principal } = context;
  if (query.base !== undefined) checkBase(context, query.base);
  const source = bodyText(body);
  if (JSON_FORMATS.has(format)) refuseOwnDescription(name, source);
  const wantsTransition = context.caller.history !== false;
  return features.content.writeSource(name, source, {
    ...query,
    format,
    expects,
    signal,
    by,
    principal,
    wantsTransition,
  });
}

/** A read as JSON describes the whole document, but a write sets one root, whose content the description would replace. */
function refuseOwnDescription(name: string, source: string): void {
  // Other bodies are parsed only once, and large ones in a worker thread.
  if (!source.includes('"contentDigest"')) return;
  const description = z.object({ name: z.literal(name), contentDigest: z.string(), roots: z.object({}) });
  if (!description.safeParse(parseIfJson(source)).success) return;
  throw new YarrowError(
    "YARROW_CONTENT_INVALID",
    `the body is the description of ${name}, and not the content of a root`,
    {
      hint: "Send roots.ROOT.value of that description, such as roots.data.value for a record.",
    },
  );
}

/** Returns undefined for invalid JSON, which the write reports with its position. */
function parseIfJson(source: string): unknown {
  try {
    return JSON.parse(source);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
