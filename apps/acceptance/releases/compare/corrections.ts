/** The previous release, and each result of it that has been corrected on purpose. A release empties the list. */
import type { Correction } from "./claims.ts";

export const PREVIOUS = { version: "0.12.0", commit: "e28c58aa33e5b96a7e36efa3144e52bd3c12781d" };

export const CORRECTIONS: readonly Correction[] = [];
