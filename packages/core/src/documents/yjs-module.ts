/**
 * Selects the copy of Yjs that creates live documents. Yjs recognizes its objects by class, so a program with a
 * different copy could neither insert its types into a document nor read everything from it. Documents are therefore
 * created with the program's copy.
 */
import { YarrowError } from "@yarrow/protocol";
import * as Y from "yjs";
import { countYjsCopies, requiredModules, requiredYjs } from "./yjs-copies.ts";
import type { YjsModule } from "../api/options.ts";

const HINT = 'Pass the copy that your program uses: import * as Y from "yjs", and createPeer({ yjs: Y }).';

/**
 * Returns a function that gives the copy to use for the next document. If none was passed, the program's copy is
 * detected, and detected again whenever another copy loads. Errors: YARROW_CONFIG_INVALID if `given` is not a Yjs
 * module that can exchange updates with this peer.
 */
export function chooseYjs(given: unknown): () => YjsModule {
  if (given !== undefined) {
    const checked = checkYjs(given);
    return () => checked;
  }
  let chosen: YjsModule = Y;
  let copiesSeen = 0;
  return () => {
    const copies = countYjsCopies();
    if (copies === copiesSeen) return chosen;
    copiesSeen = copies;
    const required = requiredByProgram();
    if (required !== undefined) chosen = required;
    else if (copies > 1) warn(copies);
    return chosen;
  };
}

/** Rejects a transaction from another copy of Yjs, which would otherwise silently write content that cannot be read. */
export function refuseForeign(yjs: YjsModule, doc: Y.Doc, transaction: Y.Transaction): void {
  if (transaction instanceof yjs.Transaction) return;
  // Undo the start of the transaction, or Yjs would wait forever for it to end.
  doc._transaction = null;
  doc._transactionCleanups.pop();
  throw new YarrowError("YARROW_CONFIG_INVALID", "this document was made with another copy of Yjs", { hint: HINT });
}

function checkYjs(given: unknown): YjsModule {
  // Yarrow's own copy needs no probe.
  if (given === Y) return Y;
  const complaint = complaintAbout(given);
  if (complaint === undefined) return given as YjsModule;
  throw new YarrowError("YARROW_CONFIG_INVALID", `yjs must be the module Yjs 13, not ${complaint}`, { hint: HINT });
}

function complaintAbout(given: unknown): string | undefined {
  if (typeof given !== "object" || given === null) return given === null ? "null" : `a ${typeof given}`;
  const { Doc, Transaction, applyUpdate, encodeStateAsUpdate, encodeStateVector } = given as Partial<YjsModule>;
  const missing = Object.entries({ Doc, Transaction, applyUpdate, encodeStateAsUpdate, encodeStateVector })
    .filter(([, value]) => typeof value !== "function")
    .map(([name]) => name);
  if (missing.length > 0) return `an object without ${missing.join(", ")}`;
  return isUnderstood(given as YjsModule) ? undefined : "a version with an incompatible update format";
}

/** Checks that an edit survives a round trip from Yarrow's copy through the other one. */
function isUnderstood(yjs: YjsModule): boolean {
  try {
    const [source, target] = [new Y.Doc(), new Y.Doc()];
    source.getText("text").insert(0, "probe");
    const doc = new yjs.Doc();
    yjs.applyUpdate(doc, Y.encodeStateAsUpdate(source));
    Y.applyUpdate(target, yjs.encodeStateAsUpdate(doc, Uint8Array.of(0)));
    const isWhole = target.getText("text").toString() === "probe" && yjs.encodeStateVector(doc).length > 1;
    return isWhole && Array.isArray(doc._transactionCleanups);
  } catch {
    return false;
  }
}

/** The copy that the program loaded with `require`. Undefined if there is none or more than one. */
function requiredByProgram(): YjsModule | undefined {
  const loaded = requiredModules();
  const own = requiredYjs().filter((copy) => {
    const users = loaded.filter(({ children }) => children.includes(copy));
    // Code from the REPL or --eval is not in the cache, so a copy without any parent belongs to the program.
    return users.length === 0 || users.some(({ filename }) => !/[\\/]node_modules[\\/]/.test(filename));
  });
  const [exported] = own.map((copy): unknown => copy.exports);
  return own.length === 1 && complaintAbout(exported) === undefined ? (exported as YjsModule) : undefined;
}

function warn(copies: number): void {
  const message = `This process has loaded Yjs ${copies} times, and this peer creates documents with the copy that Yarrow imports. Types and functions from another copy do not work on them.`;
  process.emitWarning(message, { type: "YarrowYjsWarning", detail: HINT });
}
