/**
 * Keeps an application that decides by document names from granting many documents by accident. A question about a
 * prefix, or about all documents, has no name, so a check such as "refuse Ann's private names" would let it pass. The
 * results of such a request are not checked one by one.
 */
import type { AuthorizeQuestion } from "../api/auth.ts";

/** How a refusal is explained to the caller, in at most 123 bytes, and to the operator in the problem `auth`. */
export interface PrefixRefusal {
  readonly reason: string;
  readonly problem: string;
}

export const PREFIX_NOT_READ: PrefixRefusal = {
  reason:
    "the authorize hook must repeat prefix in its grant, and grant it only if the user may read every document under it",
  problem:
    "a list, search or query was refused, because the authorize hook reads `name` but not `prefix`, or has copied or " +
    'logged its argument; repeat `prefix` in the grant ("" for all documents), and grant it only if the user may read ' +
    "every document under it",
};

export const PREFIX_NOT_REPEATED: PrefixRefusal = {
  reason: "this request is about many documents, but the answer of the application's authorize URL lacks their prefix",
  problem:
    "a list, search or query was refused, because the answer of the authorize URL does not repeat `prefix`; " +
    'add "prefix" to the answer if the user may access every document under it ("" for all documents), or answer 403',
};

const PLAIN = new WeakMap<AuthorizeQuestion, AuthorizeQuestion>();

/**
 * The question for Yarrow's own `authorize` functions. That they read `prefix` says nothing about the application's
 * wrapper around them, which may refuse names.
 */
export function unwatched(question: AuthorizeQuestion): AuthorizeQuestion {
  return PLAIN.get(question) ?? question;
}

/** A question without a name, which notes the fields that the hook looks at. */
export class WatchedQuestion {
  /** To be passed to the hook. A hook that passes it to another function reads what that function reads. */
  readonly question: AuthorizeQuestion;
  readonly #asked: AuthorizeQuestion;
  readonly #read = new Set<PropertyKey>();
  /** A copy reads every field, and nothing shows which of its fields the hook then looks at. */
  #isCopied = false;

  constructor(plain: AuthorizeQuestion) {
    this.#asked = { ...plain };
    // Unlike getters, a proxy keeps the fields writable, and `console.log` shows them without reading them.
    this.question = new Proxy(plain, {
      get: (target, field) => {
        this.#note(field);
        return Reflect.get(target, field) as unknown;
      },
      has: (target, field) => {
        this.#note(field);
        return Reflect.has(target, field);
      },
      ownKeys: (target) => {
        this.#isCopied = true;
        return Reflect.ownKeys(target);
      },
    });
    PLAIN.set(this.question, plain);
  }

  /** Whether the hook may have decided on this grant by `name` alone. */
  ignoresPrefix(grant: { readonly prefix?: unknown; readonly request?: unknown }): boolean {
    if (!this.#read.has("name") || this.#read.has("prefix")) return false;
    // A grant that is itself a copy of the question repeats the prefix by accident.
    return grant.request === this.#asked.request || !coversPrefix(grant.prefix, this.#asked.prefix);
  }

  #note(field: PropertyKey): void {
    if (field !== "prefix" || !this.#isCopied) this.#read.add(field);
  }
}

/** Whether the `prefix` of a grant covers the prefix in question. Undefined means all documents. */
export function coversPrefix(answered: unknown, asked: string | undefined): boolean {
  return typeof answered === "string" && (asked ?? "").startsWith(answered);
}
