import { expect, test } from "vitest";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { withProcessMetrics } from "../../src/serve/process-metrics.ts";

test("[OPS1] the daemon adds the metrics of its process, and is not ready before it has a peer", async () => {
  const peers = [];
  const scrape = withProcessMetrics(() => peers[0]);
  expect((await scrape()).body.match(/^yarrow_.*/gm)).toEqual(["yarrow_ready 0"]);
  peers.push(await startPeer());
  const { body } = await scrape();
  expect(body.match(/^yarrow_ready .*/gm)).toEqual(["yarrow_ready 1"]);
  expect(body).toMatch(/^process_resident_memory_bytes [1-9]/m);
  expect(body).not.toMatch(/^# TYPE \w+_total gauge$| nan$/im);
});
