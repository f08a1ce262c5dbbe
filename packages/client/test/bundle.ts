/** Bundles the client for a browser with Vite. */
import { join } from "node:path";
import { build, defaultClientConditions } from "vite";

const CLIENT = join(import.meta.dirname, "../src/index.ts");

/** Returns the minified code. Imports that match `external` are left in it. */
export async function bundleClient(external: RegExp[] = [], entry = CLIENT): Promise<string> {
  const result = await build({
    configFile: false,
    logLevel: "error",
    build: {
      write: false,
      // Library mode leaves out Vite's own module preloader.
      lib: { entry, formats: ["es"] },
      rolldownOptions: {
        external,
        optimization: { inlineConst: true },
        output: { codeSplitting: false, minify: true, comments: false },
      },
    },
  });
  return (result as [{ output: [{ code: string }] }])[0].output[0].code;
}

/** The chunks that a page needs before it starts. It uses these exports, each with the file of its entry point. */
export async function firstChunksOf(exports: Record<string, string>): Promise<string[]> {
  const lines = Object.entries(exports).map(
    ([name, file]) => `import { ${name} } from ${JSON.stringify(join(CLIENT, "..", file))}; window.${name} = ${name};`,
  );
  const page = {
    name: "page",
    resolveId: (id) => (id === "page" ? "\0page" : undefined),
    load: (id) => (id === "\0page" ? lines.join("\n") : undefined),
  };
  const { output } = await build({
    configFile: false,
    logLevel: "error",
    plugins: [page],
    resolve: { conditions: ["yarrow-src", ...defaultClientConditions] },
    build: { write: false, rolldownOptions: { input: "page" } },
  });
  const needed = new Set([output.find(({ isEntry }) => isEntry)]);
  for (const { imports } of needed) for (const chunk of output) if (imports.includes(chunk.fileName)) needed.add(chunk);
  return [...needed].map(({ code }) => code);
}
