/** The route from which `yarrow records` gets the keys for the checksums of a CSV export. */
import { YarrowError } from "@yarrow/protocol";
import { z } from "zod";
import { RECORDS_BYTES_MAX, RECORDS_PAGE_MAX } from "../../features/records/limits.ts";
import { exportKeys } from "../../features/records/routes.ts";
import { jsonBody, list, prefixScope, route, text } from "../route.ts";

export const exportKeyRoutes = {
  "POST /records/keys": route({
    summary: "Get the keys that protect the checksums of these records in a CSV export",
    right: "read",
    isRead: true,
    scope: prefixScope,
    query: { prefix: text().describe("A prefix that all the names start with.").optional() },
    body: jsonBody(
      z.strictObject({
        names: z.array(z.string()).max(RECORDS_PAGE_MAX).readonly(),
        id: z.string().describe("The `id` of an earlier answer. Omit it for a new export.").optional(),
      }),
      RECORDS_BYTES_MAX,
    ),
    result: z.object({
      id: z.string().nullable().describe("Names the cluster's secret. Null if the peer lacks it, or cannot store one."),
      keys: list(z.string()).describe("One for each name, unless `id` is null."),
      peer: z.string().describe("Identifies this peer. Only operators get its name."),
    }),
    handle: async ({ kernel, peer, caller, query: { prefix = "" }, body: { names, id } }) => {
      if (!names.every((name) => name.startsWith(prefix)))
        throw new YarrowError("YARROW_NAME_INVALID", `a name does not start with the prefix ${JSON.stringify(prefix)}`);
      const found = await exportKeys(kernel, names, id);
      const shortId = peer.peerId.slice(0, 8);
      const label = caller.user === undefined ? `${peer.status().name} (${shortId})` : shortId;
      return { id: null, keys: [], ...found, peer: label };
    },
  }),
};
