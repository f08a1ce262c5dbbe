/** Builds the release's build context for the image, from which Docker builds without the sources or a registry. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT, copyProgram, readManifest } from "./program.ts";

export function writeImageContext(folder: string): void {
  copyProgram(join(folder, "program"));
  const recipe = readFileSync(join(import.meta.dirname, "../Containerfile"), "utf8");
  const label = `LABEL org.opencontainers.image.version="${readManifest(ROOT).version}"\n`;
  // Docker looks only for this name. Podman and buildah accept it too.
  writeFileSync(join(folder, "Dockerfile"), recipe + label);
}
