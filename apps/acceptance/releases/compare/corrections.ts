/** The previous release, and each result of it that has been corrected on purpose. A release empties the list. */
import type { Correction } from "./claims.ts";

export const PREVIOUS = { version: "0.14.0", commit: "97a22301ac4c94eb8e1c02d6605ae6a2fc08f72b" };

export const CORRECTIONS: readonly Correction[] = [];
