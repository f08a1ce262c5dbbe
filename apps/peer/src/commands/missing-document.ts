/** Builds the "document not found" error. If the name looks copied from a URL, the hint suggests the decoded name. */
import { percentDecoded, YarrowError } from "@yarrow/core/command";
import type { ControlClient } from "../control.ts";
import { printable } from "../terminal/paint.ts";

export async function missingDocument(peer: ControlClient, name: string, message: string): Promise<YarrowError> {
  for (const plain of plainNames(name)) {
    const [first] = await peer.documents({ prefix: plain, limit: 1 });
    if (first?.name !== plain) continue;
    const looksAlike = plain.normalize() === name.normalize();
    return notFound(message, `Did you mean ${printable(plain)}?${looksAlike ? LOOKS_ALIKE : ""}`);
  }
  return notFound(message, "`yarrow documents` lists the names.");
}

const LOOKS_ALIKE =
  " The name looks the same but encodes its accents differently, as macOS file names do. Copy it from `yarrow documents`.";

/**
 * Variants of the name without the URL's origin, percent-encoding and surrounding slashes or spaces, in both NFC and
 * NFD.
 */
function plainNames(name: string): readonly string[] {
  const path = URL.canParse(name) ? new URL(name).pathname : name;
  const names = [path, percentDecoded(path)]
    .flatMap((each) => [each.trim(), each.trim().replaceAll(/^\/+|\/+$/g, "")])
    .flatMap((each) => [each, each.normalize("NFC"), each.normalize("NFD")]);
  return [...new Set(names)].filter((plain) => plain !== name && plain !== "");
}

function notFound(message: string, hint: string): YarrowError {
  return new YarrowError("YARROW_DOCUMENT_NOT_FOUND", message, { hint });
}
