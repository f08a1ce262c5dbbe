/** The previous release, and each result of it that has been corrected on purpose. A release empties the list. */
import type { Correction } from "./claims.ts";

export const PREVIOUS = { version: "0.9.0", commit: "e6d9920fa580e836d9fa702ed68d2cc5e22dd792" };

export const CORRECTIONS: readonly Correction[] = [];
