/**
 * Two tools with which an AI agent reads and edits documents while people type in them. Each has a name, a description
 * and a JSON Schema, which is what function calling and the Model Context Protocol need. `run` returns the text for the
 * model, including the reason for a failure, so that the model can correct its call.
 *
 *   YARROW_URL=http://127.0.0.1:4321 YARROW_TOKEN=… node agent-tools.ts read_document '{"name":"plan"}'
 */
export interface Tool {
  readonly name: string;
  readonly description: string;
  readonly inputSchema: object;
  readonly run: (input: Readonly<Record<string, string>>) => Promise<string>;
}

const TIMEOUT_MS = 60_000;

/** The token decides which documents the agent may use, and names the author of its edits. */
export function documentTools(url: string, token: string): readonly Tool[] {
  const request = async (name: string, format: string, body?: object): Promise<string> => {
    try {
      const response = await fetch(`${url}/documents/${encodeURIComponent(name)}?format=${format}`, {
        headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
        signal: AbortSignal.timeout(TIMEOUT_MS),
        ...(body && { method: "PATCH", body: JSON.stringify(body) }),
      });
      return `${response.ok ? "" : "Failed: "}${await response.text()}`;
    } catch (error) {
      // Repeating an insertion that has been applied would insert its text twice.
      const advice = body ? "The edit may have been applied, so read the document before you repeat it." : "Try again.";
      return `Failed: the server did not answer (${(error as Error).message}). ${advice}`;
    }
  };
  return [
    {
      name: "read_document",
      description: "Read a document as Markdown.",
      inputSchema: strings({ name: "The document's name." }),
      run: ({ name = "" }) => request(name, "markdown"),
    },
    {
      name: "edit_document",
      description: "Replace one passage of a document. People may be editing it too, so change as little as you can.",
      inputSchema: strings({
        name: "The document's name.",
        find: "A passage that occurs exactly once, copied from the Markdown that read_document returned.",
        replace: "The new passage, in Markdown. To insert text, repeat the passage and add to it.",
      }),
      run: ({ name = "", find, replace }) => request(name, "replace", { find, replace }),
    },
  ];
}

function strings(descriptions: Readonly<Record<string, string>>): object {
  const fields = Object.entries(descriptions).map(
    ([key, description]) => [key, { type: "string", description }] as const,
  );
  return { type: "object", properties: Object.fromEntries(fields), required: Object.keys(descriptions) };
}

if (import.meta.main) {
  const [name, input = "{}"] = process.argv.slice(2);
  const tools = documentTools(process.env["YARROW_URL"] ?? "http://127.0.0.1:4321", process.env["YARROW_TOKEN"] ?? "");
  const tool = tools.find((one) => one.name === name);
  console.log(tool ? await tool.run(JSON.parse(input) as Record<string, string>) : JSON.stringify(tools, null, 2));
}
