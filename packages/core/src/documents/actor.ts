/** Every write names its actor: the user whom the `validate` rules are told about, or the peer itself. */
import type { Actor, UserActor } from "@yarrow/replica";
import type { WriteOptions } from "../api/documents.ts";

/** Options with the actor of their write. There is no default, so that a new kind of write cannot skip the rules. */
export type Acting<Options = WriteOptions> = Options & { readonly by: Actor };

/** The operator or the embedding program. */
export function operator(principal = ""): UserActor {
  return { user: principal, access: "manage", isOperator: true };
}

/** For the options of a method of `Peer`, which may be inherited, or the getters of a class. */
export function asOperator<Options extends WriteOptions>(options: Options | undefined): Acting<Options> {
  const given: WriteOptions = options ?? {};
  const { principal, expects, copies, timeoutMs, signal } = given;
  const common = { principal, expects, copies, timeoutMs, signal, by: operator(principal) };
  return Object.setPrototypeOf({ ...given, ...common }, Object.getPrototypeOf(given) as object) as Acting<Options>;
}
