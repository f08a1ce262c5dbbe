/** An issuer's authorization policy: which verified tokens are meant for this peer, and what their claims allow. */
import type { JWTPayload } from "jose";
import type { Access } from "../api/auth.ts";
import { identifierOf, valuesOf } from "./claims.ts";
import { accessTo, areRights, LEVELS } from "./document-rights.ts";
import { NameTemplate, templateProblem } from "./name-template.ts";

/** Conditions on claims. Every listed claim must have, or contain, one of the values given for it. */
export type ClaimConditions = Readonly<
  Record<string, string | number | boolean | readonly (string | number | boolean)[]>
>;

export interface ClaimRule {
  /** The rule applies to tokens that meet these conditions: `{ "realm_access.roles": "admin" }`. */
  readonly when: ClaimConditions;
  /** What those tokens may do, in the same form as the issuer's `documents`. */
  readonly documents: Readonly<Record<string, string>>;
  /** Lets those tokens read the history of these documents at the level `read` too. */
  readonly history?: true;
}

export interface ClaimOptions {
  /** The accepted values of `aud`. A token without `aud` is matched by its `azp` or `client_id`. */
  readonly audience?: string | readonly string[];
  /** The accepted OAuth clients, from `azp`, `client_id`, `appid` or `cid`. Use it with or instead of `audience`. */
  readonly client?: string | readonly string[];
  /** Further conditions that every token must meet: `{ token_use: "access" }`. */
  readonly require?: ClaimConditions;
  /**
   * What users may do, by name template: `{ "org/{org_id}/*": "write" }`. `{a.b}` names a nested claim. Without
   * `documents` and `rules`, the token's own `docs` claim decides.
   */
  readonly documents?: Readonly<Record<string, string>>;
  /** Lets all tokens read the history at the level `read` too. A token's own claim `history: false` still hides it. */
  readonly history?: true;
  /** Additional rights for tokens with certain roles, groups or scopes. */
  readonly rules?: readonly ClaimRule[];
  /** The claims whose values may be group paths such as `/sales/emea`. Default `["groups"]`. */
  readonly paths?: readonly string[];
}

interface Right {
  readonly when: ClaimConditions;
  readonly template: NameTemplate;
  readonly access: Access;
  readonly hasHistory: boolean;
}

/** Where providers name the OAuth client: OpenID Connect, RFC 9068 and Cognito, Entra v1, Okta. The first present counts. */
const CLIENT_CLAIMS = ["azp", "client_id", "appid", "cid"];
/** The longest quoted claim in a refusal. A WebSocket close reason holds only 123 bytes. */
export const QUOTE_LENGTH_MAX = 72;

export class ClaimPolicy {
  readonly #options: ClaimOptions;
  /** Undefined if the token's `docs` claim decides. */
  readonly #rights: readonly Right[] | undefined;

  /** Throws the result of `fail` for an invalid option. */
  constructor(options: ClaimOptions, fail: (problem: string) => Error) {
    const { documents, rules, paths = ["groups"] } = options;
    this.#options = options;
    if (rules?.some(({ when }) => Object.keys(when ?? {}).length === 0))
      throw fail("every rule needs a condition under `when`");
    // False would seem to hide the history from writers.
    const histories: readonly unknown[] = [options, ...(rules ?? [])].map(({ history }) => history);
    if (histories.some((history) => history !== undefined && history !== true))
      throw fail("history can only be true; to hide the history from a writer, add history: false to their token");
    if (documents === undefined && rules === undefined) return;
    const forAll: ClaimRule = { when: {}, documents: documents ?? {} };
    this.#rights = [forAll, ...(rules ?? [])].flatMap((rule) =>
      Object.entries(rule.documents ?? {}).map(([text, level]) => {
        const access = LEVELS.find((known) => known === level);
        const problem = templateProblem(text);
        if (problem !== undefined) throw fail(`"${text}": ${problem}`);
        if (access === undefined) throw fail(`"${text}": the level must be one of ${LEVELS.join(", ")}`);
        return { when: rule.when, template: new NameTemplate(text, paths), access, hasHistory: rule.history === true };
      }),
    );
  }

  /** Why a correctly signed token is not meant for this peer, or undefined if it is. */
  mismatch(claims: JWTPayload): string | undefined {
    const { audience, client, require = {} } = this.#options;
    const party = claims[CLIENT_CLAIMS.find((claim) => claims[claim] !== undefined) ?? "azp"];
    const meantFor = claims.aud ?? party;
    if (audience !== undefined && !overlap(meantFor, audience))
      return `the token is for another audience: ${quoted(meantFor)}`;
    if (client !== undefined && !overlap(party, client)) return `the token is for another client: ${quoted(party)}`;
    const unmet = firstUnmet(require, claims);
    return unmet === undefined
      ? undefined
      : `the token lacks the required value of ${unmet.slice(0, QUOTE_LENGTH_MAX)}`;
  }

  /** The highest level that the token has for a document, or for all documents if `name` is undefined. */
  accessTo(name: string | undefined, claims: JWTPayload): Access | undefined {
    if (this.#rights === undefined) return accessTo(claims["docs"], name);
    const granted = this.#rightsOf(claims).filter(({ template }) => template.covers(name, claims));
    return LEVELS.findLast((level) => granted.some(({ access }) => access === level));
  }

  /** Whether the issuer's settings give the token the history of a document, or of all if `name` is undefined. */
  grantsHistory(name: string | undefined, claims: JWTPayload): boolean {
    if (this.#options.history === true) return true;
    const rights = this.#rights?.filter(({ hasHistory }) => hasHistory) ?? [];
    return rights.some(({ when, template }) => firstUnmet(when, claims) === undefined && template.covers(name, claims));
  }

  /** The claims that could grant access but have no usable value in this token. */
  unusableClaims(claims: JWTPayload): readonly string[] {
    if (this.#rights === undefined) return areRights(claims["docs"]) ? [] : ["docs"];
    return [...new Set(this.#rightsOf(claims).flatMap(({ template }) => template.unusableClaims(claims)))];
  }

  #rightsOf(claims: JWTPayload): readonly Right[] {
    return (this.#rights ?? []).filter(({ when }) => firstUnmet(when, claims) === undefined);
  }
}

/** A claim's value, shortened to fit into a refusal. */
export function quoted(claim: unknown): string {
  return JSON.stringify(claim ?? "").slice(0, QUOTE_LENGTH_MAX);
}

function overlap(given: unknown, accepted: string | readonly string[]): boolean {
  const values: readonly unknown[] = [given].flat();
  return [accepted].flat().some((value) => value !== "" && values.includes(value));
}

/** Values are compared as text, because some providers write `"true"` or `"7"` for `true` or `7`. */
function firstUnmet(conditions: ClaimConditions, claims: JWTPayload): string | undefined {
  return Object.keys(conditions).find((claim) => {
    const values = valuesOf(claims, claim).flatMap(asText);
    return ![conditions[claim]]
      .flat()
      .flatMap(asText)
      .some((wanted) => values.includes(wanted));
  });
}

function asText(value: unknown): string | [] {
  return typeof value === "boolean" ? String(value) : (identifierOf(value) ?? []);
}
