/** The route that tells the new name of a renamed document. */
import { z } from "zod";
import { readAlive } from "../../documents/reader.ts";
import { newNamesOf } from "../../features/lineage/index.ts";
import { HttpError } from "../error-reply.ts";
import { route } from "../route.ts";
import type { RouteContext } from "../route.ts";

export const clientIds = z
  .string()
  .regex(/^\d{1,16}(,\d{1,16}){0,15}$/, "must be 1 to 16 Yjs client ids, separated by commas");

export const lineageRoutes = {
  "GET /rename/{name}": route({
    summary: "Find the current name of a document that was renamed",
    right: "read",
    query: {
      clients: clientIds
        .describe("Yjs client ids from your copy. The answer is then a document that contains one of them.")
        .optional(),
    },
    result: z.object({
      to: z
        .string()
        .nullable()
        .describe("Null if it was not renamed, no longer exists, or the caller may not read it."),
      others: z
        .array(z.string())
        .describe("The further names that concurrent renames have given it, if the caller may read any.")
        .optional(),
      pending: z.boolean().describe("The rename or deletion has not fully reached this peer yet. Ask again."),
      incarnation: z
        .int()
        .describe(
          "That of the living document, if it has none of `clients` and this peer may not know of its deletion yet.",
        )
        .optional(),
    }),
    handle: async (context) => {
      const clients = context.query.clients?.split(",").map(Number);
      const { to, pending } = await context.peer.renamedTo(context.name, { clients });
      const [readable = null] = await readableNames(context, to === undefined ? [] : [to]);
      const { store, replica, clock, synced } = context.kernel;
      await synced();
      const further = to === undefined ? [] : newNamesOf(store, context.name, clients).names;
      const living = readable === null && replica.mayLag(clock()) ? readAlive(store, context.name) : undefined;
      const isOther = living !== undefined && !clients?.some((client) => living.clocks.has(client));
      const others = await readableNames(
        context,
        further.filter((one) => readable !== null && one !== to),
      );
      return {
        to: readable,
        ...(others.length > 0 && { others }),
        pending,
        ...(isOther && { incarnation: living.row.incarnation }),
      };
    },
  }),
};

/** Leaves out the names that the caller may not read, because a name can be confidential too. */
export async function readableNames(
  { demand }: Pick<RouteContext<unknown, unknown>, "demand">,
  names: readonly string[],
): Promise<string[]> {
  const readable: string[] = [];
  for (const name of names) {
    await demand("read", { name }).then(() => readable.push(name), unlessForbidden);
  }
  return readable;
}

function unlessForbidden(error: unknown): void {
  if (!(error instanceof HttpError) || ![401, 403].includes(error.status)) throw error;
}
