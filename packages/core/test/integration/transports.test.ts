/** Loading and revocation for the client's shared connection, over a WebSocket and over HTTP. */
import { describe, expect, test } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { BUSY_TICKS, TICK_MS, TIMEOUT_TICKS } from "@yarrow/client/src/wire/limits.ts";
import { LOAD_KEEPALIVE_MS } from "../../src/features/loading/load-limits.ts";
import { TRANSPORTS, startClient, textOf, useTransport } from "@yarrow/client/test/clients.ts";
import { startPeer, until } from "../peers.ts";

describe.each(TRANSPORTS)("over %s", (transport) => {
  useTransport(transport);

  test("[APP8] a document stays connecting during a load that outlasts the client's timeout", LONG, async () => {
    const { promise: answer, resolve } = Promise.withResolvers();
    const peer = await startPeer({ load: () => answer });
    const note = startClient({ peers: [peer.url] }).open("slow");
    const states = new Set();
    note.subscribe(({ connection, error }) => states.add(error?.message ?? connection));
    let keepalives = 0;
    // Messages of type 1 carry awareness.
    const handle = note.provider.messageHandlers[1];
    note.provider.messageHandlers[1] = (...message) => (keepalives++, handle(...message));
    await until(
      () =>
        keepalives * LOAD_KEEPALIVE_MS > (BUSY_TICKS + TIMEOUT_TICKS + 2) * TICK_MS || note.state.error !== undefined,
    );
    resolve("empty");
    await until(() => note.state.loaded);
    states.delete("connecting");
    expect([...states]).toEqual(["connected"]);
  });

  test("[APP8] [APP10] a failing load and a revocation affect only their own document", async () => {
    const stored = new Y.Doc();
    stored.getText("body").insert(0, "stored");
    const state = { isDown: true, withdrawn: undefined };
    const peer = await startPeer({
      authorize: ({ name }) => (name === state.withdrawn ? undefined : { user: "ann", access: "write" }),
      load: ({ name }) =>
        name === "late" && state.isDown ? undefined : { format: "update", content: Y.encodeStateAsUpdate(stored) },
    });
    const client = startClient({ peers: [peer.url], token: () => "ann" });
    const [early, late] = [client.open("early"), client.open("late")];
    textOf(late).insert(0, "!");
    await until(() => textOf(early).toString() === "stored" && peer.counters().hookFailures.load > 0);
    expect([early.state.transport, peer.documents().map(({ name }) => name)]).toEqual([transport, ["early"]]);
    state.isDown = false;
    await until(async () => /^!stored$|^stored!$/.test((await peer.show("late")).roots.body.value));
    await until(() => late.state.connection === "connected");
    state.withdrawn = "late";
    await peer.revoke({ name: "late" });
    await until(() => late.state.connection !== "connected");
    expect(early.state.connection).toBe("connected");
  });
});
