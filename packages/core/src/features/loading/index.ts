/** The `load` hook, which fetches documents from the application. */
import type { Kernel } from "../../documents/kernel.ts";
import type { LoaderParts } from "./hook-calls.ts";
import { Loader } from "./loader.ts";

type Uses = Pick<LoaderParts, "hook" | "editorSchema" | "storing" | "onBehind">;

export function createLoader(kernel: Kernel, uses: Uses): Loader {
  return new Loader({ ...kernel, ...uses });
}
