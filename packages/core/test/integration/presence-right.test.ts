import { HocuspocusProvider } from "@hocuspocus/provider";
import { expect, onTestFinished, test } from "vitest";
import { connect } from "@yarrow/client";
import { createApplicationKey } from "../../src/auth/application-key.ts";
import { signToken } from "../../src/auth/sign-token.ts";
import { authorizeByToken } from "../../src/auth/token-authorize.ts";
import { authorizeByUrl } from "../../src/auth/url-authorize.ts";
import { startPeer, until } from "../peers.ts";
import { openTab, signJwt, startApplication, syncedTab } from "./application.ts";

const PROVIDERS = {
  "y-websocket": (peer, token) => openTab(peer, "page", { token }).provider,
  Hocuspocus(peer, token) {
    const provider = new HocuspocusProvider({ url: peer.url, name: "page", token });
    onTestFinished(() => provider.destroy());
    return provider;
  },
  Yarrow(peer, token) {
    const client = connect({ peers: [peer.url], token });
    onTestFinished(() => client.close());
    return client.open("page").provider;
  },
};

const namesAt = ({ awareness }) => [...awareness.getStates().values()].map(({ name }) => name);

/** Awareness is never slower than an edit that follows it. */
async function exchange(editor, visitor) {
  for (const [from, to, name] of [
    [editor, visitor, "editor"],
    [visitor, editor, "visitor"],
  ]) {
    const sent = from.awareness.doc.getText("text");
    from.awareness.setLocalState({ name });
    sent.insert(0, name);
    await until(() => to.awareness.doc.getText("text").length === sent.length);
  }
}

test.each(Object.keys(PROVIDERS))("[APP22] presence follows each renewal of a grant from a URL: %s", async (kind) => {
  let presence = false;
  const { url, secret } = await startApplication(({ token }) => ({
    user: token,
    access: "write",
    presence: token === "editor" ? "online" : presence,
  }));
  const peer = await startPeer({ authorize: authorizeByUrl({ url, secret }) });
  const { provider: editor } = await syncedTab(peer, "page", { token: "editor" });
  editor.awareness.setLocalState({ name: "editor" });
  const visitor = PROVIDERS[kind](peer, "visitor");
  await exchange(editor, visitor);
  expect([editor, visitor].map(namesAt)).toEqual([["editor"], ["visitor"]]);

  presence = true;
  await peer.recheck();
  await until(() => namesAt(editor).includes("visitor") && namesAt(visitor).includes("editor"));

  presence = false;
  await peer.recheck();
  await exchange(editor, visitor);
  expect([editor, visitor].map(namesAt)).toEqual([["editor"], ["visitor"]]);
});

test("[APP22] only the value false in a token withholds presence", async () => {
  const key = createApplicationKey();
  const authorize = authorizeByToken({ issuers: [{ keys: [key.publicKey] }] });
  const grantOf = async (token) => authorize({ request: { headers: {} }, name: "page", token: await token });
  const link = signToken({ ...key, user: "ann", documents: { page: "read" }, forMs: 60_000, presence: false });
  expect(await grantOf(link)).toMatchObject({ access: "read", presence: false });
  for (const presence of [true, "away", "false", 0, null, { room: 1 }]) {
    const grant = await grantOf(signJwt(key, "ann", { presence }));
    expect(grant).toEqual({ user: "ann", access: "write", until: expect.any(Number) });
  }
});
