import { expect, it } from "vitest";
import { CursorCipher } from "../../src/http/prefix-cursors.ts";

const cipher = new CursorCipher((statement) => statement);

it("[TEN2] reads a cursor that 0.12.0 has issued, and derives the same keys", () => {
  const cursor =
    "p_tqTrOBsfZmf3SOeC5Q1CguQ2QL-wPFflcbDOmGJVCDnZmSkB2LYTliQxxsV8AMNMqOGEMo4LSDn1sxsyAyTkDsi85YoIf5LiW_0elQ";
  expect(cipher.decrypt(cursor)).toBe("7-1234");
  const derived = Buffer.from(cipher.deriveKey("test")).toString("hex");
  expect(derived).toBe("bfd05c3e08208ffdb28eeadfdcdbcf9ff92f79196f79a76050f968292d60ed67");
});

it("[TEN2] encrypts the same position differently each time", () => {
  const cursors = Array.from({ length: 1_000 }, () => cipher.encrypt("7-1234"));
  expect(new Set(cursors).size).toBe(cursors.length);
  const restarted = new CursorCipher((statement) => statement);
  for (const reader of [restarted, cipher, cipher])
    expect(new Set(cursors.map((cursor) => reader.decrypt(cursor)))).toEqual(new Set(["7-1234"]));
});

it("[TEN2] refuses a cursor that another peer of the process has just issued", () => {
  const other = new CursorCipher(() => Buffer.from("another identity"));
  const cursors = [other.encrypt("7-1234"), cipher.encrypt("7-1234")];
  expect(() => cipher.decrypt(cursors[0])).toThrow("not issued by this peer");
  expect(() => other.decrypt(cursors[1])).toThrow("not issued by this peer");
});
