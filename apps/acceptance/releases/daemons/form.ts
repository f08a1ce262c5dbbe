/** The form of an answer: its keys and the types of their values, without what differs from run to run. */
export type Form = string | readonly Form[] | { readonly [key: string]: Form };

/** Of a list, the form of its first element. What is undefined is left out, as in JSON. */
export function formOf(value: unknown): Form {
  if (value === null || typeof value !== "object") return value === null ? "null" : typeof value;
  if (value instanceof Date) return "date";
  if (value instanceof Uint8Array) return "bytes";
  if (Array.isArray(value)) return value.slice(0, 1).map(formOf);
  const known = Object.entries(value).filter(([, inner]) => inner !== undefined);
  return Object.fromEntries(known.map(([key, inner]) => [key, formOf(inner)]));
}
