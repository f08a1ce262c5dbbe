/** Asks the peers about stored copies, with as few requests and tokens as the user's rights allow. */
import { Requester, eachPeer } from "../net/requester.ts";
import type { RequestError } from "../net/requester.ts";
import type { ClientInternals } from "../document/internals.ts";
import { Tokens } from "../net/token.ts";
import { COPIES_PER_REQUEST_MAX } from "../wire/ended-copies.ts";
import type { CopyFates, CopyQuestion } from "../wire/ended-copies.ts";
import { CHECK_ANSWER_MS, CHECK_REFUSALS_MAX, CHECK_REQUESTS_MAX, PREFIX_REFUSALS_MAX } from "./limits.ts";

export interface Question {
  readonly name: string;
  /** Undefined to ask about the name as a whole. */
  readonly about?: Omit<CopyQuestion, "name">;
}

export interface Verdict {
  /** Undefined if the peer knows of no end. */
  readonly fate: "deleted" | "erased" | undefined;
  readonly cluster: string | undefined;
}

export interface Answers<Asked> {
  /** A question that was refused or not reached has none. */
  readonly verdicts: ReadonlyMap<Asked, Verdict>;
  /** Set if asking again may bring more: soon after an `outage`, or once the user has logged in. */
  readonly setback: "outage" | "login" | undefined;
}

interface Reply {
  readonly fates?: CopyFates;
  readonly cluster?: string;
}

/** How close a question is to the name for which a request is admitted. A token often allows more than its scope. */
const SAME_NAME = 0;
const SAME_SCOPE = 1;
const SAME_TOP = 2;
const UNRELATED = 3;

/**
 * With `isFew`, a request has the token of one of its documents. Otherwise it has that of a prefix that the application
 * has used, if there is one, because a token for each of a device's documents would burden the application every day.
 */
export async function askPeers<Asked extends Question>(
  client: ClientInternals,
  questions: readonly Asked[],
  isFew: boolean,
  closed: AbortSignal,
): Promise<Answers<Asked>> {
  const verdicts = new Map<Asked, Verdict>();
  /** The prefix of each refusal. */
  const refusals: string[] = [];
  let setback: Answers<Asked>["setback"];
  /** The greatest distance at which questions still join a request. */
  let reach = UNRELATED;
  let readsName = !!client.tokens.shared.readsName;
  let left = questions;
  for (let count = 0; left.length && count < CHECK_REQUESTS_MAX && refusals.length < CHECK_REFUSALS_MAX; count++) {
    // The request is admitted for this name. If it were always the same, its refusal would hide the others permanently.
    const { name } = left[Math.floor(Math.random() * left.length)]!;
    const top = topOf(name);
    const prefix = isFew ? undefined : longestPrefixOf(name, client.tokens.prefixes);
    const distanceOf = (other: Question): number => {
      if (other.name === name) return SAME_NAME;
      if (topOf(other.name) !== top) return UNRELATED;
      const isInScope = prefix === undefined ? !readsName : other.name.startsWith(prefix);
      return isInScope ? SAME_SCOPE : SAME_TOP;
    };
    const batch = nearest(left, distanceOf, reach);
    // The refusal of an old copy's name must not cost the page a token that it is using.
    const tokens = isFew ? client.tokens : new Tokens(client.token);
    const token = prefix === undefined ? tokens.forDocument(() => name) : tokens.forScope({ prefix });
    try {
      const { fates, cluster } = await send(new Requester(client.peers, token, CHECK_ANSWER_MS, closed), name, batch);
      const [erased, deleted, unchecked] = [new Set(fates.erased), new Set(fates.deleted), new Set(fates.unchecked)];
      readsName ||= !!tokens.shared.readsName;
      const others: Asked[] = [];
      for (const [at, question] of batch.entries()) {
        const fate = erased.has(at) ? "erased" : deleted.has(at) ? "deleted" : undefined;
        if (!unchecked.has(at)) verdicts.set(question, { fate, cluster });
        // Another token or space may have the answer.
        else if (distanceOf(question) > SAME_SCOPE) others.push(question);
      }
      const joined = batch.filter((question) => distanceOf(question) > SAME_SCOPE);
      if (others.length && others.length === joined.length) reach = distanceOf(others[0]!) - 1;
      const asked = new Set(batch);
      left = [...left.filter((question) => !asked.has(question)), ...others];
    } catch (failure) {
      const { code, status } = failure as RequestError;
      if (!status && code !== "token") return { verdicts, setback: "outage" };
      if (status === 429 || status! >= 500) setback = "outage";
      else if (status === 401 || code === "token") setback ??= "login";
      refusals.push(top);
      const isOver = refusals.filter((other) => other === top).length >= PREFIX_REFUSALS_MAX;
      left = left.filter((other) => (isOver ? topOf(other.name) !== top : other.name !== name));
    }
  }
  return { verdicts, setback: setback === "login" && verdicts.size ? undefined : setback };
}

/** Errors: a {@link RequestError}. A peer's refusal takes precedence over another's silence. */
async function send(requester: Requester, name: string, batch: readonly Question[]): Promise<Required<Reply>> {
  const copies = batch.map((one) => (one.about ? { name: one.name, ...one.about } : one.name));
  const headers = { "content-type": "application/json" };
  const call = { method: "POST", query: { name }, headers, body: JSON.stringify({ copies }) };
  let error: RequestError | undefined;
  for (const _ of eachPeer(requester)) {
    try {
      const reply = await requester.json<Reply>(await requester.send("changes", call));
      if (reply.fates) return reply as Required<Reply>;
    } catch (failure) {
      if (!error?.status) error = failure as RequestError;
      if (["denied", "token"].includes((failure as RequestError).code)) throw failure;
    }
  }
  throw error ?? new Error("no peer answered");
}

/** The first segment of a name with its slash, which may be a space, or else nothing. */
function topOf(name: string): string {
  return name.slice(0, name.indexOf("/") + 1);
}

function longestPrefixOf(name: string, prefixes: ReadonlySet<string>): string | undefined {
  for (let end = name.length; end >= 0; end--) if (prefixes.has(name.slice(0, end))) return name.slice(0, end);
  return undefined;
}

/** The questions for one request, nearest first. */
function nearest<Asked>(questions: readonly Asked[], distanceOf: (one: Asked) => number, reach: number): Asked[] {
  const byDistance = Array.from({ length: reach + 1 }, (): Asked[] => []);
  for (const question of questions) byDistance[distanceOf(question)]?.push(question);
  return byDistance.flat().slice(0, COPIES_PER_REQUEST_MAX);
}
