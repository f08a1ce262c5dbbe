/** Runs the examples of the monitoring guide as they are written, with the libraries that they name. */
import { readFileSync } from "node:fs";
import * as openTelemetry from "@opentelemetry/api";
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { createPeer } from "@yarrow/core";
import { pino } from "pino";
import * as promClient from "prom-client";
import { expect, onTestFinished, test } from "vitest";
import { startPeer, temporaryFolder } from "@yarrow/core/test/peers.ts";
import { findExamples } from "./examples.ts";

const PAGE = "docs/guides/monitoring.md";
const EXAMPLES = findExamples(PAGE, readFileSync(new URL(`../../../${PAGE}`, import.meta.url), "utf8"));
const AsyncFunction = (async () => {}).constructor;
const FAILURE = new TypeError("fetch failed", { cause: new Error("no route to https://wiki:hunter2@api") });

/** Runs the example that imports `library`, and resolves to its variable `result`. `given` has the reader's own names. */
function runExample(library, module, given, result) {
  const { code } = EXAMPLES.find((example) => example.code.includes(`from "${library}"`));
  const body = code.replace(/^import (\{.*\}) from .*/, "const $1 = module;");
  const run = new AsyncFunction("module", ...Object.keys(given), `${body}\nreturn ${result};`);
  return run(module, ...Object.values(given));
}

/** `createPeer` in a temporary folder. */
const creating = (more) => async (options) => {
  const peer = await createPeer({ ...options, ...more, data: temporaryFolder() });
  onTestFinished(() => peer.close());
  return peer;
};

const loadPage = ({ name }) => (name === "broken" ? Promise.reject(FAILURE) : "empty");

test("[OPS72] a program serves the peer's metrics with its own, and no metric appears twice", async () => {
  onTestFinished(() => promClient.register.clear());
  const metricsText = await runExample("prom-client", promClient, { peer: await startPeer() }, "metricsText");
  const text = await metricsText();
  const names = text.match(/(?<=^# TYPE )\S+/gm);
  expect(names).toEqual([...new Set(names)]);
  expect(text).toMatch(/^process_cpu_seconds_total \d/m);
  expect(text).toMatch(/^yarrow_ready 1$/m);
});

test("[OPS71] pino gets a hook's stack without secrets, and the error tracker gets the error", async () => {
  const [written, captured] = [[], []];
  const module = { pino: () => pino({}, { write: (line) => written.push(line) }) };
  const given = { createPeer: creating({ load: loadPage }), captureException: (error) => captured.push(error) };
  const peer = await runExample("pino", module, given, "peer");
  await expect(peer.show("broken")).rejects.toMatchObject({ code: "YARROW_LOAD_FAILED" });
  expect(written.map((line) => JSON.parse(line))).toContainEqual(
    expect.objectContaining({
      level: 50,
      name: "broken",
      stack: expect.stringContaining("Caused by: Error: no route"),
    }),
  );
  expect(written.join()).not.toContain("hunter2");
  expect(captured).toEqual([FAILURE]);
});

test("[OPS71] each call of a traced hook is a span, which records its failure", async () => {
  const exporter = new InMemorySpanExporter();
  const provider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] });
  openTelemetry.trace.setGlobalTracerProvider(provider);
  onTestFinished(() => openTelemetry.trace.disable());
  const given = { createPeer: creating({ log() {} }), loadPage };
  const peer = await runExample("@opentelemetry/api", openTelemetry, given, "peer");
  await peer.show("page");
  await expect(peer.show("broken")).rejects.toMatchObject({ code: "YARROW_LOAD_FAILED", cause: FAILURE });
  await provider.forceFlush();
  expect(exporter.getFinishedSpans()).toMatchObject([
    { name: "yarrow.load", status: { code: openTelemetry.SpanStatusCode.UNSET }, events: [] },
    { name: "yarrow.load", status: { code: openTelemetry.SpanStatusCode.ERROR }, events: [{ name: "exception" }] },
  ]);
});
