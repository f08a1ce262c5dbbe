/** Generates the OpenAPI document from the route table. */
import { z } from "zod";
import { VERSION } from "../base/version.ts";
import { RIGHTS } from "./rights.ts";
import type { Route } from "./route.ts";
import { NDJSON } from "./streaming.ts";
import { takesWaitFor, waitQuery } from "./wait-for.ts";

const CONDITIONS = {
  "If-Match": "Write only if the document has one of these ETags. `*`: only if it exists.",
  "If-None-Match": "Write only if the document has none of these ETags. `*`: only if it does not exist.",
};

/** The JSON that a route returns instead of its result, by the value of its `format` parameter. */
const FORMAT_RESULTS: Readonly<Record<string, object>> = {
  prosemirror: { $ref: "#/components/schemas/ProseMirrorNode" },
  delta: { $ref: "#/components/schemas/Delta" },
};

const ETAG = { ETag: header("The document's fingerprint, for If-Match and If-None-Match.") };
const STATE_HEADERS = { ...ETAG, "Yarrow-Base": header("Identifies the state that was read. Pass it as `base`.") };

/** The routes that return a state of a document, and therefore honour conditional reads. */
const STATE_ROUTES = new Set(["GET /documents/{name}", "GET /past/{name}"]);
const READ_CONDITIONS = {
  "If-Match": "Fail with 412 unless the document has one of these ETags.",
  "If-None-Match": "Respond with 304 if the document has one of these ETags.",
};

const STRING = { type: "string" };
const OBJECT = { type: "object", additionalProperties: true };
const REFUSAL = { $ref: "#/components/schemas/Refusal" };

const SCHEMAS = {
  Refusal: {
    type: "object",
    required: ["error"],
    properties: {
      error: STRING,
      code: STRING,
      hint: STRING,
      reason: { ...STRING, description: "Why a validation rule has refused the write." },
      words: {
        type: "array",
        description: "The words that both a write with a base and another edit have changed.",
        items: {
          type: "object",
          required: ["base", "current", "written", "line", "column"],
          properties: { base: STRING, current: STRING, written: STRING, line: STRING, column: { type: "integer" } },
        },
      },
      expired: { const: true, description: "The access token has expired, so a new one may be accepted." },
      erased: { const: true, description: "A file was refused because its document has been erased." },
      unknown: { const: true, description: "This peer has never heard of the requested file." },
    },
  },
  Delta: {
    type: "object",
    required: ["ops"],
    properties: {
      ops: {
        type: "array",
        items: {
          type: "object",
          required: ["insert"],
          properties: { insert: { anyOf: [STRING, OBJECT] }, attributes: OBJECT },
        },
      },
    },
  },
  ProseMirrorNode: {
    type: "object",
    required: ["type"],
    properties: {
      type: STRING,
      attrs: OBJECT,
      content: { type: "array", items: { $ref: "#/components/schemas/ProseMirrorNode" } },
      marks: {
        type: "array",
        items: { type: "object", required: ["type"], properties: { type: STRING, attrs: OBJECT } },
      },
      text: STRING,
    },
  },
};

const NOT_MODIFIED = { description: "Not modified.", headers: ETAG };
const DOWNLOAD = "GET /files/{name}";

interface Parameter {
  readonly name: string;
  readonly in: "path" | "query" | "header";
  readonly required: boolean;
  readonly description?: string;
  readonly schema: object;
}

const SPACE: Parameter = {
  name: "space",
  in: "query",
  required: false,
  description: "The space, if no document name or prefix selects one. `/SPACE` before the path has the same effect.",
  schema: { type: "string" },
};

/** `routes` is keyed by method and path. */
export function describeRoutes(routes: Readonly<Record<string, Route>>, hasSpaces = false): object {
  const paths: Record<string, Record<string, object>> = {};
  for (const [key, route] of Object.entries(routes)) {
    const [method = "", path = ""] = key.split(" ");
    (paths[path] ??= {})[method.toLowerCase()] = describeRoute(key, route, hasSpaces);
  }
  return {
    openapi: "3.1.0",
    info: {
      title: "Yarrow",
      version: VERSION,
      description: `The HTTP API of a Yarrow peer. Each right includes those before it: ${RIGHTS.join(", ")}.`,
    },
    // Relative to this document, so that it also holds when a proxy serves the peer under a sub-path.
    servers: [{ url: "." }],
    security: [{}, { token: [] }],
    paths,
    components: {
      securitySchemes: { token: { type: "http", scheme: "bearer" } },
      schemas: SCHEMAS,
      responses: {
        Refused: {
          description: "An error, with a code and a hint where they apply.",
          content: { "application/json": { schema: REFUSAL } },
        },
      },
    },
  };
}

