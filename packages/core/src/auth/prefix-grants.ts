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
  reason: "this request is about many documents, but the application's authorize hook checks only name, and not prefix",
  problem:
    "a list, search or query was refused, because the authorize hook reads `name` but not `prefix`; " +
    "make it check `prefix` when `name` is undefined (if both are undefined, the request is about all documents)",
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
  /** To be passed to the hook. A hook that spreads it, or passes it to another function, reads what those read. */
  readonly question: AuthorizeQuestion;
  readonly #read = new Set<PropertyKey>();

  constructor(plain: AuthorizeQuestion) {
    // Unlike getters, a proxy keeps the fields writable, and `console.log` shows them without reading them.
    this.question = new Proxy(plain, {
      get: (target, field) => {
        this.#read.add(field);
        return Reflect.get(target, field) as unknown;
      },
      has: (target, field) => {
        this.#read.add(field);
        return Reflect.has(target, field);
      },
      // A question about all documents has no field `prefix`, so a copy of it would read only `name`.
      ownKeys: (target) => {
        this.#read.add("prefix");
        return Reflect.ownKeys(target);
      },
    });
    PLAIN.set(this.question, plain);
  }

  get hasIgnoredPrefix(): boolean {
    return this.#read.has("name") && !this.#read.has("prefix");
  }
}

/** Whether the `prefix` of an authorize URL's answer covers the prefix in question. Undefined means all documents. */
export function coversPrefix(answered: unknown, asked: string | undefined): boolean {
  return typeof answered === "string" && (asked ?? "").startsWith(answered);
}
