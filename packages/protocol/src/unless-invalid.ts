import { YarrowError } from "./error.ts";

/** Runs a parser or a check, and returns undefined if it rejects its input. Errors that are bugs pass through. */
export function unlessInvalid<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof YarrowError) return undefined;
    throw error;
  }
}
