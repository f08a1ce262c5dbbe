/**
 * Finds the replica for a document name, a prefix or a space. Every endpoint of a host asks here, so all give the same
 * answer. The root set is the replica in the data folder itself, which holds the unlisted documents. It never answers
 * for documents that a space holds, or has held.
 */
import { YarrowError } from "@yarrow/protocol";
import { checkName } from "@yarrow/replica";
import { listNames } from "../scopes/combine.ts";
import type { Operation } from "../scopes/operations.ts";
import { wrongSpace } from "../scopes/served-names.ts";
import { spaceNameProblem, spaceOf, UNLISTED } from "../scopes/space-name.ts";
import type { PeerBackend } from "../server/hosting.ts";
import type { Space } from "./space.ts";

/** Operators include links and the embedding program. Only they reach closed spaces and learn why a space has failed. */
export type Audience = "client" | "operator";

const LIST_AGAIN = "It has been a space here, so list it in the spaces setting again to use its names. ";

export class Directory {
  /** In order of name. */
  listed: ReadonlyMap<string, Space | "away"> = new Map();
  /** The spaces that have opened beside the root set, and are no longer listed; see `splits.ts`. */
  former: ReadonlySet<string> = new Set();
  root: PeerBackend | undefined;
  isClosed = false;

  get hosted(): Space[] {
    return [...this.listed.values()].filter((space) => space !== "away");
  }

  /** What `ofSpace` can select: the root set if there is one, and the hosted spaces. */
  get choices(): string[] {
    return [...(this.root === undefined ? [] : [UNLISTED]), ...this.hosted.map(({ name }) => name)];
  }

  /** The root set and the spaces that can serve this audience now. */
  running(audience: Audience = "operator"): PeerBackend[] {
    const open = this.hosted.filter(({ closed }) => !closed || audience === "operator");
    return [this.root, ...open.map(({ backend }) => backend)].filter((backend) => backend !== undefined);
  }

  /** Whether a name or prefix lies in a former space. */
  isFormer(text: string): boolean {
    return this.former.has(spaceOf(text) ?? "");
  }

  /** The root set, if this is one of the operator's operations that reach its copies of a former space. */
  ofOldCopies({ reachesOldCopies }: Operation, text: unknown): PeerBackend | undefined {
    return reachesOldCopies && typeof text === "string" && this.isFormer(text) ? this.ofRoot("operator") : undefined;
  }

  /** The peer of a name, if it is running. */
  find(name: string): PeerBackend | undefined {
    if (this.isFormer(name)) return undefined;
    const space = this.listed.get(spaceOf(name) ?? "");
    return space === undefined ? this.root : space === "away" ? undefined : space.backend;
  }

  /** Errors: YARROW_SPACE_UNKNOWN, YARROW_SPACE_AWAY, YARROW_SPACE_UNAVAILABLE, YARROW_PEER_CLOSED. */
  ofSpace(name: string, audience: Audience): PeerBackend {
    this.assertOpen();
    if (name === UNLISTED && this.root !== undefined) return this.root;
    const space = this.listed.get(name);
    if (space === undefined) {
      const problem = name === UNLISTED ? "this peer keeps no unlisted documents" : spaceNameProblem(name);
      const message = problem ?? `this peer hosts no space named ${name}`;
      const advice = this.former.has(name) && audience === "operator" ? LIST_AGAIN : "";
      throw new YarrowError("YARROW_SPACE_UNKNOWN", message, this.#hint(advice, audience));
    }
    if (space === "away")
      throw new YarrowError("YARROW_SPACE_AWAY", `space ${name} is hosted on other peers; connect to one of them`);
    const isShut = space.closed && audience === "client";
    if (space.backend !== undefined && !isShut) return space.backend;
    const cause = space.failure === undefined ? "is starting" : `has failed: ${space.failure.detail}`;
    const why = audience === "operator" ? cause : `is ${isShut ? "closed" : "unavailable"}; try again later`;
    throw new YarrowError("YARROW_SPACE_UNAVAILABLE", `space ${name} ${why}`);
  }

  /**
   * `within` is the space that the request is confined to, if any.
   * Errors: YARROW_NAME_INVALID, YARROW_SPACE_MISMATCH, and those of {@link ofSpace}.
   */
  ofName(name: string, within: string | undefined, audience: Audience): PeerBackend {
    checkName(name);
    return this.ofStoredName(name, within, audience);
  }

  /** Errors: YARROW_SPACE_REQUIRED, YARROW_SPACE_MISMATCH, and those of {@link ofSpace}. */
  ofPrefix(prefix: string, within: string | undefined, audience: Audience): PeerBackend {
    if (spaceOf(prefix) !== undefined) return this.ofStoredName(prefix, within, audience);
    if (within === undefined) {
      const isShared = this.hosted.some(({ name }) => name.startsWith(prefix));
      if (isShared) throw this.spaceRequired(audience);
      return this.ofRoot(audience);
    }
    // Otherwise a right to any prefix would let a caller test which spaces exist.
    if (within !== UNLISTED && !`${within}/`.startsWith(prefix)) throw wrongSpace(prefix, within);
    return this.ofSpace(within, audience);
  }

  /** For work that concerns only unlisted documents. Errors: YARROW_SPACE_REQUIRED, YARROW_PEER_CLOSED. */
  ofRoot(audience: Audience): PeerBackend {
    this.assertOpen();
    if (this.root === undefined) throw this.spaceRequired(audience);
    return this.root;
  }

  /** The error for a call that cannot cover several replicas. It lists the choices. */
  spaceRequired(audience: Audience, why = "this request applies to one space, but none was given"): YarrowError {
    this.assertOpen();
    const how = "Name one with --space NAME, ?space=NAME or peer.space(name), or give a prefix such as NAME/. ";
    return new YarrowError("YARROW_SPACE_REQUIRED", why, this.#hint(how, audience));
  }

  /** Like {@link ofName}, for a name that need not be valid. */
  ofStoredName(text: string, within: string | undefined, audience: Audience): PeerBackend {
    this.assertOpen();
    const space = spaceOf(text);
    const isInSpace = this.listed.has(space ?? "") || this.isFormer(text);
    if (within === UNLISTED) {
      if (isInSpace) throw wrongSpace(text, undefined);
      return this.ofSpace(within, audience);
    }
    if (within !== undefined && space !== within) throw wrongSpace(text, within);
    if (this.root !== undefined && !isInSpace) return this.root;
    if (space !== undefined) return this.ofSpace(space, audience);
    const message = `a document name must start with a space of this peer and a slash, and ${JSON.stringify(text)} does not`;
    throw new YarrowError("YARROW_SPACE_UNKNOWN", message, this.#hint("", audience));
  }

  #hint(advice: string, audience: Audience): { readonly hint?: string } {
    if (audience === "client") return advice === "" ? {} : { hint: advice.trim() };
    return { hint: `${advice}Spaces hosted here: ${listNames(this.choices)}.` };
  }

  assertOpen(): void {
    if (this.isClosed) throw new YarrowError("YARROW_PEER_CLOSED", "the peer is closed");
  }
}
