/**
 * An application that embeds a peer, run as a separate process with the arguments of `yarrow serve`. Its `authorize`
 * stands for a lookup of the session in a database: it answers in a later turn of the event loop, and checks no signature.
 */
import { setImmediate } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import type * as Core from "@yarrow/core";
import { importBuilt } from "../../servers/built-module.ts";

export const EMBEDDED_SERVICE = fileURLToPath(import.meta.url);

if (process.argv[1] === EMBEDDED_SERVICE) await serve();

/** The token that lets a user write below a prefix. */
export function sessionOf(user: string, prefix: string): string {
  return `${user}:${prefix}`;
}

async function authorize({ token = "", name, prefix }: Core.AuthorizeQuestion): Promise<Core.AuthorizeAnswer> {
  await setImmediate();
  const [user = "", granted] = token.split(":");
  return granted !== undefined && (name ?? prefix)?.startsWith(granted) ? { user, access: "write" } : undefined;
}

async function serve(): Promise<void> {
  const { values } = parseArgs({
    allowPositionals: true,
    options: {
      data: { type: "string", default: "" },
      listen: { type: "string", default: "" },
      admin: { type: "string", default: "" },
      cluster: { type: "string", default: "" },
      peer: { type: "string", multiple: true, default: [] },
      index: { type: "string", multiple: true, default: [] },
    },
  });
  const { peer: peers, index: indexes, ...options } = values;
  const { createPeer } = await importBuilt<typeof Core>("core", "index");
  const peer = await createPeer({ ...options, peers, indexes, authorize, insecureLinks: true });
  process.once("SIGTERM", () => void peer.close());
  const { url, adminUrl: admin, peerId } = peer;
  process.stdout.write(`${JSON.stringify({ event: "listening", url, admin, peerId })}\n`);
}
