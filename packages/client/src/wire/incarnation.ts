/** The peers' computations on incarnations. Only this module imports them, because the build bundles each importer. */
export { deletionOf, isAlive, lastDeletion, lastErasure, writtenIncarnation } from "@yarrow/protocol/incarnation";