function describeRoute(key: string, route: Route, hasSpaces: boolean): object {
  const { summary, right, body, emptyStatus, responseHeaders = {} } = route;
  const bodyTypes = body?.types.map((type) => [
    type,
    { schema: body.schema === undefined ? rawSchema(type) : schemaOf(body.schema, "input") },
  ]);
  const headers = Object.entries(responseHeaders).map(([name, description]) => [name, header(description)] as const);
  const success = {
    description: "Success.",
    ...(emptyStatus === undefined && { content: responseContent(route) }),
    ...(headers.length > 0 && { headers: Object.fromEntries(headers) }),
  };
  return {
    operationId: operationId(key),
    summary,
    description: `Requires the right \`${right}\`.`,
    parameters: [...parametersOf(key, route), ...(hasSpaces ? [SPACE] : [])],
    ...(bodyTypes && { requestBody: { required: true, content: Object.fromEntries(bodyTypes) as object } }),
    responses: {
      ...(key === DOWNLOAD && {
        206: { description: "The requested range.", content: { "*/*": {} } },
        304: NOT_MODIFIED,
      }),
      ...(STATE_ROUTES.has(key)
        ? { 200: { ...success, headers: STATE_HEADERS }, 304: NOT_MODIFIED }
        : { [emptyStatus ?? 200]: success }),
      ...(route.isBulkWrite && { 422: { ...success, description: "Some items have failed; see their results." } }),
      default: { $ref: "#/components/responses/Refused" },
    },
  };
}

/** The schema of a successful response, by media type. That of NDJSON describes one line. */
function responseContent({ kind, otherTypes, query, result }: Route): object {
  const schema = schemaOf(result);
  if (kind === "lines") return { [NDJSON]: { schema } };
  const others = Object.fromEntries(otherTypes.map((type) => [type, { schema: rawSchema(type) }]));
  if (otherTypes.length > 0 && result instanceof z.ZodNull) return others;
  const { properties } = schemaOf(query) as {
    readonly properties?: { readonly format?: { readonly enum?: string[] } };
  };
  const formats = properties?.format?.enum?.flatMap((format) => FORMAT_RESULTS[format] ?? []) ?? [];
  // A write's `format` describes its request body. Only routes that return content have other media types.
  const json = otherTypes.length === 0 || formats.length === 0 ? schema : { anyOf: [schema, ...formats] };
  const lines = kind === "long" ? { [NDJSON]: { schema: progressLine(schema) } } : {};
  return { "application/json": { schema: json }, ...lines, ...others };
}

/** See `progressLines`. */
function progressLine(result: object): object {
  const lines = Object.entries({ result, progress: OBJECT, elapsedMs: { type: "number" } });
  return {
    description: "Sent only if Accept names this type. The last line has `result` or `error`.",
    anyOf: [
      ...lines.map(([name, schema]) => ({ type: "object", required: [name], properties: { [name]: schema } })),
      REFUSAL,
    ],
  };
}

function parametersOf(key: string, { query, conditional, requestHeaders = {} }: Route): Parameter[] {
  const parameters: Parameter[] = [];
  if (key.endsWith("{name}")) {
    const description = "The document name, percent-encoded. Slashes need no encoding.";
    parameters.push({ name: "name", in: "path", required: true, description, schema: { type: "string" } });
  }
  const { shape } = query as unknown as z.ZodObject;
  const all = takesWaitFor(key) ? z.object({ ...shape, ...waitQuery, ...shape }) : query;
  const { properties = {}, required = [] } = schemaOf(all) as {
    readonly properties?: Readonly<Record<string, { readonly description?: string }>>;
    readonly required?: readonly string[];
  };
  for (const [name, { description, ...schema }] of Object.entries(properties)) {
    const described = description === undefined ? {} : { description };
    parameters.push({ name, in: "query", required: required.includes(name), ...described, schema });
  }
  const conditions = conditional ? CONDITIONS : STATE_ROUTES.has(key) ? READ_CONDITIONS : {};
  for (const [name, description] of Object.entries<string>(conditions))
    parameters.push({ name, in: "header", required: false, description, schema: { type: "string" } });
  for (const [name, description] of Object.entries(requestHeaders))
    parameters.push({ name, in: "header", required: true, description, schema: STRING });
  return parameters;
}

function schemaOf(schema: z.ZodType, io: "input" | "output" = "output"): object {
  const { $schema: _dialect, ...rest } = z.toJSONSchema(schema, { io });
  return rest;
}

function header(description: string): object {
  return { description, schema: { type: "string" } };
}

/** The schema of a JSON media type describes the parsed value, not its text. */
function rawSchema(type: string): object {
  if (/[/+]json$/.test(type)) return {};
  return type.startsWith("text/") ? { type: "string" } : { type: "string", format: "binary" };
}

/** `GET /documents/{name}` → `getDocumentsName`. */
function operationId(key: string): string {
  const words = key
    .toLowerCase()
    .split(/[^a-z]+/)
    .filter((word) => word !== "");
  return words.map((word, index) => (index === 0 ? word : word[0]?.toUpperCase() + word.slice(1))).join("");
}
