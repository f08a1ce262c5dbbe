/** Text as it was saved, in whole files, in parts, and in the list of trusted keys. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import { parseTrust, TrustedKeys } from "../../src/members/credentials.ts";
import { decodeCommentedText } from "../../src/base/text/lenient-decoding.ts";
import { decodeChunks, decodeSavedText, decodeText } from "../../src/base/text/text-decoding.ts";
import { temporaryFolder } from "../peers.ts";

const TEXT = "a: Zürich 🦋\r\nb: 1\n";
const MARK = "\uFEFF";

function utf16(text: string): Buffer {
  return Buffer.from(text, "utf16le");
}

async function decodeByteByByte(bytes: Uint8Array, encoding?: string): Promise<string> {
  const chunks = Readable.from(Array.from(bytes, (byte) => Uint8Array.of(byte)));
  return (await Array.fromAsync(decodeChunks(chunks, { name: "a.txt", encoding }))).join("");
}

describe("text", () => {
  it.each<[string, Buffer, string, string?]>([
    ["no bytes", Buffer.alloc(0), ""],
    ["UTF-8", Buffer.from(TEXT), TEXT],
    ["UTF-8 with a replacement character", Buffer.from("\uFFFD"), "\uFFFD"],
    ["UTF-8 with a mark", Buffer.from(MARK + TEXT), TEXT],
    ["UTF-16 with a mark", utf16(MARK + TEXT), TEXT],
    ["big-endian UTF-16 with a mark", utf16(MARK + TEXT).swap16(), TEXT],
    ["declared UTF-16", utf16(TEXT), TEXT, "utf-16le"],
    ["a mark that contradicts the declaration", Buffer.from(MARK + TEXT), TEXT, "windows-1252"],
    ["declared Windows-1252", Buffer.from([0xff, 0x80]), "ÿ€", "windows-1252"],
    ["declared Shift JIS", Buffer.from([0x93, 0x8c, 0x8b, 0x9e]), "東京", "shift_jis"],
  ])("[CLI43] is read from %s, whole and byte by byte", async (_, bytes, text, encoding) => {
    expect(decodeText(bytes, { name: "a.txt", encoding })).toBe(text);
    expect(await decodeByteByByte(bytes, encoding)).toBe(text);
  });

  it.each<[string, Buffer, string, string?]>([
    ["a code page", Buffer.from("Zürich", "latin1"), "is not valid UTF-8"],
    ["half a character", Buffer.from("é").subarray(0, 1), "is not valid UTF-8"],
    ["UTF-16 without a mark", utf16("text"), "UTF-16 without a byte order mark"],
    ["half a surrogate pair", utf16(`${MARK}\uD800a`), "is not valid UTF-16le"],
    ["an odd length", utf16(`${MARK}ab`).subarray(0, -1), "is not valid UTF-16le"],
    ["bytes that its encoding lacks", Buffer.from([0x93, 0x20]), "is not valid shift_jis", "shift_jis"],
    ["an unknown encoding", Buffer.from("text"), 'unknown encoding "ansi"', "ansi"],
  ])("[CLI43] with %s is refused with the file, the cause and the remedy", async (_, bytes, cause, encoding) => {
    const message = new RegExp(`^a\\.txt .*${cause}; save it as UTF-8$`);
    expect(() => decodeText(bytes, { name: "a.txt", encoding })).toThrow(message);
    await expect(decodeByteByByte(bytes, encoding)).rejects.toThrow(message);
  });

  it("of a saved file has line feeds", () => {
    expect(decodeSavedText(Buffer.from("a\r\nb\rc\n"), { name: "a.txt" })).toBe("a\nb\nc\n");
  });

  it("[CLI43] may have stray bytes in its comments", () => {
    const source = { name: "a.txt" };
    expect(decodeCommentedText(Buffer.from("# ü\0\r\na", "latin1"), source)).toBe("# \uFFFD\0\na");
    expect(() => decodeCommentedText(utf16("# ours\na"), source)).toThrow("UTF-16 without a byte order mark");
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
    writeFileSync(file, utf16(MARK + text));
    expect(new TrustedKeys(file).roleOf(bytes)).toBe("writer");
  });

  it("[HND23] names the role that is missing", () => {
    expect(() => parseTrust(`\n${key}  site A`, "f")).toThrow(
      /^f:2: the key has no role before it; write `writer ed25519:/,
    );
  });
});
