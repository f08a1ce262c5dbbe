import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { connect } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import { startPeer, until } from "../peers.ts";

const REQUEST = "GET /alive HTTP/1.1\r\nHost: localhost\r\n\r\n";

describe.each(["url", "adminUrl"])("a connection to the peer's %s whose keep-alive time ends", (address) => {
  /** `expire` ends that time, and calls its argument between the timer and the server's listener. */
  async function connectIdle() {
    const peer = await startPeer({ admin: "127.0.0.1:0" });
    let accepted;
    const note = ({ socket }) => (accepted = socket);
    subscribe("http.server.request.start", note);
    onTestFinished(() => unsubscribe("http.server.request.start", note));
    const client = connect(Number(new URL(peer[address]).port), "127.0.0.1").setEncoding("utf8");
    onTestFinished(() => client.destroy());
    client.write(REQUEST);
    const [first] = await once(client, "data");
    await until(() => accepted.timeout > 0);
    const expire = (meanwhile) => accepted.prependOnceListener("timeout", meanwhile).setTimeout(1);
    return { client, expire, statusLine: first.split("\r\n")[0] };
  }

  it("[API82] gets the answer to a request that has already arrived", async () => {
    const { client, expire, statusLine } = await connectIdle();
    expire(() => client.write(REQUEST));
    const [answer] = await once(client, "data");
    expect(answer).toContain(statusLine);
  });

  it.each(["", "\r\n", "GET /ali"])("[API82] is closed if it has sent only %j", async (text) => {
    const { client, expire } = await connectIdle();
    expire(() => client.write(text));
    const [hadError] = await once(client.resume(), "close");
    expect(hadError).toBe(false);
  });
});
