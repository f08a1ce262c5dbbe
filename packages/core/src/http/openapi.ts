/** Generates the OpenAPI document from the route table. */
import { z } from "zod";
import { VERSION } from "../base/version.ts";
import { RIGHTS } from "./route.ts";
import type { Route } from "./route.ts";
import { NDJSON } from "./streaming.ts";

const CONDITIONS = {
  "If-Match": "Write only if the document has one of these ETags. `*`: only if it exists.",
  "If-None-Match": "Write only if the document has none of these ETags. `*`: only if it does not exist.",
};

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
      schemas: {
        Refusal: {
          type: "object",
          required: ["error"],
          properties: { error: { type: "string" }, code: { type: "string" }, hint: { type: "string" } },
        },
      },
      responses: {
        Refused: {
          description: "An error, with a code and a hint where they apply.",
          content: { "application/json": { schema: { $ref: "#/components/schemas/Refusal" } } },
        },
      },
    },
  };
}

function describeRoute(key: string, route: Route, hasSpaces: boolean): object {
  const { summary, right, body, kind, otherTypes, result } = route;
  const schema = schemaOf(result);
  const json = kind === "lines" ? { [NDJSON]: { schema } } : { "application/json": { schema } };
  const others: Record<string, object> = Object.fromEntries(
    otherTypes.map((type) => [type, { schema: rawSchema(type) }]),
  );
  const isOnlyRaw = otherTypes.length > 0 && result instanceof z.ZodNull;
  return {
    operationId: operationId(key),
    summary,
    description: `Requires the right \`${right}\`.`,
    parameters: [...parametersOf(key, route), ...(hasSpaces ? [SPACE] : [])],
    ...(body === undefined
      ? {}
      : {
          requestBody: {
            required: true,
            content: Object.fromEntries(
              body.types.map((type) => [
                type,
                { schema: body.schema === undefined ? rawSchema(type) : schemaOf(body.schema) },
              ]),
            ),
          },
        }),
    responses: {
      200: { description: "Success.", content: { ...(isOnlyRaw ? {} : json), ...others } },
      default: { $ref: "#/components/responses/Refused" },
    },
  };
}

function parametersOf(key: string, { query, conditional }: Route): Parameter[] {
  const parameters: Parameter[] = [];
  if (key.endsWith("{name}")) {
    const description = "The document name, percent-encoded. Slashes need no encoding.";
    parameters.push({ name: "name", in: "path", required: true, description, schema: { type: "string" } });
  }
  const { properties = {}, required = [] } = schemaOf(query) as {
    readonly properties?: Readonly<Record<string, { readonly description?: string }>>;
    readonly required?: readonly string[];
  };
  for (const [name, { description, ...schema }] of Object.entries(properties)) {
    const described = description === undefined ? {} : { description };
    parameters.push({ name, in: "query", required: required.includes(name), ...described, schema });
  }
  for (const [name, description] of conditional ? Object.entries(CONDITIONS) : [])
    parameters.push({ name, in: "header", required: false, description, schema: { type: "string" } });
  return parameters;
}

function schemaOf(schema: z.ZodType): object {
  const { $schema: _dialect, ...rest } = z.toJSONSchema(schema, { io: "output" });
  return rest;
}

function rawSchema(type: string): object {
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
