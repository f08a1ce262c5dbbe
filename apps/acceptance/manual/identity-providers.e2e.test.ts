/** The issuer files of the manual, run by real peers against mock providers, and the ways in which keys are withdrawn. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { makeSigner, startProvider } from "@yarrow/core/test/auth/mock-provider.ts";
import { makeAuthority } from "@yarrow/core/test/certificates.ts";
import { sweep } from "@yarrow/testing/rounds";
import { eventually, run, Workbench } from "@yarrow/peer/test/helpers/command.ts";
import { say } from "@yarrow/peer/test/helpers/say.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

const PAGE = readFileSync(new URL("../../../docs/guides/identity-providers.md", import.meta.url), "utf8");
const FILES = new Map([...PAGE.matchAll(/^### (.+)\n\n```yaml\n([^`]+)```/gm)].map(([, name, file]) => [name, file]));
const ID = "3f2b8c1e-5a47-4d09-9b6e-0c1d2e3f4a5b";
const GROUP = "9a8b7c6d-1111-4222-8333-444455556666";

/** `claims`: an ordinary user's token. `shared`: their team's prefix. `foreign`: changes that must invalidate it. */
const PROVIDERS = {
  Keycloak: {
    keysPath: "/realms/notes/protocol/openid-connect/certs",
    claims: {
      sub: ID,
      aud: "account",
      typ: "Bearer",
      azp: "notes-web",
      realm_access: { roles: ["offline_access"] },
      groups: ["/sales/emea"],
    },
    shared: "groups/sales/emea",
    admin: { realm_access: { roles: ["offline_access", "notes-admin"] } },
    foreign: [{ azp: "wiki" }, { typ: "ID", aud: "notes-web" }],
  },
  Auth0: {
    keysPath: "/.well-known/jwks.json",
    claims: {
      sub: "auth0|64f1c2",
      aud: ["https://notes.example.com", "https://example.eu.auth0.com/userinfo"],
      azp: "spa",
      org_id: "org_W30t",
      permissions: [],
    },
    shared: "orgs/org_W30t",
    admin: { permissions: ["manage:notes"] },
    foreign: [{ aud: "spa" }],
  },
  "Microsoft Entra ID": {
    keysPath: "/11111111-2222-4333-8444-555555555555/discovery/v2.0/keys",
    claims: {
      sub: "pairwise-AAAA",
      oid: ID,
      aud: "66666666-7777-4888-9999-000000000000",
      azp: GROUP,
      scp: "Other.Read Notes.Access",
      groups: [GROUP],
      ver: "2.0",
    },
    shared: `groups/${GROUP}`,
    admin: { roles: ["Notes.Admin"] },
    foreign: [{ aud: "00000003-0000-0000-c000-000000000000" }, { scp: undefined }],
  },
  "Amazon Cognito": {
    keysPath: "/eu-west-1_EXAMPLE/.well-known/jwks.json",
    claims: { sub: ID, client_id: "1example23456789", token_use: "access", "cognito:groups": ["sales"] },
    shared: "groups/sales",
    admin: { "cognito:groups": ["admins"] },
    foreign: [{ client_id: "other" }, { token_use: "id" }],
  },
  Clerk: {
    keysPath: "/.well-known/jwks.json",
    claims: {
      sub: "user_2a",
      azp: "https://notes.example.com",
      sid: "sess_1",
      v: 2,
      o: { id: "org_1", rol: "member" },
    },
    shared: "orgs/org_1",
    admin: { o: { id: "org_1", rol: "admin" } },
    foreign: [{ azp: "https://other.example.com" }, { azp: undefined }],
  },
  Supabase: {
    alg: "ES256",
    keysPath: "/auth/v1/.well-known/jwks.json",
    claims: {
      sub: ID,
      aud: "authenticated",
      is_anonymous: false,
      app_metadata: { provider: "email", org: "acme" },
      user_metadata: { role: "admin" },
    },
    shared: "orgs/acme",
    admin: { app_metadata: { role: "admin" } },
    foreign: [{ is_anonymous: true }, { aud: "anon" }],
  },
  Firebase: {
    keysPath: "/service_accounts/v1/jwk/securetoken",
    claims: { sub: "kX3b9QfT2a", aud: "my-project", org: "acme", firebase: { sign_in_provider: "password" } },
    shared: "orgs/acme",
    admin: { admin: true },
    foreign: [{ aud: "other-project" }],
  },
};

async function serve(name, ...flags) {
  const data = join(bench.folder, name);
  const peer = await bench.start(["serve", "--data", data, "--listen", "127.0.0.1:0", ...flags]);
  const [ready] = await peer.lines(1);
  const url = JSON.parse(ready).url.replace("ws:", "http:");
  const may = async (method, document, token) => {
    const headers = { "content-type": "text/plain", authorization: `Bearer ${token}` };
    const body = method === "PUT" ? { body: "text" } : {};
    const { ok, status } = await fetch(`${url}/documents/${encodeURIComponent(document)}`, {
      method,
      headers,
      ...body,
    });
    if (!ok) expect([401, 403]).toContain(status);
    return ok;
  };
  const problems = async () => JSON.parse((await say(["status", "--data", data, "--json"])).stdout).problems;
  return { peer, data, may, problems };
}

