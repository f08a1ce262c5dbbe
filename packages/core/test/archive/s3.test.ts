/** A peer, a bucket, and a store that fails in every way it knows. */
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { restoreArchive } from "../../src/archive/offline.ts";
import { showArchived } from "../../src/archive/show-archived.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { archived, write } from "./archived.ts";
import { startS3Double } from "./object-store/s3-double.ts";
import { QUICK_ARCHIVE } from "../delays.ts";

afterEach(() => void vi.unstubAllEnvs());

it("[ARC5] a peer brings its changes to a bucket, however the store answers meanwhile", LONG, async () => {
  const double = await startS3Double();
  vi.stubEnv("AWS_ACCESS_KEY_ID", "key");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "secret");
  vi.stubEnv("AWS_EC2_METADATA_DISABLED", "true");
  const url = `s3://bucket/notes?endpoint=${double.endpoint}`;
  const peer = await startPeer({ cluster: "test", ...QUICK_ARCHIVE, archive: { url } });
  for (const name of ["a", "b", "c", "d"]) await write(peer, name, `text of ${name}`);
  await archived(peer);
  const refused = (status: number) => (response: { writeHead: (status: number) => { end: () => void } }) =>
    response.writeHead(status).end();
  double.failures.push(refused(403));
  double.isLasting = true;
  await write(peer, "meanwhile", "x");
  await until(() => peer.status().archive?.failure !== undefined);
  expect(peer.status().state).toBe("ready");
  double.isLasting = false;
  double.failures.splice(0, 1, refused(500), refused(503));
  await archived(peer);
  expect((await showArchived(url, "a")).roots).toMatchObject({ body: { value: "text of a" } });
  expect((await restoreArchive(url, join(temporaryFolder(), "new"))).documents.alive).toBe(5);
});
