/** Gives a new peer a copy of this peer's databases. */
export { TransferGiver } from "./giver.ts";
export { DECLINED, readRequest } from "./messages.ts";
export { clearStaging } from "./staging.ts";