function write(name, text) {
  writeFileSync(join(bench.folder, name), text);
  return join(bench.folder, name);
}

async function makeKey(name) {
  const file = join(bench.folder, `${name}.key`);
  const key = (await say(["auth", "new", "--out", file])).stdout.trim();
  return { key, token: (await say(["token", "*", "--write", "--key", file])).stdout.trim() };
}

test("every provider in the manual is tested", () => {
  expect([...FILES.keys()]).toEqual(Object.keys(PROVIDERS));
});

test.each(sweep(Object.keys(PROVIDERS)))(
  "[AUT78] the manual's file for %s works over HTTPS with a private CA",
  async (name) => {
    const { alg = "RS256", keysPath, claims, shared, admin, foreign } = PROVIDERS[name];
    const [, origin, issuerPath] = /issuer: (https:\/\/[^/\s]+)(\S*)/.exec(FILES.get(name));
    const authority = makeAuthority();
    const signer = await makeSigner("one", alg);
    const provider = await startProvider([signer], { issuerPath, keysPath, tls: authority.sign("provider") });
    const file = write(`${name}.yaml`, FILES.get(name).replaceAll(origin, provider.origin));
    const { peer, may, problems } = await serve(name, "--auth", file, "--tls-ca", authority.ca);
    const sign = (changes = {}) => signer.sign({ iss: provider.issuer, ...claims, ...changes });
    const [token, own] = [await sign(), `users/${claims.oid ?? claims.sub}/diary`];
    expect(await may("PUT", own, token)).toBe(true);
    expect(await may("PUT", `${shared}/plan`, token)).toBe(true);
    expect(await may("PUT", "users/bob/diary", token)).toBe(false);
    expect(await may("PUT", `${shared}2/plan`, token)).toBe(false);
    expect(await may("DELETE", `${shared}/plan`, token)).toBe(false);
    expect(await may("DELETE", `${shared}/plan`, await sign(admin))).toBe(true);
    for (const changes of foreign)
      expect([changes, await may("PUT", own, await sign(changes))]).toEqual([changes, false]);
    expect(await problems()).toEqual([]);
    expect(await peer.end()).toBe(0);
  },
);

test("[AUT77] the issuer file is reloaded: a removed key stops working, and a broken file is reported", async () => {
  const [old, fresh] = [await makeKey("old"), await makeKey("fresh")];
  const listing = (...keys) => write("reloaded.yaml", `issuers: [{ keys: ${JSON.stringify(keys)} }]`);
  const { peer, may, problems } = await serve("reloaded", "--auth", listing(old.key));
  expect(await may("PUT", "a", old.token)).toBe(true);
  listing("es256:broken");
  const [problem] = await eventually(problems, (found) => found.length > 0);
  expect(problem).toMatchObject({ part: "auth", detail: expect.stringContaining("key 1 is not a public key") });
  expect(await may("PUT", "a", old.token)).toBe(true);
  listing(fresh.key);
  await eventually(problems, (found) => found.length === 0);
  expect([await may("PUT", "a", old.token), await may("PUT", "a", fresh.token)]).toEqual([false, true]);
  await peer.end();
});

test("an invitation's key that --auth replaced does not come back, even from a backup", async () => {
  const [old, fresh] = [await makeKey("invited"), await makeKey("replacement")];
  const host = await serve("host", "--auth", old.key);
  const owner = join(bench.folder, "owner.key");
  const invited = await run(["invite", "--data", host.data, "--owner-key", owner, "--json"]);
  const { invitation } = JSON.parse(invited.stdout);
  const first = await serve("guest", "--join", invitation);
  await say(["wait", "--data", first.data]);
  expect(await first.may("PUT", "a", old.token)).toBe(true);
  await first.peer.end();
  const second = await serve("guest", "--auth", fresh.key);
  const [backup, restored] = [join(bench.folder, "guest.backup"), join(bench.folder, "restored")];
  expect((await say(["backup", backup, "--data", second.data])).code).toBe(0);
  await Promise.all([second.peer.end(), host.peer.end()]);
  expect((await run(["restore", backup, "--data", restored])).code).toBe(0);
  for (const words of [[first.data], [first.data, "--join", invitation], [restored, "--insecure"]]) {
    const { stderr } = await run(["serve", "--listen", "127.0.0.1:0", "--data", ...words]);
    expect(stderr).toContain("was replaced by an earlier --auth");
  }
});

test("the first invitation makes a folder one that older releases refuse", async () => {
  const { peer, data } = await serve("members");
  const schema = async (name) =>
    JSON.parse((await say(["backup", join(bench.folder, name), "--data", data, "--json"])).stdout).schema;
  expect(await schema("before.backup")).toBe(3);
  await run(["invite", "--data", data, "--owner-key", join(bench.folder, "members.key")]);
  expect(await schema("after.backup")).toBe(1003);
  await peer.end();
});
