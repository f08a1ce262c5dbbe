/** Finds the JavaScript examples of the manual, and type-checks them. */
import { execFile } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

export interface Example {
  /** Its page and line. */
  readonly where: string;
  readonly language: string;
  readonly code: string;
}

/** The names that an example may use without declaring them. Any other undeclared name is the reader's own code. */
const GIVEN = `
import type * as yjs from "yjs";
import type * as core from "@yarrow/core";
import type * as browser from "@yarrow/core/client";
declare global {
  const Y: typeof yjs;
  const doc: yjs.Doc;
  const WebsocketProvider: typeof import("y-websocket").WebsocketProvider;
  const HocuspocusProvider: typeof import("@hocuspocus/provider").HocuspocusProvider;
  const createPeer: typeof core.createPeer;
  const connect: typeof browser.connect;
  const peer: core.Peer;
  const client: ReturnType<typeof connect>;
  const note: ReturnType<typeof client.open>;
  const Order: import("zod").ZodType<any, any>;
}`;
const UNDECLARED_NAME = /error TS(?:2304|2552|18004):/;
/** A library that this repository does not install, or a file of the reader's application. */
const OTHER_MODULE = /error TS(?:2307|2882): .*'(?!@yarrow\/)[^']+'/;

export function examplesOfManual(root: string, except: readonly string[] = []): Example[] {
  const examplesOf = (...patterns: string[]): Example[] =>
    globSync(patterns, { cwd: root })
      .filter((page) => !except.includes(page))
      .flatMap((page) => findExamples(page, readFileSync(join(root, page), "utf8")));
  return [
    ...examplesOf("*.md", "docs/*.md", "docs/{guides,reference}/*.md", "{apps,apps/examples,packages}/*/README.md"),
    // The TypeScript blocks of these pages are signatures.
    ...examplesOf("docs/reference/api/*.md").filter(({ language }) => language === "js"),
  ];
}

export function findExamples(page: string, markdown: string): Example[] {
  return [...markdown.matchAll(/^```(js|jsx|ts|tsx)\b.*\n([^]*?)^```$/gm)].map(({ 1: language, 2: code, index }) => ({
    where: `${page}:${markdown.slice(0, index).split("\n").length}`,
    language: language!,
    code: code!,
  }));
}

/** Returns the compiler's errors, each with the page and line of its example. Imports are resolved from `folder`. */
export async function typeCheckExamples(
  folder: string,
  examples: readonly Example[],
  strict: boolean,
): Promise<string[]> {
  const project = mkdtempSync(join(folder, "check-"));
  for (const [index, { language, code }] of examples.entries()) {
    // The DOM has a global `name` of another type, and in the browser `peer` is an address.
    const strings = ["name", ...(code.includes("peer.") ? [] : ["peer"])]
      .filter((variable) => !new RegExp(`^(?:const|let) [^=]*\\b${variable}\\b`, "m").test(code))
      .map((variable) => `var ${variable} = "";`);
    writeFileSync(join(project, `${index}.${language}`), [code, ...strings, "export {};"].join("\n"));
  }
  writeFileSync(join(project, "given.d.ts"), GIVEN);
  // Its declarations reject Node's request headers, which it accepts at run time.
  writeFileSync(join(project, "untyped.d.ts"), 'declare module "standardwebhooks";');
  const compilerOptions = {
    checkJs: true,
    jsx: "preserve",
    lib: ["esnext", "dom"],
    module: "preserve",
    noEmit: true,
    skipLibCheck: true,
    strict,
    types: ["node"],
  };
  writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ compilerOptions }));
  const tsc = join(import.meta.dirname, "../../../node_modules/.bin/tsc");
  const { stdout } = await promisify(execFile)(tsc, ["--pretty", "false"], { cwd: project }).catch(
    (error: Error & { stdout: string }) => (error.stdout ? error : Promise.reject(error)),
  );
  return stdout
    .split(/\n(?! )/)
    .filter((error) => error !== "" && !UNDECLARED_NAME.test(error) && !OTHER_MODULE.test(error))
    .map((error) => error.replace(/^(\d+)\.\w+/, (_, index) => `${examples[Number(index)]!.where} `));
}
