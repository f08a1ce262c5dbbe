/** The contract of the back ends. `apps/acceptance/native` also runs it on SQLCipher. */
import { describe } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { BACKENDS } from "./backends.ts";
import { storageContract } from "./contract.ts";

useIndexedDb();

describe.each(BACKENDS)("[WEB100] %s", (_, create) => {
  storageContract(create);
});
