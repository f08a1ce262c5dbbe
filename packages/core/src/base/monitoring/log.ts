/** The structured log line that every layer writes. */

export interface LogLine {
  readonly level: "debug" | "info" | "warn" | "error";
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>>;
  /**
   * The value that one of your hooks or listeners threw, for an error tracker. Unlike `fields`, it may contain secrets.
   * It is not enumerable, so a line that is spread, serialized or printed does not show it.
   */
  readonly error?: unknown;
}

/** Sets `error` of a new line. */
export function withError(line: LogLine, error: unknown): LogLine {
  return Object.defineProperty(line, "error", { value: error });
}

/** A copy of a line with more fields. Spreading the line would lose its `error`. */
export function withFields(line: LogLine, fields: LogLine["fields"]): LogLine {
  const copy = { ...line, fields: { ...fields, ...line.fields } };
  return "error" in line ? withError(copy, line.error) : copy;
}
