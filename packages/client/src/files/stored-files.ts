/** The copies of files in the check for what has ended. */
import type { Copy, CopySource } from "../ended/check.ts";
import type { FileCache } from "./cache.ts";
import { idOf, isOwn } from "./store.ts";
import type { UploadQueue } from "./uploads.ts";

export function storedFiles(cache: FileCache, queue: UploadQueue): CopySource {
  return {
    names: async () => (await cache.list()).map(({ name }) => name),
    copies: async (reported) =>
      (await cache.list()).flatMap(({ key, name, writers, origin, receipt }): Copy[] => {
        // This device may have the last copy of a file that it has added, and a deleted document can be restored.
        const fates = isOwn(key) ? ["erased"] : ["erased", "deleted"];
        if (!fates.includes(reported.get(name)!)) return [];
        const home = (origin ?? receipt)?.cluster;
        const remove: Copy["remove"] = async ({ fate, cluster }) => {
          if (fates.includes(fate!) && (home ?? cluster) === cluster) await queue.forgetCopy(key);
        };
        return [{ name, about: { file: idOf(key), clients: writers, stamp: receipt?.stamp }, remove }];
      }),
  };
}
