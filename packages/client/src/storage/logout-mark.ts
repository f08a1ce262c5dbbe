/**
 * The time of each user's last logout, for pages that were cached or frozen and have missed its message. It is kept in
 * `localStorage`, because no database may outlive a logout. A missing mark means nothing, because browsers evict.
 */
import { shortHash } from "./short-hash.ts";

/** Raises the mark to `time`, and returns it. It is 0 in a worker, and where storage is forbidden. */
export function logoutMark(namespace: string, time = 0): number {
  // A collision would only close another user's client.
  const key = `yarrow/logout/${shortHash(namespace)}`;
  try {
    const mark = +window.localStorage.getItem(key)! || 0;
    if (time <= mark) return mark;
    // Applications commonly clear `localStorage` after their logout, and then leave the page.
    globalThis.addEventListener("pagehide", () => logoutMark(namespace, time));
    localStorage.setItem(key, `${time}`);
  } catch {
    // Only the message tells other pages.
  }
  return time;
}
