/** Routes that copy and rename documents. Both also need the right to write the target. */
import { checkName } from "@yarrow/replica";
import { z } from "zod";
import type { CopyOptions } from "../../documents/copy.ts";
import { refuseHistory } from "../guard.ts";
import { actorOf, route, text, waiting, whole } from "../route.ts";
import type { RouteContext } from "../route.ts";

const target = {
  to: text().describe("The new name. It must not exist, and the caller needs the right to write it."),
  copies: whole(0, 1_000).describe("Wait until this many other peers have the new document.").optional(),
  timeoutMs: waiting.describe("How long to wait for each write, in milliseconds.").optional(),
};

const result = z.object({ token: text().describe("A consistency token for the new document.") });

export const copyRoutes = {
  "POST /copy/{name}": route({
    summary: "Copy a document's current content to a new name",
    right: "read",
    conditional: true,
    query: {
      ...target,
      principal: text().describe("The author to record. Ignored for authenticated users.").optional(),
    },
    result,
    handle: async (context) =>
      context.features.copier.copy(context.name, context.query.to, await authorizeTarget(context)),
  }),

  "POST /rename/{name}": route({
    summary: "Rename a document on all peers; repeat the request to finish an interrupted rename",
    right: "manage",
    conditional: true,
    query: target,
    result,
    handle: async (context) =>
      context.features.deletions.rename(context.name, context.query.to, {
        ...(await authorizeTarget(context, true)),
        sourceBy: context.by,
      }),
  }),
};

/** Runs before either document is looked at, so that a refusal does not reveal whether they exist. */
async function authorizeTarget(
  context: RouteContext<z.output<z.ZodObject<typeof target>>, undefined>,
  movesHistory = false,
): Promise<CopyOptions> {
  const { query, names, caller, demand, countBytes, principal, expects, signal } = context;
  checkName(query.to);
  const atTarget = await demand("write", { name: query.to });
  // Otherwise a user could move a document to a name whose history they may read.
  if (movesHistory && caller.history === false && atTarget.history !== false) throw refuseHistory();
  names.checkTarget(query.to);
  await context.features.deletions.earlier([query.to]);
  await context.features.loader?.load(query.to, signal);
  const by = actorOf(atTarget, principal);
  return { by, copies: query.copies, timeoutMs: query.timeoutMs, principal, expects, signal, onWrite: countBytes };
}
