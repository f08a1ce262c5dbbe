/** The previous release, and each result of it that has been corrected on purpose. A release empties the list. */
import type { Correction } from "./claims.ts";

export const PREVIOUS = { version: "0.11.0", commit: "bd6b09b10df1dea01cfb99dd814f7348d3fdc61a" };

export const CORRECTIONS: readonly Correction[] = [];
