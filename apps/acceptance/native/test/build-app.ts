/** Builds the application of the guide "Build a native app" with Expo's own tools. */
import { cpSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "@yarrow/testing/run";

const root = join(import.meta.dirname, "../../../..");
/** The folder is the same in each run, so that the install and Metro's cache are used again. */
export const project = join(root, "apps/acceptance/native/dist");

/** It starts the guide's screen as Expo's template does. It also gives the test what that screen does not use. */
const INDEX = `
import { registerRootComponent } from "expo";
import { useDocument } from "@yarrow/client/react";
import { createElement, Fragment } from "react";
import { Text } from "react-native";
import App from "./App.js";
import { client } from "./client.js";

function Note() {
  const { doc, storage } = useDocument(client, "note");
  globalThis.type = (text) => doc.getText("body").insert(doc.getText("body").length, text);
  return storage === "ready" && createElement(Text, null, "Note: " + doc.getText("body").toString());
}

if (globalThis.isWithoutExpo) {
  globalThis.fetch = require("react-native/Libraries/Network/fetch").fetch;
  Object.assign(globalThis, require("react-native/Libraries/Blob/URL"));
  // As in React Native 0.86.
  globalThis.structuredClone = AbortSignal.timeout = AbortSignal.any = AbortSignal.prototype.throwIfAborted = undefined;
  Object.defineProperty(AbortSignal.prototype, "reason", { value: undefined });
}
globalThis.client = client;
registerRootComponent(() => createElement(Fragment, null, createElement(App), createElement(Note)));
`;

/** Returns the path of the JavaScript bundle. It needs the client's build. */
export async function buildApp(): Promise<string> {
  mkdirSync(project, { recursive: true });
  for (const name of ["pnpm-lock.yaml", "pnpm-workspace.yaml"]) cpSync(join(project, "..", name), join(project, name));
  const { dependencies } = JSON.parse(readFileSync(join(project, "../package.json"), "utf8"));
  const guide = readFileSync(join(root, "docs/guides/native.md"), "utf8");
  const files = {
    "package.json": JSON.stringify({ name: "jobs", main: "index.js", dependencies }),
    "app.json": JSON.stringify({ expo: { name: "jobs", slug: "jobs" } }),
    "index.js": INDEX,
    ...Object.fromEntries(
      [...guide.matchAll(/^```jsx?\n\/\/ (\S+\.js)\n([^]*?)^```$/gm)].map((found) => found.slice(1)),
    ),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(project, name), text);
  const { packageManager } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  await run(["npx", "-y", packageManager, "install", "--frozen-lockfile"], project);

  // Packing would write the client's build, which other tests are reading.
  const client = join(project, "node_modules/@yarrow/client");
  rmSync(client, { recursive: true, force: true });
  for (const name of ["package.json", ...globSync("dist/**/*.js", { cwd: join(root, "packages/client") })])
    cpSync(join(root, "packages/client", name), join(client, name));

  const settings = ["-u", "NODE_ENV", "CI=1", "EXPO_OFFLINE=1", "EXPO_NO_TELEMETRY=1"];
  const options = "--platform ios --no-bytecode --no-minify --max-workers 1 --output-dir bundle".split(" ");
  await run(["env", ...settings, "expo", "export", ...options], project);
  return globSync(join(project, "bundle/_expo/static/js/ios/*.js"))[0]!;
}

/** Returns the bytecode, as a release build contains it. */
export async function compileWithHermes(bundle: string): Promise<Buffer> {
  const system = process.platform === "darwin" ? "osx" : "linux64";
  const compiler = join(project, `node_modules/hermes-compiler/hermesc/${system}-bin/hermesc`);
  await run([compiler, "-emit-binary", "-O", "-w", "-out", "bundle/app.hbc", bundle], project);
  return readFileSync(join(project, "bundle/app.hbc"));
}
