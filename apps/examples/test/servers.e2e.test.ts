/** The examples of services with a peer inside, started as a reader starts them: all that the page for embedders says of them. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { connectClient, connectSynced } from "@yarrow/core/test/stock-client.ts";
import { sweep } from "@yarrow/testing/rounds";

const examples = fileURLToPath(new URL("../", import.meta.url));

/** Starts one; resolves to the address that it prints. */
async function start(example: string, environment: Readonly<Record<string, string>> = {}): Promise<string> {
  const env = { ...process.env, ...environment, DATA: temporaryFolder(), PORT: "0", NODE_ENV: "development" };
  const program = spawn(process.execPath, [`${examples}${example}/server.mjs`], {
    env,
    stdio: ["ignore", "pipe", "inherit"],
  });
  const ended = once(program, "exit");
  onTestFinished(async () => {
    program.kill();
    await ended;
  });
  for await (const line of createInterface(program.stdout)) if (line.startsWith("http://")) return line;
  throw new Error(`${example} ended`);
}

async function hear(url: string, text?: string): Promise<string> {
  const socket = new WebSocket(url);
  onTestFinished(() => socket.terminate());
  if (text !== undefined) socket.once("open", () => socket.send(text));
  return String((await once(socket, "message"))[0]);
}

async function useAll(http: string, ws: string): Promise<void> {
  expect(await (await fetch(http)).text()).toContain("my pages");
  const ann = await connectSynced(ws, "notes/today?token=token-of-ann");
  const rita = await connectSynced(ws, "notes%2Ftoday?token=token-of-rita");
  const nobody = connectClient(ws, "notes/today");
  ann.text.insert(0, "hello");
  await until(() => rita.text.toString() === "hello" && nobody.closes.length > 0);
  expect([nobody.closes[0], nobody.text.toString()]).toEqual([4401, ""]);
  rita.text.insert(0, "not kept: ");
  ann.text.insert(5, " all");
  await until(() => rita.text.toString().endsWith("hello all"));
  expect(ann.text.toString()).toBe("hello all");

  const ask = (token: string, init: RequestInit = {}): Promise<Response> => {
    const headers = { authorization: `Bearer ${token}`, "content-type": "text/plain" };
    const overwrite = init?.method === "PUT" ? "&overwrite=true" : "";
    return fetch(`${http}/documents/notes/today?root=body${overwrite}`, { headers, ...init });
  };
  const put = { method: "PUT", body: "over HTTP" };
  expect(await (await ask("token-of-rita")).json()).toMatchObject({ roots: { body: { value: "hello all" } } });
  const statuses = [await ask("none"), await ask("token-of-rita", put), await ask("token-of-ann", put)];
  expect(statuses.map(({ status }) => status)).toEqual([401, 403, 200]);
  await until(() => ann.text.toString() === "over HTTP");
}

it.each(sweep(["http", "express", "fastify"]))(
  "[AUT8, AUT20] a service on %s has a peer inside on its port",
  async (example) => {
    const http = await start(example);
    const ws = http.replace("http", "ws");
    // A text frame that is not UTF-8 ends only its own connection.
    const faulty = new WebSocket(`${ws}/chat`);
    await once(faulty, "open");
    faulty.send(Buffer.of(0xff), { binary: false });
    await once(faulty, "close");
    await useAll(http, ws);
    expect(await hear(`${ws}/chat`, "hello")).toBe("hello");
  },
);

it("[AUT8, AUT20] a service on Next.js has a peer inside on its port", async () => {
  onTestFinished(() => rmSync(`${examples}next/.next`, { recursive: true, force: true }));
  // Next.js asks the registry for its newest release when a page connects.
  const registry = createServer((_request, response) => response.writeHead(404).end()).listen(0, "127.0.0.1");
  onTestFinished(() => void registry.close());
  await once(registry, "listening");
  const http = await start("next", {
    NEXT_TELEMETRY_DISABLED: "1",
    npm_config_registry: `http://127.0.0.1:${(registry.address() as AddressInfo).port}/`,
  });
  const ws = http.replace("http", "ws");
  await useAll(http, ws);
  expect(await hear(`${ws}/chat`, "hello")).toBe("hello");
  // What reloads pages while one develops is still its own.
  expect(await hear(`${ws}/_next/hmr?id=test`)).toMatch(/^\{/);
});
