/**
 * Finds the peer for a document name, a prefix or a space. Every endpoint of a host asks here, so all give the same
 * answer. The root set is the replica that the data folder held before it had spaces; it keeps all unlisted names.
 */
import { YarrowError } from "@yarrow/protocol";
import { checkName } from "@yarrow/replica";
import { wrongSpace } from "../base/served-names.ts";
import { spaceNameProblem, spaceOf } from "../base/space-name.ts";
import type { PeerBackend } from "../server/hosting.ts";
import type { Space } from "./space.ts";

/** Operators include links and the embedding program. Only they reach closed spaces and learn why a space has failed. */
export type Audience = "client" | "operator";

/** The most spaces that an error message lists. */
const NAMES_SHOWN = 10;

export class Directory {
  /** In order of name. */
  listed: ReadonlyMap<string, Space | "away"> = new Map();
  root: PeerBackend | undefined;
  isClosed = false;

  get hosted(): Space[] {
    return [...this.listed.values()].filter((space) => space !== "away");
  }

  /** The root set and the spaces that can serve this audience now. */
  running(audience: Audience = "operator"): PeerBackend[] {
    const open = this.hosted.filter(({ closed }) => !closed || audience === "operator");
    return [this.root, ...open.map(({ backend }) => backend)].filter((backend) => backend !== undefined);
  }

  /** The peer of a name, if it is running. */
  find(name: string): PeerBackend | undefined {
    const space = this.listed.get(spaceOf(name) ?? "");
    return space === undefined ? this.root : space === "away" ? undefined : space.backend;
  }

  /** Errors: YARROW_SPACE_UNKNOWN, YARROW_SPACE_AWAY, YARROW_SPACE_UNAVAILABLE, YARROW_PEER_CLOSED. */
  ofSpace(name: string, audience: Audience): PeerBackend {
    this.#assertOpen();
    const space = this.listed.get(name);
    if (space === undefined) {
      const message = spaceNameProblem(name) ?? `this peer hosts no space named ${name}`;
      throw new YarrowError("YARROW_SPACE_UNKNOWN", message, this.#hint("", audience));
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
    return this.#ofStart(name, within, audience);
  }

  /** Errors: YARROW_SPACE_REQUIRED, YARROW_SPACE_MISMATCH, and those of {@link ofSpace}. */
  ofPrefix(prefix: string, within: string | undefined, audience: Audience): PeerBackend {
    if (spaceOf(prefix) !== undefined) return this.#ofStart(prefix, within, audience);
    if (within === undefined) return this.ofRoot(audience);
    // Otherwise a right to any prefix would let a caller test which spaces exist.
    if (!`${within}/`.startsWith(prefix)) throw wrongSpace(prefix, within);
    return this.ofSpace(within, audience);
  }

  /** For work that names no space. Errors: YARROW_SPACE_REQUIRED, YARROW_PEER_CLOSED. */
  ofRoot(audience: Audience): PeerBackend {
    this.#assertOpen();
    if (this.root !== undefined) return this.root;
    const how = "Name one with --space NAME, ?space=NAME or peer.space(name), or give a prefix such as NAME/. ";
    const message = "this peer hosts spaces, and the request does not say which one it is for";
    throw new YarrowError("YARROW_SPACE_REQUIRED", message, this.#hint(how, audience));
  }

  #ofStart(text: string, within: string | undefined, audience: Audience): PeerBackend {
    this.#assertOpen();
    const space = spaceOf(text);
    if (within !== undefined && space !== within) throw wrongSpace(text, within);
    if (this.root !== undefined && !this.listed.has(space ?? "")) return this.root;
    if (space !== undefined) return this.ofSpace(space, audience);
    const message = `a document name must start with a space of this peer and a slash, and ${JSON.stringify(text)} does not`;
    throw new YarrowError("YARROW_SPACE_UNKNOWN", message, this.#hint("", audience));
  }

  #hint(advice: string, audience: Audience): { readonly hint?: string } {
    if (audience === "client") return advice === "" ? {} : { hint: advice.trim() };
    const names = this.hosted.map(({ name }) => name);
    const more = names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : "";
    return { hint: `${advice}Spaces hosted here: ${names.slice(0, NAMES_SHOWN).join(", ") || "none"}${more}.` };
  }

  #assertOpen(): void {
    if (this.isClosed) throw new YarrowError("YARROW_PEER_CLOSED", "the peer is closed");
  }
}
