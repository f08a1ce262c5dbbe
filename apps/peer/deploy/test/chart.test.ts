/** The chart's templates and value checks, through `helm template`. */
import { cpSync, lstatSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createApplicationKey, publicKeyOf } from "@yarrow/core/command";
import { describe, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { spaceNameProblem } from "@yarrow/core/src/scopes/space-name.ts";
import { ROUTES } from "@yarrow/core/src/http/route-list.ts";
import { PROTECTION_NAMES } from "@yarrow/protocol";
import { CONFIG_KEYS, variableOf } from "../../src/config/config-schema.ts";
import { CHART } from "./cluster.ts";
import { render } from "./render.ts";

const OWNER = "ed25519:h1iQvN4p2nO9l2sTzjH1bE0H8sZ1wq9QxWcYv7bQyJk";
const TWO_GROUPS = { groups: { b: {} }, spaces: { "shop-7": { group: "b" }, "shop-70": {} } };

const manySpaces = (count: number, space = {}, prefix = "shop") =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`${prefix}-${index}`, space]));

const PAGES = ["guides/kubernetes.md", "guides/move-a-space.md", "reference/deployment.md"];

test.each(PAGES)("accepts the values that %s shows", async (page) => {
  const text = readFileSync(join(CHART, "../../../../docs", page), "utf8")
    .replaceAll("es256:…", createApplicationKey().publicKey)
    .replaceAll("ed25519:…", OWNER);
  const blocks = [...text.matchAll(/^```yaml values\.yaml\n([^]*?)^```$/gm)].map(([, body]) => parse(body));
  expect(blocks).not.toEqual([]);
  // Later steps of a procedure show only what changes.
  const { groups = {} } = blocks.find((values) => "groups" in values) ?? {};
  for (const values of blocks) {
    const { all } = await render("spaces" in values ? { groups, ...values } : values);
    expect(all("StatefulSet")).not.toEqual([]);
  }
});

