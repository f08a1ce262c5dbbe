/** The previous release, and each result of it that has been corrected on purpose. A release empties the list. */
import type { Correction } from "./claims.ts";

export const PREVIOUS = { version: "0.13.0", commit: "c5ca9200578f3cf9506cb42d3890b61aba523a59" };

export const CORRECTIONS: readonly Correction[] = [];
