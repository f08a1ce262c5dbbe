/** Where a run keeps its archive: in a bucket behind a poor line, or in a folder. */
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { vi } from "vitest";
import { readBlock, readIndex } from "../../../src/archive/archive-object.ts";
import { temporaryFolder } from "../../peers.ts";
import { startS3Double } from "../object-store/s3-double.ts";
import { PoorLine } from "./poor-line.ts";

const bucketAt = ({ endpoint }) => `s3://bucket/archive?endpoint=${endpoint}`;

export async function startBucket(random) {
  vi.stubEnv("AWS_ACCESS_KEY_ID", "key");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "secret");
  vi.stubEnv("AWS_EC2_METADATA_DISABLED", "true");
  const double = await startS3Double();
  const line = await PoorLine.to(double.endpoint, random.fork());
  return {
    sitesUrl: bucketAt(line),
    directUrl: bucketAt(double),
    setLine: (state) => line.become(state),
    nextUpload: () => new Promise((resolve) => (line.onRequest = (text) => /^PUT \S*\/log\//.test(text) && resolve())),
    files: () => [...double.objects].map(([key, { body }]) => [key, body]),
    /** A line of its own, which falls silent at the n-th request for rows until `resume` is called. */
    async interruptedUrl(reads) {
      const own = await PoorLine.to(double.endpoint);
      const { promise: interrupted, resolve } = Promise.withResolvers();
      let readsLeft = reads;
      own.onRequest = (text) => {
        if (!/^GET [^ ?]*\/(log|piece)\//.test(text) || --readsLeft !== 0) return;
        own.become("silent");
        resolve();
      };
      return { url: bucketAt(own), interrupted, resume: () => own.become("good") };
    },
  };
}

export function startFolder() {
  const folder = temporaryFolder();
  const url = pathToFileURL(folder).href;
  return {
    isFolder: true,
    sitesUrl: url,
    directUrl: url,
    setLine() {},
    files: () =>
      readdirSync(folder, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => join(parentPath, name))
        .map((file) => [relative(folder, file), readUnlessGone(file)]),
    interruptedUrl: async () => ({ url, interrupted: Promise.resolve(), resume() {} }),
  };
}

/** Searches every file, whether or not the archive lists it. Returns a line for each word that a file has. */
export function findWords(location, words) {
  return location.files().flatMap(([key, bytes]) => {
    const content = Buffer.concat([bytes, ...updatesIn(key, bytes)]);
    return words.filter((word) => content.includes(word)).map((word) => `${word} in ${key}`);
  });
}

function updatesIn(key, bytes) {
  if (!bytes.toString("latin1").endsWith("YARROWA1")) return [];
  const { blocks } = readIndex(key, bytes.length, bytes);
  const rows = blocks.flatMap((block) => readBlock(key, block, bytes.subarray(block.from, block.to))());
  return rows.map(({ update }) => update);
}

function readUnlessGone(file) {
  try {
    return readFileSync(file);
  } catch (error) {
    if (error.code === "ENOENT") return Buffer.alloc(0);
    throw error;
  }
}
