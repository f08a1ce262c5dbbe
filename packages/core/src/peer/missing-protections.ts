/** What a running peer does about the protections that it lacks: it reports them, and refuses the clients that they concern. */
import { describeMissing, MARK_NAMES, PROTECTIONS } from "@yarrow/protocol";
import type { MarkName } from "@yarrow/protocol";
import type { SessionEvent } from "@yarrow/relay";
import type { Fact, SubscriberId } from "@yarrow/replica";
import type { Problems } from "../base/monitoring/problems.ts";
import type { SessionInput } from "../features/loading/index.ts";
import { CLOSE_TRY_LATER } from "../sessions/rejections.ts";
import type { SessionSockets } from "../sessions/session-sockets.ts";
import type { FolderMarks } from "./folder-marks.ts";
import type { CheckedOptions } from "./options.ts";

interface MissingProtectionsParts {
  readonly options: CheckedOptions;
  readonly marks: FolderMarks;
  readonly problems: Problems;
  readonly sessions: () => SessionSockets;
  readonly isFollower: () => boolean;
  /** Whether a document with this name has ever existed. */
  readonly isKnown: (name: string) => boolean;
}

export class MissingProtections {
  readonly #parts: MissingProtectionsParts;
  /** A job takes its cluster's marks too, and has no use for them until a client comes. */
  #expectsClients: boolean;

  constructor(parts: MissingProtectionsParts) {
    this.#parts = parts;
    this.#expectsClients = parts.options.listen !== undefined;
    parts.marks.onLearned = () => queueMicrotask(() => this.update());
  }

  /** A link's opening may have brought marks, which must apply before the content behind it is delivered. */
  observe(fact: Fact): void {
    if (fact.kind === "link-up" || fact.kind === "role") this.update();
  }

  /** Reports the problems, and closes the sessions that were admitted before the cluster's login was known. */
  update(): void {
    const { marks, problems, sessions } = this.#parts;
    for (const name of MARK_NAMES) {
      if (this.#isProblem(name)) problems.report(PROTECTIONS[name].problem, describeMissing(name));
      else problems.end(PROTECTIONS[name].problem);
    }
    if (marks.lacks("auth")) sessions().sendElsewhere("this peer lacks the login of its cluster");
  }

  /** Call it for a client. Returns whether the lack of this protection refuses it. */
  refuses(name: MarkName): boolean {
    if (!this.#matters(name)) return false;
    if (this.#expectsClients) return true;
    this.#expectsClients = true;
    queueMicrotask(() => this.update());
    return true;
  }

  /** Why an admitted client's request is refused, if it is. */
  readonly refusal = (name: string | undefined, isWrite: boolean): string | undefined => {
    if (isWrite && this.refuses("validate")) return describeMissing("validate");
    const isUnloaded = name !== undefined && this.refuses("load-url") && !this.#parts.isKnown(name);
    return isUnloaded ? describeMissing("load-url") : undefined;
  };

  /**
   * Closes the sessions of documents that were never loaded. That waits for their first frame, because until then a
   * connection may turn out to carry other documents.
   */
  guardSessions(engine: SessionInput): SessionInput {
    const silent = new Map<SubscriberId, string>();
    const passes = (event: SessionEvent): boolean => {
      // Only the sessions of sockets have this member. Those of embedded handles lack it.
      if (event.type === "session-opened" && event.isBridge === false) silent.set(event.session, event.name);
      if (event.type === "session-closed") silent.delete(event.session);
      if (event.type !== "session-frame" || !silent.has(event.session)) return true;
      if (this.refusal(silent.get(event.session), false) === undefined) return silent.delete(event.session);
      this.#parts.sessions().close(event.session, CLOSE_TRY_LATER, "this peer cannot load documents; try again later");
      return false;
    };
    return {
      submit: (event) => void (passes(event) && engine.submit(event)),
      receive: (event, bytes) => void (passes(event) && engine.receive(event, bytes)),
    };
  }

  /** A follower refuses all writes anyway. */
  #matters(name: MarkName): boolean {
    return this.#parts.marks.lacks(name) && !(name === "validate" && this.#parts.isFollower());
  }

  #isProblem(name: MarkName): boolean {
    const { options, marks } = this.#parts;
    if (!this.#matters(name)) return false;
    if (!("refusesClients" in PROTECTIONS[name])) return true;
    return options.mayHaveClients && (this.#expectsClients || marks.hasLost(name));
  }
}
