import fs from "node:fs";
import path from "node:path";
import { inspect } from "node:util";
import { describe, expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { openS3Store } from "../../../src/archive/object-store/s3-store.ts";
import { makeTemporaryFolder } from "../../store/temporary-folder.ts";
import { describeObjectStore } from "./store-contract.ts";
import { backwards, refuse, startS3Double } from "./s3-double.ts";

const SECRETS = { AWS_SECRET_ACCESS_KEY: "not-for-anybody", AWS_SESSION_TOKEN: "nor-this" };
const HURRY = { tries: 3, pauseMs: 1, answerMs: 30_000 };
const bytes = new TextEncoder().encode("some bytes");

const openAt = ({ endpoint }, { url = "s3://bucket/some/prefix", retryPolicy = HURRY, ...more } = {}) =>
  openS3Store(
    url,
    {
      AWS_EC2_METADATA_DISABLED: "true",
      AWS_CONFIG_FILE: "/nowhere",
      AWS_SHARED_CREDENTIALS_FILE: "/nowhere",
      AWS_ACCESS_KEY_ID: "key",
      AWS_ENDPOINT_URL: endpoint,
      ...SECRETS,
      ...more,
    },
    retryPolicy,
  );

/** The error of a call, which never holds a secret, however it is printed. */
async function errorOf(call) {
  const error = await call.then(
    () => undefined,
    (thrown) => thrown,
  );
  const printed = inspect(error, { depth: 20, showHidden: true });
  for (const secret of Object.values(SECRETS)) expect(printed).not.toContain(secret);
  return error;
}

describe("a bucket of a store that sorts by keys", () => {
  describeObjectStore(async () => openAt(await startS3Double()));
});

describe("a bucket of a store that sorts by folders, and sends no parts", () => {
  describeObjectStore(async () => openAt(await startS3Double({ order: "folders", ranges: false })));
});

describe("the order of listings", () => {
  const KEYS = ["a-b/x", "a-c", "a.d", "a/x", "b", "c", "d", "e"];
  const listAll = async (order, keys) => {
    const store = await openAt(await startS3Double({ order }));
    for (const key of keys) await store.put(key, bytes);
    const listed = await Array.fromAsync(store.list(""), ({ key }) => key);
    return { store, listed };
  };

  test.each(["keys", "folders"])("[ARC374] a store that sorts by %s is in order", async (order) => {
    const { store, listed } = await listAll(order, KEYS);
    expect(listed).toEqual(KEYS);
    expect(store.isUnordered()).toBe(false);
  });

  test.each([[KEYS], [["a/x", "b/x"]]])("[ARC374] another order is noticed, and hides none of %j", async (keys) => {
    const { store, listed } = await listAll(backwards, keys);
    expect(listed).toEqual(keys);
    expect(store.isUnordered()).toBe(true);
    expect(await Array.fromAsync(store.list("", keys[0]), ({ key }) => key)).toEqual(keys.slice(1));
  });

  test("[ARC374] sorted pages that come in the wrong order are noticed", async () => {
    const { store } = await listAll((key) => key.replace(/a$/, "z"), ["a", "b", "c", "d"]);
    expect(store.isUnordered()).toBe(true);
  });
});

describe("a bucket of a store that knows only the second kind of listing", () => {
  describeObjectStore(async () => openAt(await startS3Double({ listings: [2] }), { url: "s3://bucket" }));
});

test("[ARC90] transient failures are retried: an overloaded server, a truncated body, a closed connection, corrupt bytes", async () => {
  const double = await startS3Double();
  const storage = await openAt(double);
  await storage.put("a", bytes);
  const passing = {
    "500": (response) => refuse(response, 500, "InternalError"),
    "503": (response) => refuse(response, 503, "SlowDown", { "retry-after": "0" }),
    "half a body": (response) => {
      response.writeHead(200, { "content-length": bytes.length });
      response.write(bytes.subarray(0, 4), () => response.destroy());
    },
    "no answer": (response) => response.destroy(),
    "other bytes": (response) => response.writeHead(200, { "x-amz-meta-sha256": "0".repeat(64) }).end(bytes),
  };
  for (const fail of Object.values(passing)) {
    double.failures = [fail, fail];
    expect(await storage.get("a")).toEqual(bytes);
    expect(double.failures).toEqual([]);
  }
  double.isLasting = true;
  for (const [name, fail] of Object.entries(passing)) {
    double.failures = [fail];
    double.requests = [];
    const error = await errorOf(storage.get("a"));
    expect(error, name).toMatchObject({ code: "YARROW_ARCHIVE_UNREACHABLE" });
    expect(error.message).toMatch(/^s3:\/\/bucket\/some\/prefix: a could not be read: /);
    expect(double.requests).toHaveLength(HURRY.tries);
  }
});

test("a request fails for now if the store is silent or asks for a long delay", async () => {
  const double = await startS3Double();
  const storage = await openAt(double, { retryPolicy: { ...HURRY, answerMs: 100 } });
  double.isLasting = true;
  double.failures = [() => undefined];
  expect(await errorOf(storage.put("a", bytes))).toMatchObject({
    code: "YARROW_ARCHIVE_UNREACHABLE",
    message: expect.stringContaining("timed out"),
  });
  double.requests = [];
  double.failures = [(response) => refuse(response, 503, "SlowDown", { "retry-after": "3600" })];
  expect(await errorOf(storage.put("a", bytes))).toMatchObject({ code: "YARROW_ARCHIVE_UNREACHABLE" });
  expect(double.requests).toHaveLength(1);
});

test("[ARC90] a store that times out gets a longer timeout on the next attempt", LONG, async () => {
  const double = await startS3Double();
  const storage = await openAt(double, { retryPolicy: { ...HURRY, answerMs: 50 } });
  double.isLasting = true;
  double.failures = [(response) => void setTimeout(() => response.writeHead(200).end(), 500)];
  let refusals = 0;
  for (let isThere = false; !isThere && refusals < 20;) {
    isThere = await storage.put("a", bytes).then(
      () => true,
      () => false,
    );
    if (!isThere) refusals++;
  }
  expect(refusals).toBeGreaterThan(0);
  expect(refusals).toBeLessThan(20);
});

test("a refusal by a store that has served before is believed only when it lasts", async () => {
  const double = await startS3Double();
  const storage = await openAt(double);
  await storage.put("a", bytes);
  double.failures = [(response) => refuse(response, 403, "AccessDenied")];
  expect(await storage.get("a")).toEqual(bytes);
  double.isLasting = true;
  double.failures = [(response) => refuse(response, 403, "AccessDenied")];
  expect(await errorOf(storage.get("a"))).toMatchObject({ code: "YARROW_ARCHIVE_REFUSED" });
});

test("the end of an object is read also from a store that sends its beginning for it", async () => {
  const double = await startS3Double();
  const storage = await openAt(double);
  await storage.put("a", Buffer.from("0123456789"));
  double.failures = [(response) => response.writeHead(206, { "content-range": "bytes 0-3/10" }).end("0123")];
  expect(Buffer.from(await storage.get("a", { from: -3 })).toString()).toBe("789");
});

test("a caller can abort its wait for a store", async () => {
  const double = await startS3Double();
  const storage = await openAt(double, { retryPolicy: { ...HURRY, pauseMs: 3_600_000 } });
  const given = new AbortController();
  double.failures = [
    (response) => {
      refuse(response, 500, "InternalError");
      setImmediate(() => given.abort(new Error("enough")));
    },
  ];
  await expect(storage.get("a", undefined, given.signal)).rejects.toThrow("enough");
});

test("errors that need an operator are reported at once, with a remedy", async () => {
  const double = await startS3Double();
  const storage = await openAt(double);
  const refusals = [
    [403, "AccessDenied", "s3:GetObject"],
    [403, "InvalidAccessKeyId", "AWS_ACCESS_KEY_ID"],
    [400, "ExpiredToken", "Renew"],
    [404, "NoSuchBucket", "Create the bucket"],
    [507, "", "Free space"],
    [404, "", "not be an S3 service"],
  ];
  for (const [status, code, hint] of refusals) {
    double.requests = [];
    double.failures = [(response) => refuse(response, status, code)];
    expect(await errorOf(storage.get("a"))).toMatchObject({
      code: "YARROW_ARCHIVE_REFUSED",
      message: expect.stringContaining(`the store returned ${status} ${code === "" ? "" : `${code} `}as <told>`),
      hint: expect.stringContaining(hint),
    });
    expect(double.requests).toHaveLength(1);
  }
});

test("[ARC91] clock skew is corrected from the store's clock", async () => {
  const double = await startS3Double();
  const storage = await openAt(double);
  const storeMs = Date.now() + 10 * 3_600_000;
  const timeOf = (stamp) =>
    Date.parse(stamp.replace(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/, "$1-$2-$3T$4:$5:$6Z"));
  double.isLasting = true;
  double.failures = [
    (response, { headers }) =>
      Math.abs(timeOf(headers["x-amz-date"]) - storeMs) < 900_000
        ? "go on"
        : refuse(response, 403, "RequestTimeTooSkewed", { date: new Date(storeMs).toUTCString() }),
  ];
  await storage.put("a", bytes);
  await storage.put("b", bytes);
  expect(double.requests).toHaveLength(3);
  // A store that says so without another time leaves nothing to try.
  double.failures = [(response) => refuse(response, 403, "RequestTimeTooSkewed")];
  const later = await openAt(double);
  expect(await errorOf(later.put("a", bytes))).toMatchObject({ hint: expect.stringContaining("clock") });
});

test("credentials that were changed in their file are taken from there", async () => {
  const file = path.join(makeTemporaryFolder(), "credentials");
  const write = (id) => fs.writeFileSync(file, `[default]\naws_access_key_id=${id}\naws_secret_access_key=of-${id}\n`);
  const double = await startS3Double();
  write("OLD");
  const none = { AWS_ACCESS_KEY_ID: "", AWS_SECRET_ACCESS_KEY: "", AWS_SESSION_TOKEN: "" };
  const storage = await openAt(double, { ...none, AWS_SHARED_CREDENTIALS_FILE: file });
  await storage.put("a", bytes);
  write("NEW");
  double.isLasting = true;
  double.failures = [
    (response, { headers }) =>
      headers.authorization.includes("=NEW/") ? "go on" : refuse(response, 403, "InvalidAccessKeyId"),
  ];
  expect(await storage.get("a")).toEqual(bytes);
});

test("[ARC91] a bucket in another region is found there", async () => {
  const double = await startS3Double();
  const regionOf = ({ headers }) => headers.authorization.split("/")[2];
  const deduplication = {
    redirect: (response) => refuse(response, 301, "PermanentRedirect", { "x-amz-bucket-region": "eu-west-1" }),
    malformed: (response) => refuse(response, 400, "AuthorizationHeaderMalformed", {}, "<Region>eu-west-1</Region>"),
  };
  double.isLasting = true;
  for (const fail of Object.values(deduplication)) {
    const storage = await openAt(double);
    double.requests = [];
    double.failures = [(response, asked) => (regionOf(asked) === "eu-west-1" ? "go on" : fail(response))];
    await storage.put("a", bytes);
    await storage.put("b", bytes);
    expect(double.requests.map(regionOf)).toEqual(["us-east-1", "eu-west-1", "eu-west-1"]);
    double.failures = [fail];
    expect(await errorOf(storage.put("a", bytes))).toMatchObject({
      code: "YARROW_ARCHIVE_REFUSED",
      hint: expect.stringContaining("AWS_REGION"),
    });
  }
});

test.for([
  ["region", 301, "PermanentRedirect"],
  ["clock", 403, "RequestTimeTooSkewed"],
  ["clock", 403, "SignatureDoesNotMatch"],
])("concurrent requests all follow a correction of the %s (%i %s)", async ([what, status, code]) => {
  const double = await startS3Double();
  const storage = await openAt(double);
  const date = new Date("2040-06-01");
  const [headers, wanted] =
    what === "region"
      ? [{ "x-amz-bucket-region": "eu-west-1" }, "/eu-west-1/"]
      : [{ date: date.toUTCString() }, "/204006"];
  const held = [];
  double.isLasting = true;
  double.failures = [
    (response, asked) => {
      if (asked.headers.authorization.includes(wanted)) return "go on";
      if (held.push(response) === 3) for (const each of held) refuse(each, status, code, headers);
    },
  ];
  await Promise.all(["a", "b", "c"].map((key) => storage.put(key, bytes)));
  expect(double.objects.size).toBe(3);
});

test("a response that is not a listing is not taken for an empty archive", async () => {
  const double = await startS3Double();
  const storage = await openAt(double);
  double.isLasting = true;
  double.failures = [(response) => response.end("<html>Welcome</html>")];
  expect(await errorOf(storage.list("").next())).toMatchObject({
    code: "YARROW_ARCHIVE_UNREACHABLE",
    message: expect.stringContaining("not a bucket listing"),
  });
});

test("[ARC321] a listing that is cut off is an error", async () => {
  const double = await startS3Double();
  const storage = await openAt(double);
  double.isLasting = true;
  double.failures = [(response) => response.end("<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>a")];
  expect(await errorOf(storage.list("").next())).toMatchObject({
    code: "YARROW_ARCHIVE_UNREACHABLE",
    message: expect.stringContaining("cut off"),
  });
});

test("[ARC94] a download and an upload that take many timeouts are sent once", LONG, async () => {
  const double = await startS3Double();
  const storage = await openAt(double, { retryPolicy: { ...HURRY, answerMs: 200 } });
  const large = Buffer.alloc(256 * 1024);
  const drip = (response, from = 0) => {
    if (from === 0) response.writeHead(200, { "content-length": large.length });
    if (from === large.length) return void response.end();
    response.write(large.subarray(from, from + 4_096));
    setTimeout(drip, 40, response, from + 4_096);
  };
  double.isLasting = true;
  double.failures = [
    (response, { method, url }) => {
      if (!url.pathname.endsWith("/large")) return "go on";
      if (method === "GET") drip(response);
      else setTimeout(() => response.end(), 2_500);
    },
  ];
  expect(await storage.get("large")).toHaveLength(large.length);
  await storage.put("large", large);
  expect(double.requests.filter(({ url }) => url.pathname.endsWith("/large"))).toHaveLength(2);
});

test(
  "[ARC95] a store that falls silent during a large upload is reported, and gets the upload when it returns",
  LONG,
  async () => {
    const double = await startS3Double();
    const storage = await openAt(double, { retryPolicy: { ...HURRY, answerMs: 200 } });
    double.isLasting = true;
    double.failures = [() => undefined];
    const upload = storage.put("large", Buffer.alloc(8 * 1024 * 1024));
    await expect.poll(() => storage.silence()).toContain("does not answer");
    double.failures = [];
    await upload;
    expect(storage.silence()).toBeUndefined();
  },
);
