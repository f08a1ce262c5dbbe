import { expect, it } from "vitest";
import { LagMeter } from "../../src/engine/lag-meter.ts";
import { Requests } from "../../src/engine/requests.ts";

/** A meter of a follower that is 3 s behind. The test answers its requests. */
function arrange() {
  const events = [];
  const requests = new Requests((event) => events.push(event));
  const peer = { lagMs: 3_000, isStalled: false };
  const meter = new LagMeter({ requests, lagMs: () => peer.lagMs, isStalled: () => peer.isStalled });
  const answer = (lagMs) => {
    peer.lagMs = lagMs;
    requests.settle({ type: "waited", request: events.at(-1).request, failure: undefined });
  };
  return {
    events,
    requests,
    peer,
    answer,
    measure: (maxLagMs, timeoutMs = 600_000) => meter.measure({ maxLagMs, timeoutMs }),
  };
}

it("[LAG22] any number of callers share one request to the engine", async () => {
  const { events, answer, measure } = arrange();
  const callers = Array.from({ length: 20_000 }, (_, at) => measure(500 + (at % 7)));
  answer(10);
  await Promise.all(callers);
  expect(events).toHaveLength(1);
});

it("[LAG22] a caller asks again if the request that it shared had a higher limit", async () => {
  const { events, answer, measure } = arrange();
  await measure(60_000);
  const tight = measure(500);
  answer(3_000);
  await expect.poll(() => events.map(({ maxLagMs }) => maxLagMs)).toEqual([60_000, 500]);
  answer(10);
  await tight;
});

it("[LAG22] no caller waits for an engine that is stalled, silent or closed", async () => {
  const { events, requests, peer, measure } = arrange();
  peer.isStalled = true;
  await measure(500);
  expect(events).toEqual([]);
  peer.isStalled = false;
  await measure(500, 1);
  const waiting = measure(500);
  requests.close(new Error("closed"));
  await waiting;
  expect(events).toHaveLength(1);
});
