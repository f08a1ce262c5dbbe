/** Text as it was saved, in whole files, in parts, and in the list of trusted keys. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parseTrust, TrustedKeys } from "../../src/members/credentials.ts";
import { decodeSavedText, SavedTextDecoder } from "../../src/base/text/text-decoding.ts";
import { temporaryFolder } from "../peers.ts";

const TEXT = "a: Zürich 🦋\r\nb: 1\n";
const MARK = "\uFEFF";

function utf16(text: string): Buffer {
  return Buffer.from(text, "utf16le");
}

describe("saved text", () => {
  it.each([
    ["UTF-8", Buffer.from(TEXT)],
    ["UTF-8 with a mark", Buffer.from(MARK + TEXT)],
    ["UTF-16", utf16(TEXT)],
    ["UTF-16 with a mark", utf16(MARK + TEXT)],
    ["UTF-16 the other way round", utf16(TEXT).swap16()],
    ["UTF-16 the other way round, with a mark", utf16(MARK + TEXT).swap16()],
  ])("is read from %s, whole and byte by byte", (_, bytes) => {
    expect(decodeSavedText(bytes)).toEqual({ text: "a: Zürich 🦋\nb: 1\n", isGarbled: false });
    const decoder = new SavedTextDecoder(bytes);
    const parts = Array.from(bytes, (byte) => decoder.decode(Uint8Array.of(byte)));
    expect(parts.join("") + decoder.decode()).toBe(TEXT);
    expect(decoder.isGarbled).toBe(false);
  });

  it("in a legacy code page is detected, and a saved replacement character is not mistaken for one", () => {
    expect(decodeSavedText(Buffer.from("Zürich", "latin1"))).toEqual({ text: "Z\uFFFDrich", isGarbled: true });
    expect(decodeSavedText(Buffer.from("Z\uFFFDrich"))).toEqual({ text: "Z\uFFFDrich", isGarbled: false });
    expect(decodeSavedText(new Uint8Array())).toEqual({ text: "", isGarbled: false });
  });
});

describe("a list of trusted keys", () => {
  // A key in which every spelling of base64 differs.
  const bytes = Buffer.alloc(32, 0xfb);
  const key = `ed25519:${bytes.toString("base64url")}`;

  it.each([
    ["capitals", `Writer ${key}`],
    ["a colon", `writer: ${key}`],
    ["commas and quotes", `"writer","${key}","site A"`],
    ["the colours of a terminal", `\u001B[32mwriter\u001B[0m ${key}`],
    ["base64 as others write it", `writer ED25519:${bytes.toString("base64")}`],
    ["the line ends of an old Mac", `# ours\rwriter ${key}\r`],
    ["a mark in the middle, where two files were joined", `# ours\n${MARK}writer ${key}`],
  ])("[HND23] is read with %s", (_, text) => {
    const file = join(temporaryFolder(), "trusted");
    writeFileSync(file, text);
    expect(new TrustedKeys(file).roleOf(bytes)).toBe("writer");
    writeFileSync(file, utf16(text));
    expect(new TrustedKeys(file).roleOf(bytes)).toBe("writer");
  });

  it("[HND23] names the role that is missing", () => {
    expect(() => parseTrust(`\n${key}  site A`, "f")).toThrow(
      /^f:2: the key has no role before it; write `writer ed25519:/,
    );
  });
});
