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

type Row = readonly [name: string, type: string, description: string];

interface Route {
  /** Such as `GET /status`. */
  readonly key: string;
  readonly right: string;
  readonly operation: Operation;
  readonly parameters: readonly Row[];
  readonly fields: readonly Row[];
}

const ABOUT = [
  "A peer serves the same HTTP API on several endpoints. There are five access levels, and each includes the ones " +
    "before it: `observe` (status and metrics), `read`, `write`, `manage` (delete, erase, revert and rename) and " +
    "`operate`. An access token or an `authorize` hook grants at most `manage`. To `operate`, use a " +
    "[local endpoint](access.md#local-endpoints), as below. The [HTTP guide](../guides/http-api.md) has more examples.",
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
    "- **[Conditional writes](../guides/http-api.md#conditional-requests-etag-and-if-match).** A document's ETag is its " +
      "fingerprint. The response to a write has none, because other clients may have written too.",
    "- **Long requests.** Send `Accept: application/x-ndjson` to receive progress and keep-alive messages as JSON " +
      "lines. The last line contains `result` or `error`. Closing the connection cancels the work.",
  ].join("\n"),
].join("\n\n");

/** A parameter that this many routes have with the same meaning is described once, at the top of the page. */
const SHARED_ROUTES_MIN = 4;
/** A route that has this many parameters or fields in common with an earlier one refers to that. */
const BORROWED_ROWS_MIN = 2;

export function httpPage(): string {
  const { paths } = describeRoutes(ROUTES) as { readonly paths: Record<string, Record<string, Operation>> };
  const routes = Object.entries(ROUTES).map(([key, { right }]) => {
    const [method = "", path = ""] = key.split(" ");
    const operation = paths[path]?.[method.toLowerCase()];
    if (operation === undefined) throw new Error(`the OpenAPI document has no operation for ${key}`);
    return { key, right, operation, parameters: parameterRows(operation), fields: fieldRows(operation) };
  });
  const shared = sharedRows(routes.flatMap(({ parameters }) => parameters));
  const parts = routes.map((route, index) => describe(route, routes.slice(0, index), shared));
  const common = ["## Common parameters", ...tableOf("Parameter", [...shared.values()])];
  return page("HTTP API reference", ABOUT, ...common, "## Routes", ...parts);
}

/** The most frequent row of each name, by that name. */
function sharedRows(rows: readonly Row[]): Map<string, Row> {
  const groups = [...Map.groupBy(rows, (row) => row.join()).values()];
  const frequent = groups.filter(({ length }) => length >= SHARED_ROUTES_MIN);
  const rarestFirst = frequent.toSorted((one, other) => one.length - other.length).map(([row]) => row!);
  return new Map(rarestFirst.map((row) => [row[0], row]));
}

function describe(route: Route, earlier: readonly Route[], shared: ReadonlyMap<string, Row>): string {
  const { key, right, operation, parameters, fields } = route;
  const body = Object.keys(operation.requestBody?.content ?? {}).map(code);
  const taken = body.length === 0 ? "" : ` Request body: ${body.join(" or ")}.`;
  const common = parameters.filter((row) => has([...shared.values()], row));
  const own = parameters.filter((row) => !common.includes(row));
  const link = common.length === 0 ? "" : ` [Common parameters](#common-parameters): ${namesOf(common)}.`;
  const summary = `${sentence(operation.summary)}${taken} Requires \`${right}\`.${link}`;
  const tables = [...blocksOf("Parameter", own, earlier), ...blocksOf("Field of the body", fields, earlier)];
  return [`### ${key}`, summary, ...tables].join("\n\n");
}

function blocksOf(heading: string, rows: readonly Row[], earlier: readonly Route[]): string[] {
  const rowsAlsoIn = ({ parameters }: Route): Row[] => rows.filter((row) => row[2] !== "" && has(parameters, row));
  const [model] = earlier.toSorted((one, other) => rowsAlsoIn(other).length - rowsAlsoIn(one).length);
  if (model === undefined || rowsAlsoIn(model).length < BORROWED_ROWS_MIN) return tableOf(heading, rows);
  const borrowed = rowsAlsoIn(model);
  const own = rows.filter((row) => !borrowed.includes(row));
  const anchor = model.key.toLowerCase().replace(" ", "-").replaceAll(/[/{}]/g, "");
  const place = heading === "Parameter" ? "Takes" : "The body takes";
  return [`${place} ${namesOf(borrowed)} as [${code(model.key)}](#${anchor}) does.`, ...tableOf(heading, own)];
}

function has(rows: readonly Row[], row: Row): boolean {
  return rows.some((other) => other.join() === row.join());
}

function namesOf(rows: readonly Row[]): string {
  return rows.map(([name]) => name).join(", ");
}

function fieldRows({ requestBody }: Operation): Row[] {
  const json = requestBody?.content["application/json"]?.schema;
  return Object.entries(json?.properties ?? {}).map(([name, schema]) =>
    rowOf(name, json?.required?.includes(name) === true, schema, schema.description),
  );
}

function parameterRows({ parameters }: Operation): Row[] {
  return parameters
    .filter(({ in: place }) => place === "query")
    .map(({ name, required, description, schema }) => rowOf(name, required, schema, description));
}

function rowOf(name: string, isRequired: boolean, schema: Schema, description = ""): Row {
  return [`${code(name)}${isRequired ? " (required)" : ""}`, typeOf(schema), sentence(description)];
}

function typeOf(schema: Schema): string {
  const types = schema.anyOf?.map(typeOf) ?? [schema.type ?? ""].flat();
  return schema.enum?.map(code).join(", ") ?? types.join(" or ");
}

function tableOf(heading: string, rows: readonly Row[]): string[] {
  return rows.length === 0 ? [] : [table([heading, "Type", "Description"], rows)];
}
