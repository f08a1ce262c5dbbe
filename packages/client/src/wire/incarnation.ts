/** The peers' computations on incarnations. Only this module imports them, because the build bundles each importer. */
export { deletionOf, isAlive, lastDeletion, writtenIncarnation } from "@yarrow/protocol/incarnation";
