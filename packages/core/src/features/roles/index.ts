/** Promotes and demotes a running peer. */
import { YarrowError } from "@yarrow/protocol";
import type { Role } from "@yarrow/protocol";
import type { RoleSet, SetRole } from "@yarrow/replica";
import { atMost } from "../../base/concurrency/at-most.ts";
import { NameLocks } from "../../base/concurrency/name-locks.ts";
import type { Kernel, Uses } from "../../documents/kernel.ts";
import type { AuthorRecorder } from "../authors/index.ts";
import { Demotion } from "./demotion.ts";
import type { DemotionParts } from "./demotion.ts";

interface RolesParts extends Pick<Kernel, "requests" | "isFollower" | "closing">, DemotionParts {
  readonly authors: AuthorRecorder;
  /** How long a demotion waits for the search for conflicts. */
  readonly searchMs: number;
}

export class Roles {
  readonly demotion: Demotion;
  readonly #parts: RolesParts;
  readonly #changes = new NameLocks();

  constructor(kernel: Kernel, uses: Uses<RolesParts>) {
    this.#parts = { ...kernel, ...uses };
    this.demotion = new Demotion(this.#parts);
  }

  /** A follower cannot record conflicts or authors, so a writer first refuses users' edits, and records those that are due. */
  set(role: Role): Promise<void> {
    const { requests, queue, conflicts, authors, searchMs, isFollower, closing } = this.#parts;
    const ask = async (preparing: Pick<SetRole, "isPreparing">): Promise<void> => {
      const { failure } = await requests.ask<RoleSet>((request) => ({ type: "set-role", request, role, ...preparing }));
      if (failure !== undefined) throw new YarrowError(failure.code, failure.detail);
    };
    return this.#changes.hold("", undefined, async () => {
      if (role === "follower" && !isFollower()) {
        await ask({ isPreparing: true });
        await atMost(searchMs, conflicts.finish());
        await authors.flush();
        // The recorded authors are rows too, and a follower's mark covers only the rows that the recorder has read.
        await authors.flush();
        closing.throwIfAborted();
        conflicts.noteDemotion();
        queue.writeMarks();
      }
      await ask({});
      // The confirmation waits for the searches that have become due meanwhile.
      if (role === "follower") void conflicts.finish();
    });
  }
}
