/** Generates the HTTP API reference from the route list and its OpenAPI description. */
import { describeRoutes } from "../../packages/core/src/http/openapi.ts";
import { ROUTES } from "../../packages/core/src/http/route-list.ts";
import { code, page, sentence, table } from "./markdown.ts";

interface Schema {
  readonly type?: string | readonly string[];
  readonly enum?: readonly string[];
  readonly anyOf?: readonly Schema[];
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
}

interface Operation {
  readonly summary: string;
  readonly parameters: readonly {
    readonly name: string;
    readonly in: string;
    readonly required: boolean;
    readonly description?: string;
    readonly schema: Schema;
  }[];
  readonly requestBody?: { readonly content: Readonly<Record<string, { readonly schema: Schema }>> };
}

const ABOUT = [
  "A peer serves the same HTTP API on several endpoints. There are five access levels, and each includes the ones " +
    "before it: `observe` (status and metrics), `read`, `write`, `manage` (delete, erase, revert and rename) and " +
    "`operate`. The [HTTP guide](../guides/http-api.md) has examples.",
  table(
    ["Endpoint", "Caller", "Access"],
    [
      ["`control.sock` in the data folder", "The owner of the folder", "Everything, including files on that machine"],
      ["`--admin`", "Any user on the machine", "`read`, or only `observe` with `--auth`"],
      [
        "`--admin`",
        "Sends `Authorization: Bearer TOKEN` with the token from `admin.token` in the data folder",
        "`operate`",
      ],
      [
        "`--listen`, with `--auth`",
        "Sends an [access token](../guides/authentication.md) in the same header",
        "As granted by the token, up to `manage`",
      ],
      [
        "A service with an [embedded peer](../EMBEDDING.md)",
        "Is accepted by the service's `authorize` hook",
        "As granted by the hook, up to `manage`",
      ],
    ],
  ),
  "```sh\n" +
    "curl --unix-socket ./yarrow-data/control.sock http://peer/status\n" +
    "curl -X PUT -H 'content-type: text/plain' --data-binary @notes.txt \\\n" +
    '  -H "Authorization: Bearer $(cat yarrow-data/admin.token)" http://127.0.0.1:9464/documents/team/notes\n' +
    "```",
  [
    "- **OpenAPI.** `GET /openapi.json` describes every route, including the schema of each response.",
    "- **Document names.** The name is the rest of the path, with slashes and dots unchanged. If your HTTP library " +
      "normalizes paths, use `/documents/?name=` instead.",
    "- **Spaces.** On a peer with [spaces](../guides/spaces.md), every route takes the parameter `space`. It selects " +
      "the space if no document name or prefix does, as in `POST /query?space=acme`. `/acme/query` has the same effect.",
    '- **Errors.** A failed request returns an error status and the body `{"error","code","hint"}`.',
    "- **Conditional writes.** A document's ETag is its fingerprint. A write with `If-Match` succeeds only if the " +
      "document is unchanged, and one with `If-None-Match: *` only if it does not exist. The response to a write has no " +
      "ETag, because other clients may have written too. Read the document again to get one.",
    "- **Long requests.** Send `Accept: application/x-ndjson` to receive progress and keep-alive messages as JSON " +
      "lines. The last line contains `result` or `error`. Closing the connection cancels the work.",
  ].join("\n"),
].join("\n\n");

export function httpPage(): string {
  const { paths } = describeRoutes(ROUTES) as { readonly paths: Record<string, Record<string, Operation>> };
  const parts = Object.entries(ROUTES).map(([key, { right }]) => {
    const [method = "", path = ""] = key.split(" ");
    const operation = paths[path]?.[method.toLowerCase()];
    if (operation === undefined) throw new Error(`the OpenAPI document has no operation for ${key}`);
    const body = Object.keys(operation.requestBody?.content ?? {}).map(code);
    const taken = body.length === 0 ? "" : ` Request body: ${body.join(" or ")}.`;
    const parameters = operation.parameters.filter(({ in: place }) => place === "query");
    const rows = parameters.map(({ name, required, description, schema }) =>
      rowOf(name, required, schema, description),
    );
    const json = operation.requestBody?.content["application/json"]?.schema;
    const fields = Object.entries(json?.properties ?? {}).map(([name, schema]) =>
      rowOf(name, json?.required?.includes(name) === true, schema, schema.description),
    );
    const summary = `${sentence(operation.summary)}${taken} Requires \`${right}\`.`;
    return [`### ${key}`, summary, ...tableOf("Parameter", rows), ...tableOf("Field of the body", fields)].join("\n\n");
  });
  return page("HTTP API reference", ABOUT, ...parts);
}

function rowOf(name: string, isRequired: boolean, schema: Schema, description = ""): string[] {
  return [`${code(name)}${isRequired ? " (required)" : ""}`, typeOf(schema), sentence(description)];
}

function typeOf(schema: Schema): string {
  const types = schema.anyOf?.map(typeOf) ?? [schema.type ?? ""].flat();
  return schema.enum?.map(code).join(", ") ?? types.join(" or ");
}

function tableOf(heading: string, rows: string[][]): string[] {
  return rows.length === 0 ? [] : [table([heading, "Type", "Description"], rows)];
}
