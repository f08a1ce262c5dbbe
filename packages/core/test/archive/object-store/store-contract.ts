/** What holds of every place, whatever it is made of. */
import { expect, test } from "vitest";

const bytesOf = (text) => new TextEncoder().encode(text);
const textOf = (bytes) => (bytes === undefined ? undefined : new TextDecoder().decode(bytes));

async function keysOf(listed) {
  const keys = [];
  for await (const { key } of listed) keys.push(key);
  return keys;
}

/** `open` resolves to a place that is empty. */
export function describeObjectStore(open) {
  test("an object is read as it was written, and may be written again", async () => {
    const storage = await open();
    expect(await storage.get("a/none")).toBeUndefined();
    await storage.put("a/b/one", bytesOf("first"));
    await storage.put("a/b/one", bytesOf("first"));
    await storage.put("a/b/empty", new Uint8Array());
    expect(textOf(await storage.get("a/b/one"))).toBe("first");
    expect(textOf(await storage.get("a/b/empty"))).toBe("");
    expect(await storage.get("a/b/one/more")).toBeUndefined();
  });

  test("a part of an object is read, as far as there is any", async () => {
    const storage = await open();
    await storage.put("digits", bytesOf("0123456789"));
    await storage.put("empty", new Uint8Array());
    const part = async (key, from, to) => textOf(await storage.get(key, to === undefined ? { from } : { from, to }));
    expect(await part("digits", 2, 5)).toBe("234");
    expect(await part("digits", 7)).toBe("789");
    expect(await part("digits", 7, 100)).toBe("789");
    expect(await part("digits", -3)).toBe("789");
    expect(await part("digits", -3, 9)).toBe("78");
    expect(await part("digits", -100)).toBe("0123456789");
    expect(await part("digits", 4, 4)).toBe("");
    expect(await part("digits", 10)).toBe("");
    expect(await part("digits", 50, 60)).toBe("");
    expect(await part("empty", 0)).toBe("");
    expect(await part("empty", -5)).toBe("");
    expect(await part("none", 4, 4)).toBeUndefined();
    expect(await part("none", -1)).toBeUndefined();
  });

  test("keys are listed in the order of their bytes, below a prefix and after a key", async () => {
    const storage = await open();
    const keys = ["Z", "a-b", "a.b", "a/b/1", "a/b/10", "a/b/2", "a/c", "a0", "a_b/x", "b"];
    for (const key of [...keys].reverse()) await storage.put(key, bytesOf(key));
    expect(await keysOf(storage.list(""))).toEqual(keys);
    expect(await keysOf(storage.list("a/"))).toEqual(keys.slice(3, 7));
    expect(await keysOf(storage.list("a/b/1"))).toEqual(["a/b/1", "a/b/10"]);
    expect(await keysOf(storage.list("a", "a/b/10"))).toEqual(["a/b/2", "a/c", "a0", "a_b/x"]);
    expect(await keysOf(storage.list("", "a/b/3"))).toEqual(["a/c", "a0", "a_b/x", "b"]);
    expect(await keysOf(storage.list("a/b/", "b"))).toEqual([]);
    expect(await keysOf(storage.list("none/"))).toEqual([]);
    for await (const { key, bytes } of storage.list("")) expect(bytes).toBe(key.length);
  });

  test("a removed object is gone, and removing it again succeeds", async () => {
    const storage = await open();
    for (const key of ["a/1", "a/2", "a/3"]) await storage.put(key, bytesOf(key));
    await storage.remove(["a/1", "a/3", "a/none"]);
    await storage.remove(["a/1"]);
    await storage.remove([]);
    expect(await keysOf(storage.list(""))).toEqual(["a/2"]);
    expect(await storage.get("a/1")).toBeUndefined();
  });

  test("an aborted request rejects with the caller's abort reason", async () => {
    const storage = await open();
    const given = AbortSignal.abort(new Error("enough"));
    await expect(storage.put("a", bytesOf("a"), given)).rejects.toThrow("enough");
    await expect(storage.get("a", undefined, given)).rejects.toThrow("enough");
    await expect(keysOf(storage.list("", undefined, given))).rejects.toThrow("enough");
    await expect(storage.remove(["a"], given)).rejects.toThrow("enough");
    expect(await storage.get("a")).toBeUndefined();
  });

  test("a key that escapes the store is a programming error", async () => {
    const storage = await open();
    for (const key of ["", "/a", "a/", "a//b", "../a", "a/../../b", ".partial/a", "a b", "ä"]) {
      await expect(storage.put(key, bytesOf("a"))).rejects.toThrow("assertion failed");
    }
  });
}
