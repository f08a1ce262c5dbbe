/**
 * Paths of files that the command needs at run time. They resolve both from here and from `dist`, where the build puts
 * all modules in one folder.
 */
import { fileURLToPath } from "node:url";

export const COMMAND_FILE = fileURLToPath(new URL("../bin/yarrow.js", import.meta.url));
export const PLAYGROUND_FOLDER = fileURLToPath(new URL("../../playground/dist", import.meta.url));
