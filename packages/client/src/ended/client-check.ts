/** A client's one check for ended copies. It covers documents, and files join it when they start. */
import type { ClientInternals } from "../document/internals.ts";
import { EndedCheck } from "./check.ts";
import type { CopySource } from "./check.ts";
import { StoredDocuments } from "./documents.ts";

interface ClientCheck {
  readonly check: EndedCheck;
  readonly documents: StoredDocuments;
  readonly sources: CopySource[];
}

export function endedOf(client: ClientInternals): ClientCheck {
  return client.shared("ended", () => {
    const documents = new StoredDocuments(client);
    const sources: CopySource[] = [documents];
    const check = new EndedCheck(client, sources);
    client.on("closed", () => check.close());
    return { check, documents, sources };
  });
}
