/** Formats numbers, sizes, times and names for display. */

const NUMBERS = new Intl.NumberFormat("en");
const MINUTES = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "short" });
const TIMES = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "medium" });
const BYTE_UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];

export function formatNumber(value: number): string {
  return NUMBERS.format(value);
}

export function count(value: number, noun: string): string {
  return `${formatNumber(value)} ${noun}${value === 1 ? "" : "s"}`;
}

export function formatBytes(bytes: number): string {
  const power = Math.min(BYTE_UNITS.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${(bytes / 1_024 ** power).toFixed(power === 0 ? 0 : 1)} ${BYTE_UNITS[power]}`;
}

export function formatDuration(ms: number): string {
  if (ms < 1_000) return `${Math.max(0, Math.round(ms))} ms`;
  if (ms < 120_000) return `${Math.round(ms / 1_000)} s`;
  if (ms < 7_200_000) return `${Math.round(ms / 60_000)} min`;
  return ms < 172_800_000 ? `${Math.round(ms / 3_600_000)} h` : `${Math.round(ms / 86_400_000)} days`;
}

export function formatTime(time: number | string): string {
  return TIMES.format(new Date(time));
}

export function formatMinute(time: string): string {
  return MINUTES.format(new Date(time));
}

function shortId(peerId: string): string {
  return peerId.slice(0, 12);
}

/** The name comes first, so that a list of peers sorts by it. */
export function peerLabel(peerId: string, name: string | null | undefined): string {
  return name ? `${printable(name)} (${shortId(peerId)})` : shortId(peerId);
}

/** Capitalizes a message of the peer, unless it begins with a path, an identifier or one of these names. */
export function asSentence(message: string, names: readonly string[]): string {
  const startsWithName = names.some((name) => name !== "" && message.startsWith(`${name} `));
  return startsWithName ? message : message.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase());
}

/** Escapes control characters and text direction overrides, with which one name could pass for another. */
export function printable(name: string): string {
  return name.replaceAll(
    /[\p{Cc}\p{Bidi_Control}]/gu,
    (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}
