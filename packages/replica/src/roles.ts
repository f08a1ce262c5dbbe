/**
 * The replica's role (writer or follower), and promotion and demotion between them.
 *
 * Invariants
 * 1. A follower rejects local writes from the moment the role change is durable. Earlier commits are kept.
 * 2. A link keeps one role from its handshake until it closes. A role change therefore closes all links and redials
 *    them immediately.
 * 3. A demoted writer first sends its data on each link (see `demotion/`), because afterwards only its own followers
 *    would accept it. Anything left stays on its disk, and the writers report it (see `surplus.ts`).
 * 4. A role set by command is stored with the data, and overrides the role configured at later starts.
 */
import type { PeerId, Role, YarrowErrorCode } from "@yarrow/protocol";
import type { Demotion } from "./demotion/demotion.ts";
import { isReservedName } from "./document/names/reserved-names.ts";
import type { Effect } from "./effect.ts";
import type { SetRole } from "./event.ts";
import type { Link } from "./links/link.ts";
import type { Links } from "./links/links.ts";
import type { Store } from "./store.ts";
import { StoreFullError } from "./store.ts";

export interface RolesParts {
  readonly store: Store;
  readonly links: () => Links;
  readonly demotion: () => Demotion;
  readonly emit: (effect: Effect) => void;
}

export interface RoleRefusal {
  readonly code: YarrowErrorCode;
  readonly detail: string;
}

/** Stands for every document that users can write. */
export const ANY_DOCUMENT = "";

/** Peers named in a rejection. About this many fit in a WebSocket close frame. */
const NAMED_MAX = 3;

export class Roles {
  /** Set during the last hand-over of an ephemeral peer, which would not include a later write. */
  hasEndedWrites = false;
  readonly #parts: RolesParts;
  #role: Role;
  #remembered: Role | undefined;
  #isDemoting = false;

  /** `initial` applies if no role was ever set by command. */
  constructor(parts: RolesParts, initial: Role) {
    this.#parts = parts;
    this.#remembered = parts.store.readRole();
    this.#role = this.#remembered ?? initial;
  }

  get role(): Role {
    return this.#role;
  }

  /** Undefined until a role was set. */
  get remembered(): Role | undefined {
    return this.#remembered;
  }

  /** Why this replica rejects its own writes, or a user's write to `name`. Undefined if it accepts them. */
  refusal(name?: string): RoleRefusal | undefined {
    if (this.hasEndedWrites && this.#role === "writer")
      return { code: "YARROW_PEER_CLOSED", detail: "the peer is closed" };
    const isClosing = this.#isDemoting && name !== undefined && !isReservedName(name);
    if (this.#role === "writer" && !isClosing) return undefined;
    const writers = namesOf(this.writers());
    const upstream = namesOf(this.upstream());
    // If no writer is linked, name the upstream followers, which may know one.
    const where = writers === "" && upstream !== "" ? `fed by: ${upstream}` : `writers: ${writers || "none linked"}`;
    return { code: "YARROW_FOLLOWER", detail: `this peer is a follower and does not accept writes; ${where}` };
  }

  /** Linked writers, and where they can be dialled. */
  writers(): { readonly peerId: PeerId; readonly url: string | undefined }[] {
    return this.#linked((link) => link.hello?.role === "writer");
  }

  /** Linked followers that feed this one. A client that finds no writer here can ask them. */
  upstream(): { readonly peerId: PeerId; readonly url: string | undefined }[] {
    return this.#linked((link) => link.hello?.role === "follower" && link.feedsUs);
  }

  /** Call when nothing is staged. */
  set({ request, role, isPreparing }: SetRole, now: number): void {
    const { store, emit, links, demotion } = this.#parts;
    this.#isDemoting = isPreparing === true && role === "follower";
    if (isPreparing) return emit({ type: "role-set", request, role: this.#role, failure: undefined });
    try {
      store.transaction(() => store.writeRole(role));
    } catch (error) {
      if (!(error instanceof StoreFullError)) throw error;
      const failure = { code: error.code, detail: "there is no disk space to save the role" };
      return emit({ type: "role-set", request, role: this.#role, failure });
    }
    const changed = role !== this.#role;
    this.#remembered = role;
    this.#role = role;
    if (changed) emit({ type: "observe", fact: { kind: "role", role } });
    if (role === "follower") demotion().begin();
    else {
      demotion().cancel();
      links().renew(role, now);
    }
    emit({ type: "role-set", request, role, failure: undefined });
  }

  #linked(choose: (link: Link) => boolean): { readonly peerId: PeerId; readonly url: string | undefined }[] {
    const linked = this.#parts.links().open().filter(choose);
    return linked.flatMap(({ hello, dialled }) =>
      hello === undefined ? [] : [{ peerId: hello.peerId, url: hello.addresses[0] ?? dialled }],
    );
  }
}

function namesOf(places: readonly { readonly url: string | undefined }[]): string {
  return places
    .flatMap(({ url }) => url ?? [])
    .slice(0, NAMED_MAX)
    .join(", ");
}
