import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { temporaryFolder } from "../peers.ts";

it("a fractional delay does not change the hidden class of timers once a peer has started", LONG, async () => {
  const program = `
    const { createPeer } = await import(${JSON.stringify(new URL("../../dist/index.js", import.meta.url))});
    const peer = await createPeer({ data: ${JSON.stringify(temporaryFolder())} });
    const [whole, fractional] = [1, 2.5].map((ms) => setTimeout(() => {}, ms));
    console.log(String(%HaveSameMap(whole, fractional)));
    await peer.close();
  `;
  const words = ["--allow-natives-syntax", "--input-type=module", "--eval", program];
  expect((await promisify(execFile)(process.execPath, words)).stdout).toBe("true\n");
});
