import { hash } from "node:crypto";
import fs from "node:fs";
import http from "node:http";
import path from "node:path";
import { inspect } from "node:util";
import { expect, onTestFinished, test, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { CredentialSource } from "../../../src/archive/object-store/credentials.ts";
import { readS3Address, urlOf } from "../../../src/archive/object-store/s3-address.ts";
import { readProfile } from "../../../src/archive/object-store/shared-config.ts";
import { makeTemporaryFolder } from "../../store/temporary-folder.ts";

import { startTokenService } from "./token-service.ts";

const KEYS = { accessKeyId: "KEY", secretAccessKey: "a/b+c=", sessionToken: "token", expiresMs: Infinity };

/** An environment whose files say this, and in which no machine is asked for its role. */
function environmentOf({ config = "", credentials = "", ...more }) {
  const folder = makeTemporaryFolder();
  fs.writeFileSync(path.join(folder, "config"), config);
  fs.writeFileSync(path.join(folder, "credentials"), credentials);
  const environment = {
    AWS_EC2_METADATA_DISABLED: "true",
    // Nothing listens there: a request that a test does not expect stays on this machine.
    AWS_ENDPOINT_URL: "http://127.0.0.1:1",
    HOME: folder,
    AWS_CONFIG_FILE: path.join(folder, "config"),
    AWS_SHARED_CREDENTIALS_FILE: path.join(folder, "credentials"),
    ...more,
  };
  // The AWS SDK reads the process's own variables.
  for (const name of Object.keys(process.env)) if (name.startsWith("AWS_")) vi.stubEnv(name, undefined);
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
  return environment;
}

test("a profile is read as people save it", async () => {
  const plain = `[default]
region = eu-west-1
[profile mine]
region = eu-north-1
aws_access_key_id = KEY
aws_secret_access_key = a/b+c=
aws_session_token = token
s3 =
  addressing_style = virtual
services = local
[services local]
s3 =
  endpoint_url = http://127.0.0.1:9000
`;
  const forms = {
    plain,
    "Windows lines and a mark": `\uFEFF${plain.replaceAll("\n", "\r\n")}`,
    "UTF-16": Buffer.from(`\uFEFF${plain}`, "utf16le"),
    quotes: plain.replaceAll(/ = (\S+)/g, ' = "$1"').replace("profile mine", 'profile "mine"'),
    "no spaces": plain.replaceAll(" = ", "="),
    "indented as a whole, with tabs": plain.replaceAll(/^(?=\S)/gm, "\t"),
    comments: `# mine\n${plain.replace("eu-north-1", "eu-north-1 # the cold one")}; end`,
    "a title without its first word": plain.replace("[profile mine]", "[ mine ]"),
    "capital names": plain.replace("region", "Region").replace("aws_access_key_id", "AWS_ACCESS_KEY_ID"),
  };
  for (const [form, config] of Object.entries(forms)) {
    const environment = environmentOf({ config, AWS_PROFILE: "mine" });
    const { settings } = await readProfile(environment);
    expect(readS3Address("s3://bucket", {}, settings), form).toMatchObject({
      region: "eu-north-1",
      isPathStyle: false,
      endpoint: new URL("http://127.0.0.1:9000"),
    });
    expect(await new CredentialSource(environment).get(), form).toEqual(KEYS);
  }
});

test("credentials come from the first source that has some", async () => {
  const keys = (id) => `aws_access_key_id=${id}\naws_secret_access_key=secret\n`;
  const files = {
    config: `[default]\n${keys("CONFIG")}`,
    credentials: `[default]\n${keys("FILE")}[other]\n${keys("OTHER")}`,
  };
  const idOf = async (given) => (await new CredentialSource(environmentOf(given)).get()).accessKeyId;
  expect(await idOf({ ...files, AWS_ACCESS_KEY_ID: '"VARIABLE"', AWS_SECRET_ACCESS_KEY: "secret\r" })).toBe("VARIABLE");
  expect(await idOf(files)).toBe("FILE");
  expect(await idOf({ ...files, AWS_PROFILE: "other", AWS_ACCESS_KEY_ID: "BOTH", AWS_SECRET_ACCESS_KEY: "x" })).toBe(
    "BOTH",
  );
  expect(await idOf({ ...files, AWS_PROFILE: "other" })).toBe("OTHER");
  expect(await idOf({ config: files.config })).toBe("CONFIG");
  const printed = JSON.stringify({ Version: 1, AccessKeyId: "COMMAND", SecretAccessKey: "secret" });
  const command = `"${process.execPath}" -p "process.argv[1]" "${printed.replaceAll('"', '\\"')}"`;
  expect(await idOf({ config: `[default]\ncredential_process = ${command}` })).toBe("COMMAND");
});

test("[ARC92] the role of a container is asked for, and again before it is over", LONG, async () => {
  const asked = [];
  let lastsMs = 60_000;
  const server = http.createServer(({ url, headers }, response) => {
    asked.push([url, headers.authorization]);
    const Expiration = new Date(Date.now() + lastsMs).toISOString();
    response.end(JSON.stringify({ AccessKeyId: "ROLE", SecretAccessKey: "secret", Token: "token", Expiration }));
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const file = path.join(makeTemporaryFolder(), "token");
  fs.writeFileSync(file, "who I am\n");
  const source = new CredentialSource(
    environmentOf({
      AWS_CONTAINER_CREDENTIALS_FULL_URI: `http://127.0.0.1:${server.address().port}/role`,
      AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: file,
    }),
  );
  expect(await source.get()).toMatchObject({ accessKeyId: "ROLE", sessionToken: "token" });
  lastsMs = 3_600_000;
  await source.get();
  await source.get();
  expect(asked).toEqual([
    ["/role", "who I am"],
    ["/role", "who I am"],
  ]);
  expect(await source.renew(await source.get())).toBe(false);
  expect(asked).toHaveLength(3);
});

test("[ARC92] roles, web identity and SSO get temporary credentials from their service", async () => {
  const sts = await startTokenService();
  const role = "arn:aws:iam::000000000000:role/archive";
  const tokenFile = path.join(makeTemporaryFolder(), "token");
  fs.writeFileSync(tokenFile, "token-of-the-pod");
  const cases = {
    "Credential=USER/": {
      config: `\uFEFF[default]\r\nrole_arn = ${role}\r\nsource_profile = default\r\n`,
      credentials: "[default]\naws_access_key_id = USER\naws_secret_access_key = secret\n",
    },
    "WebIdentityToken=token-of-the-pod": { AWS_WEB_IDENTITY_TOKEN_FILE: tokenFile, AWS_ROLE_ARN: role },
    "token-of-the-login": {
      config: "[default]\nsso_start_url = start\nsso_region = eu-west-1\nsso_account_id = 0\nsso_role_name = archive\n",
    },
  };
  for (const [proof, given] of Object.entries(cases)) {
    const environment = environmentOf({ ...given, AWS_ENDPOINT_URL: sts.endpoint });
    const cache = path.join(environment.HOME, ".aws/sso/cache");
    fs.mkdirSync(cache, { recursive: true });
    const login = JSON.stringify({ accessToken: "token-of-the-login", expiresAt: "2100-01-01T00:00:00Z" });
    fs.writeFileSync(path.join(cache, `${hash("sha1", "start")}.json`), login);
    const found = await new CredentialSource(environment).get();
    expect(found, proof).toMatchObject({ accessKeyId: "TEMPORARY", expiresMs: sts.expiresMs });
    expect(sts.requests.splice(0)).toEqual([expect.stringContaining(proof)]);
  }
  await expect(new CredentialSource(environmentOf(cases["Credential=USER/"])).get()).rejects.toMatchObject({
    code: "YARROW_ARCHIVE_UNREACHABLE",
  });
});

test("missing credentials are reported without revealing a secret", async () => {
  const secret = "not-for-anybody";
  const role = "[default]\nrole_arn = arn:aws:iam::000000000000:role/archive\n";
  const failing = `credential_process = "${process.execPath}" -e "process.exit(3)" ${secret}`;
  const cases = {
    "no credentials are configured": {},
    "only one of the access key id and": { AWS_SECRET_ACCESS_KEY: secret },
    "contain invalid characters": { AWS_ACCESS_KEY_ID: "KEY", AWS_SECRET_ACCESS_KEY: `${secret}\n${secret}` },
    "the profile mine has no credentials": { AWS_PROFILE: "mine", config: "[profile mine]\nregion=x" },
    "the profile none is neither in": { AWS_PROFILE: "none" },
    "has role_arn, but none of": { config: `${role}aws_access_key_id = KEY\naws_secret_access_key = ${secret}` },
    "the profile default failed": { config: `${role}source_profile = other\n[profile other]\n${failing}` },
    "is set without AWS_ROLE_ARN": { AWS_WEB_IDENTITY_TOKEN_FILE: "/nowhere" },
    ENOENT: { AWS_WEB_IDENTITY_TOKEN_FILE: "/nowhere", AWS_ROLE_ARN: "arn" },
    "failed with exit code 3": { config: `[default]\n${failing}` },
    "did not print JSON": { config: `[default]\ncredential_process = echo ${secret}` },
    "the container role failed": { AWS_CONTAINER_CREDENTIALS_FULL_URI: secret },
  };
  for (const [message, given] of Object.entries(cases)) {
    const error = await new CredentialSource(environmentOf(given)).get().catch((thrown) => thrown);
    expect(error.code).toMatch(/^YARROW_(?:ARCHIVE_REFUSED|CONFIG_INVALID)$/);
    expect(error.message).toContain(message);
    expect(error.hint).toContain("AWS_");
    expect(inspect(error, { depth: 20, showHidden: true })).not.toContain(secret);
  }
});

test("a bucket is addressed as its store wants it", () => {
  const addressOf = (url, environment = {}, settings = {}) => {
    const address = readS3Address(url, environment, new Map(Object.entries(settings)));
    return urlOf(address, address.region, `${address.prefix}key`).href;
  };
  const local = { AWS_ENDPOINT_URL: "http://127.0.0.1:9000" };
  expect(addressOf("s3://bucket/a/b/", { AWS_REGION: "eu-west-1" })).toBe(
    "https://bucket.s3.eu-west-1.amazonaws.com/a/b/key",
  );
  expect(addressOf("s3://bucket.with.dots")).toBe("https://s3.us-east-1.amazonaws.com/bucket.with.dots/key");
  expect(addressOf("s3://bucket/a", local)).toBe("http://127.0.0.1:9000/bucket/a/key");
  expect(
    addressOf("s3://bucket?addressing_style=virtual", { AWS_ENDPOINT_URL_S3: "https://store.example", ...local }),
  ).toBe("https://bucket.store.example/key");
  expect(addressOf("s3://bucket?endpoint=http://127.0.0.1:1/below/", local)).toBe(
    "http://127.0.0.1:1/below/bucket/key",
  );
  expect(addressOf("s3://bucket", {}, { endpoint_url: "http://127.0.0.1:2" })).toBe("http://127.0.0.1:2/bucket/key");
});

test("an address that cannot be read is refused, and not repeated where it may hold a secret", () => {
  const secret = "not-for-anybody";
  const wrong = [
    ["s3://"],
    ["s3:///prefix"],
    ["s3://bucket/a b"],
    ["s3://bucket?regoin=x"],
    ["s3://bucket?region=a.b"],
    ["s3://bucket?addressing_style=x"],
    [`s3://key:${secret}@bucket`],
    ["s3://bucket", { AWS_ENDPOINT_URL: "127.0.0.1:9000" }],
    ["s3://bucket", { AWS_ENDPOINT_URL: `http://key:${secret}@127.0.0.1` }],
  ];
  for (const [url, environment = {}] of wrong) {
    let error;
    try {
      readS3Address(url, environment, new Map());
    } catch (thrown) {
      error = thrown;
    }
    expect(error, url).toMatchObject({ code: "YARROW_CONFIG_INVALID" });
    expect(inspect(error)).not.toContain(secret);
  }
});
