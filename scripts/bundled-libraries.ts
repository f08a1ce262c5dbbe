/** Vite plugins that write the licences of a bundle's libraries and a CycloneDX bill of materials beside it. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import sbom from "rollup-plugin-sbom";

/** The heading of a library in Vite's list, with its licence, if no text follows. */
const WITHOUT_TEXT = /^## .* \((.+)\)\n(?=\n## |\n?(?![^]))/gm;

/** `suffix` tells apart the files of bundles that share a folder. */
export function bundledLibraries(suffix = ""): { name: string }[] {
  const fileName = `LICENSES${suffix}.md`;
  const licences = {
    name: "licences",
    config: () => ({ build: { license: { fileName } } }),
    // The other plugin reports its progress, and warns about each bundler that is not installed.
    onLog: (level: string, { plugin, message }: { plugin?: string; message: string }) =>
      plugin !== "rollup-plugin-sbom" || (level === "warn" && !message.includes("auto-registration of tool")),
    writeBundle({ dir }: { dir: string }) {
      const text = readFileSync(join(dir, fileName), "utf8");
      const note = "$&\nThis package has no licence file. It declares $1: https://spdx.org/licenses/$1.html\n";
      writeFileSync(join(dir, fileName), text.replaceAll(WITHOUT_TEXT, note));
    },
  };
  const options = { outDir: "", outFilename: `sbom${suffix}.cdx`, includeWellKnown: false };
  // More scanners read version 1.6 than the newest. Without a timestamp, builds are reproducible.
  return [
    licences,
    sbom({ ...options, specVersion: "1.6", autodetect: false, saveTimestamp: false }) as { name: string },
  ];
}
