/** What a peer without a `log` option says. */
import { expect, it, vi } from "vitest";
import { Problems } from "../src/base/monitoring/problems.ts";
import { logAsWarnings } from "../src/base/monitoring/warnings.ts";
import { startPeer, until } from "./peers.ts";

function catchWarnings() {
  const spy = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  return () => spy.mock.calls.filter(([, options]) => options?.type === "YarrowWarning").map(([text]) => text);
}

it("[API70] a peer without a log warns of a rejected link, and one with a log does not", async () => {
  const warnings = catchWarnings();
  const lines = [];
  const other = await startPeer({ cluster: "other", log: (line) => lines.push(line.fields.fact) });
  await startPeer({ cluster: "own", peers: [other.url], log: undefined });
  await until(() => warnings().length > 0 && lines.includes("link-refused"));
  expect(warnings()).toEqual([expect.stringMatching(/^cannot connect to a peer: ws:.*cluster/)]);
});

it("[API70] each problem and each reason is one warning, and an absent peer is none", () => {
  const warnings = catchWarnings();
  const log = logAsWarnings();
  const problems = new Problems(log);
  for (const detail of ["first", "second"]) problems.report("load", detail);
  problems.end("load");
  for (const code of ["ECONNREFUSED", "EAI_AGAIN", "YARROW_CREDENTIAL_REFUSED", "YARROW_CREDENTIAL_REFUSED"])
    log({ level: "warn", message: "no link", fields: { fact: "no-link", code, detail: code } });
  expect(warnings()).toEqual([
    "a document could not be loaded from the application: first",
    "no link: YARROW_CREDENTIAL_REFUSED",
  ]);
});
