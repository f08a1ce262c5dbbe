/**
 * `node scripts/packed-manifest.mjs hide | restore` keeps the `prepare` script out of the packed package.json.
 *
 * An install from git needs that script, because npm runs no other. In a packed file it never runs, but npm warns about it
 * at each install. npm packs the manifest that is on disk, so the script has another name there from `prepack` to
 * `postpack`. If packing is interrupted in between, the next `npm pack` restores the name.
 */
import { readFileSync, renameSync, writeFileSync } from "node:fs";

const MANIFEST = new URL("../package.json", import.meta.url);
const DRAFT = new URL(`../package.json.${process.pid}`, import.meta.url);
const IN_CHECKOUT = '"prepare":';
const WHILE_PACKING = '"prepare-from-git":';
const RENAMES = { hide: [IN_CHECKOUT, WHILE_PACKING], restore: [WHILE_PACKING, IN_CHECKOUT] };

const [from, to] = RENAMES[process.argv[2]];
// Other programs may be reading the manifest, so it is replaced in one step.
writeFileSync(DRAFT, readFileSync(MANIFEST, "utf8").replace(from, to));
renameSync(DRAFT, MANIFEST);
