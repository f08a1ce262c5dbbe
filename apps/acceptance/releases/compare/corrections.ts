/** Each result of the previous release that has been corrected on purpose. */
import type { Correction } from "./claims.ts";

export const CORRECTIONS: readonly Correction[] = [];