describe("wrong values", () => {
  test.each([
    [{ replicaCount: 3 }, /replicaCount.* not allowed/],
    [{ replicas: 0 }, /replicas.*minimum/],
    [{ replicas: "three" }, /replicas.*integer/],
    [{ image: { repository: "yarrow:0.2.0" } }, /repository.*yarrow:0.2.0/],
    [{ persistence: { size: "10GB" } }, /size.*10GB/],
    [{ resources: { limits: { memory: "2048m" } } }, /memory.*2048m/],
    [{ owner: "ann" }, /owner.*ann/],
    [{ auth: { keys: ["secret"] } }, /keys.*es256/],
    [{ auth: { issuers: [{ isuer: "https://id.example" }] } }, /isuer/],
    [{ auth: { keys: [createApplicationKey().publicKey], existingSecret: "mine" } }, /Set only one kind/],
    [{ validate: "rules.mjs" }, /--set-file validate=/],
    [{ validate: "export default {}", settings: { validate: "/rules.mjs" } }, /Set only one/],
    [{ settings: { histroy: "7d" } }, /histroy.* not allowed/],
    [{ settings: { history: 7 } }, /history/],
    [{ settings: { insecure: true } }, /insecure.* not allowed/],
    [{ settings: { copies: 3 } }, /has only 2 other peers/],
    [{ settings: { webhook: "https://app.example" } }, /YARROW_WEBHOOK_SECRET/],
    [{ settings: { "load-url": "https://app.example" } }, /load-url needs the variable YARROW_WEBHOOK_SECRET/],
    [{ settings: { "authorize-url": "https://app.example" }, auth: { existingSecret: "auth" } }, /replaces the values/],
    [{ settings: { "webhook-prefix": "notes/" } }, /webhook-prefix needs settings.webhook/],
    [{ settings: { "backup-every": "1h" } }, /backup-every needs settings.backup-dir/],
    [{ settings: { "backup-dir": "/database" } }, /backup-dir: \/database is not on a writable volume/],
    [{ archive: { url: "file:///archive" } }, /archive.url: \/archive is not on a writable volume/],
    [{ settings: { history: "1.2.3s" } }, /history.*1.2.3s/],
    [{ settings: { "copies-timeout": 0 } }, /copies-timeout is 0, but must be between 1ms/],
    [{ settings: { "auth-grace": "1mo" } }, /Write it in days/],
    [{ settings: { "auth-grace": "10001d" } }, /between 0 and 10000d/],
    [{ archive: { url: "s3://bucket" }, settings: { "archive-keep": "6m" } }, /archive-keep is 6m.*between 1d/],
    [{ archive: { url: "s3://bucket" }, settings: { history: "59s" } }, /between 1m and 100y with an archive/],
    [{ archive: { url: "bucket/notes" } }, /url.*s3:/],
    [{ archive: { existingSecret: "s3" } }, /need archive.url/],
    [{ ingress: { enabled: true } }, /needs ingress.host/],
    [{ ingress: { host: "https://notes.example" } }, /host.*https:/],
    [{ httpRoute: { enabled: true } }, /needs httpRoute.parentRefs/],
    [{ sites: { enabled: true } }, /needs owner/],
    [{ podLabels: { "app.kubernetes.io/name": "other" } }, /podLabels must not set/],
    [{ fullnameOverride: "7up" }, /"7up" is not a valid Service name/],
    [{ fullnameOverride: "y".repeat(53) }, /longer than 52/],
    [{ groups: { b: {} } }, /Several groups need spaces/],
    [{ ...TWO_GROUPS, groups: { b: {}, peers: {} } }, /groups.peers: a group name/],
    [{ spaces: { Shop_7: {} } }, /spaces.Shop_7: a space name/],
    [{ spaces: { ["s".repeat(51)]: {} } }, /at most 50 characters/],
    [{ spaces: { "shop-7": { group: "b" } } }, /no group "b". The groups are: main/],
    [{ spaces: { "shop-7": { alsoIn: ["main"] } } }, /repeats the space's own group/],
    [{ spaces: manySpaces(257) }, /257 spaces; the limit is 256/],
    [{ spaces: { "shop-7": {} }, settings: { peer: ["ws://site:4321"] } }, /Use spaces.NAME.peer/],
  ])("case %# is refused with the reason", async (values, message) => {
    await expect(render(values)).rejects.toThrow(message);
  });
});

describe("the chart agrees with the peer", () => {
  const firstSegments = (routes: string[]) => [...new Set(routes.map((route) => route.split("/")[1]!))];

  test("the schema lists only settings that exist, and the pods get only those", async () => {
    const schema = JSON.parse(readFileSync(join(CHART, "values.schema.json"), "utf8"));
    expect(CONFIG_KEYS).toEqual(expect.arrayContaining(Object.keys(schema.properties.settings.properties)));
    const { env } = await render({ ...TWO_GROUPS, keepUnlisted: true, owner: OWNER, archive: { url: "s3://bucket" } });
    const variables = CONFIG_KEYS.map((key) => `YARROW_${key.toUpperCase().replaceAll("-", "_")}`);
    expect(["POD_NAME", "YARROW_CONFIG", ...variables]).toEqual(expect.arrayContaining(Object.keys(env())));
  });

  test("settings.authorize-url takes the place of the generated signing key", async () => {
    const settings = { "authorize-url": "http://app/authorize", "load-url": "http://app/load" };
    const extraEnv = [{ name: "YARROW_WEBHOOK_SECRET", valueFrom: { secretKeyRef: { name: "app", key: "secret" } } }];
    const { env, one } = await render({ settings, extraEnv });
    expect(env()).toMatchObject({ YARROW_AUTHORIZE_URL: "http://app/authorize", YARROW_LOAD_URL: "http://app/load" });
    expect([env().YARROW_AUTH, one("Secret", "yarrow-app-key")]).toEqual([undefined, undefined]);
    expect(one("Secret", "yarrow-auth")).toBeDefined();
  });

  test("every space name that the peer reserves is refused", async () => {
    const reserved = [...firstSegments(Object.keys(ROUTES)), "healthz", "readyz", "writers"].filter(spaceNameProblem);
    const spaces = Object.fromEntries(reserved.map((name) => [name, {}]));
    const { message } = await render({ spaces }).catch((error) => error);
    for (const name of reserved) expect(message).toContain(`spaces.${name}: `);
  });

  test("a space can have the name of any route that the peer does not reserve", async () => {
    const names = firstSegments(Object.keys(ROUTES)).filter((name) => !spaceNameProblem(name));
    expect(names).toEqual(expect.arrayContaining(["flush", "reset"]));
    const { one } = await render({ spaces: Object.fromEntries(names.map((name) => [name, {}])) });
    for (const name of names) expect(one("Service", `yarrow-space-${name}`), name).toBeDefined();
  });

  test("every HTTP route that names a document is routed to its space's group", async () => {
    const named = firstSegments(Object.keys(ROUTES).filter((route) => route.endsWith("{name}")));
    // /backup/{name} names a backup.
    const paths = ["/shop-7", ...named.filter((name) => name !== "backup").map((name) => `/${name}/shop-7`)].toSorted();
    const httpRoute = { enabled: true, parentRefs: [{ name: "gateway" }] };
    const { one } = await render({ ...TWO_GROUPS, ingress: { enabled: true, host: "notes.example" }, httpRoute });
    const toB = one("Ingress").spec.rules[0].http.paths.filter(({ backend }) => backend.service.name === "yarrow-b");
    expect(toB.map(({ path }) => path).toSorted()).toEqual(["/shop-7", ...paths.map((path) => `${path}/`)].toSorted());
    const { rules } = one("HTTPRoute", "yarrow-space-shop-7").spec;
    for (const { backendRefs, matches } of rules) {
      expect(backendRefs).toEqual([{ name: "yarrow-b", port: 4321 }]);
      // The limit of Gateway API 1.0 and 1.1.
      expect(matches.length).toBeLessThanOrEqual(8);
    }
    expect(rules.flatMap(({ matches }) => matches.map(({ path }) => path.value)).toSorted()).toEqual(["/", ...paths]);
  });

  test("the pods get the public key of the generated signing key, and never the private one", async () => {
    // The encoding depends on the parity of the key's y coordinate, so both kinds of key must occur.
    const kinds = new Set();
    for (let tries = 0; kinds.size < 2 && tries < 40; tries++) {
      const { one, pod } = await render({});
      const publicKey = publicKeyOf(atob(one("Secret", "yarrow-app-key").data["app.key"]))!;
      expect(parse(atob(one("Secret", "yarrow-app-key").data["auth.yaml"]))).toEqual({
        issuers: [{ keys: [publicKey] }],
      });
      const { secret } = pod().volumes.find(({ name }) => name === "auth");
      expect(secret).toMatchObject({ secretName: "yarrow-app-key", items: [{ key: "auth.yaml" }] });
      kinds.add(Buffer.from(publicKey.slice("es256:".length), "base64url")[0]);
    }
    expect(kinds).toEqual(new Set([2, 3]));
  });
});

describe("values", () => {
  test("with existing Secrets, the chart generates nothing and renders the same every time", async () => {
    const values = { peerKey: { existingSecret: "key" }, auth: { existingSecret: "auth" } };
    const { all, pod } = await render(values);
    expect(all("Secret")).toEqual([]);
    expect(pod().volumes.flatMap(({ secret }) => secret?.secretName ?? [])).toEqual(["key", "auth"]);
    expect(pod()).toEqual((await render(values)).pod());
  });

  test("settings and the archive reach the pods", async () => {
    const settings = { "user-documents": 1_000_000, hocuspocus: false, "allow-origin": ["https://a", "https://b"] };
    const { env, pod } = await render({ settings, archive: { url: "s3://bucket/notes", existingSecret: "s3" } });
    expect(env()).toMatchObject({
      YARROW_USER_DOCUMENTS: "1000000",
      YARROW_HOCUSPOCUS: "false",
      YARROW_ALLOW_ORIGIN: "https://a,https://b",
      YARROW_ARCHIVE: "s3://bucket/notes",
      YARROW_RESTORE_IF_EMPTY: "true",
    });
    expect(pod().containers[0].envFrom).toEqual([{ secretRef: { name: "s3" } }]);
  });

  test("[STO1304] every protection is stated, so that a removed value does not stay in the data folders", async () => {
    const { env } = await render({ settings: { "backup-dir": "/data/backups", copies: 1 } });
    const unstated = PROTECTION_NAMES.filter((key) => env()[variableOf(key)] === undefined);
    // The list of origins is remembered only by a peer without a login.
    expect(unstated).toEqual(["allow-origin"]);
    expect(env()).toMatchObject({ YARROW_COPIES: "1", YARROW_VALIDATE: "none", YARROW_ARCHIVE: "none" });
    const { pod } = await render({ extraEnv: [{ name: "YARROW_ROLE", value: "follower" }] });
    expect(pod().containers[0].env.filter(({ name }) => name === "YARROW_ROLE")).toHaveLength(1);
  });

  test("[RULE15] the rules reach the pods of every group unchanged, and new ones replace the pods", async () => {
    const validate = '\uFEFF  export default {\r\n\t"": () => `{{ .Values }} é`,\r\n};';
    const { one, env, pod } = await render({ ...TWO_GROUPS, validate });
    for (const group of ["yarrow", "yarrow-b"]) {
      const { name, mountPath } = pod(group).containers[0].volumeMounts.find(({ name }) => name === "validate");
      const { configMap } = pod(group).volumes.find((volume) => volume.name === name);
      const [[file, content]] = Object.entries(one("ConfigMap", configMap.name).binaryData);
      expect(env(group).YARROW_VALIDATE).toBe(`${mountPath}/${file}`);
      expect(Buffer.from(content, "base64").toString()).toBe(validate);
    }
    const changed = await render({ ...TWO_GROUPS, validate: `${validate};` });
    expect(changed.one("StatefulSet").spec.template).not.toEqual(one("StatefulSet").spec.template);
  });

  test("durations at their limits and folders on volumes are accepted", async () => {
    const { env } = await render({
      settings: { "archive-keep": "23.5h30m", history: "100y", "auth-grace": 0, "backup-dir": "/data/backups" },
      archive: { url: "file:///mnt/archive" },
      extraVolumes: [{ name: "archive", persistentVolumeClaim: { claimName: "archive" } }],
      extraVolumeMounts: [{ name: "archive", mountPath: "/mnt/archive/" }],
    });
    expect(env()).toMatchObject({ YARROW_ARCHIVE_KEEP: "23.5h30m", YARROW_BACKUP_DIR: "/data/backups" });
  });

  test("a group overrides only the values that it names", async () => {
    const { one, pod } = await render({
      ...TWO_GROUPS,
      groups: { b: { replicas: 5, resources: { limits: { memory: "8Gi" } } } },
    });
    expect([one("StatefulSet").spec.replicas, one("StatefulSet", "yarrow-b").spec.replicas]).toEqual([3, 5]);
    expect(pod().containers[0].resources.limits).toEqual({ memory: "2Gi" });
    expect(pod("yarrow-b").containers[0].resources).toMatchObject({
      limits: { memory: "8Gi" },
      requests: { cpu: "250m" },
    });
  });

  test("a space's DNS names follow its group, and both groups host it during a move", async () => {
    const shared = { groups: { b: {} }, owner: OWNER, sites: { enabled: true, domain: "peers.example" } };
    for (const [group, other, service] of [
      ["main", "b", "yarrow"],
      ["b", "main", "yarrow-b"],
    ]) {
      const { all, one, spaces } = await render({ ...shared, spaces: { "shop-7": { group, alsoIn: [other] } } });
      expect(spaces()).toEqual(spaces("yarrow-b"));
      expect(spaces()["shop-7"].peer).toHaveLength(6);
      expect(one("Service", "yarrow-space-shop-7").spec.externalName).toBe(`${service}.default.svc.cluster.local`);
      const named = all("Service").filter(({ metadata }) => metadata.annotations !== undefined);
      expect(named.map(({ metadata }) => [metadata.name, metadata.annotations])).toEqual([
        [`${service}-sites`, { "external-dns.alpha.kubernetes.io/hostname": "shop-7.peers.example" }],
      ]);
    }
  });

  test("every alert rule and the dashboard are shipped, also from a copy without symbolic links", async () => {
    const copy = mkdtempSync(join(tmpdir(), "yarrow-chart-"));
    onTestFinished(() => rmSync(copy, { recursive: true }));
    // Flux leaves symbolic links out of a Git source.
    cpSync(CHART, copy, { recursive: true, filter: (path) => !lstatSync(path).isSymbolicLink() });
    const { one } = await render({ monitoring: { podMonitor: true, rules: true, dashboard: true } }, "yarrow", copy);
    const file = (name: string) => readFileSync(join(CHART, "../monitoring", name), "utf8");
    const rules = parse(file("alerts.yaml")).groups[0].rules.map((rule) => ({ ...rule, expr: expect.any(String) }));
    expect(one("PrometheusRule").spec).toEqual({ groups: [{ name: "yarrow", rules }] });
    expect(one("ConfigMap", "yarrow-grafana-dashboard").data["yarrow.json"]).toBe(file("dashboard.json"));
  });

  test("discovery is on only if peers outside the release can link", async () => {
    const peer = ["ws://site:4321"];
    const discovery = async (values) => (await render(values)).env().YARROW_DISCOVERY;
    for (const values of [{}, TWO_GROUPS]) expect(await discovery(values)).toBe("false");
    for (const values of [{ owner: OWNER }, { settings: { peer } }, { spaces: { a: { peer }, b: {} } }])
      expect(await discovery(values)).toBeUndefined();
    expect(await discovery({ settings: { discovery: true } })).toBe("true");
  });

  test("the user and group ids can be left to OpenShift", async () => {
    const { pod } = await render({ podSecurityContext: { runAsUser: null, runAsGroup: null, fsGroup: null } });
    expect(JSON.stringify(pod())).not.toMatch(/"(runAsUser|runAsGroup|fsGroup)"/);
    expect(pod().securityContext.runAsNonRoot).toBe(true);
  });

  test("space names that YAML would read as numbers or booleans stay text", async () => {
    const { spaces } = await render({ spaces: { "007": {}, no: {}, "1e3": {} } });
    expect(Object.keys(spaces()).toSorted()).toEqual(["007", "1e3", "no"]);
  });
});
