/** Routes that the console and `yarrow console` need, and that any monitor may use. */
import { PRINCIPAL_BYTES_MAX, YarrowError } from "@yarrow/protocol";
import { z } from "zod";
import { hostRoute, nothing, text } from "./route.ts";

export const consoleRoutes = {
  "POST /links/probe": hostRoute({
    summary: "Ping every open link now, so that `unansweredMs` in the status reveals a silent link",
    right: "observe",
    result: nothing,
    handle: ({ probeLinks }) => {
      probeLinks();
      return null;
    },
  }),

  "POST /console-url": hostRoute({
    summary: "Create a URL that opens the console",
    right: "operate",
    result: z.object({
      url: z.string().describe("If authentication is on, it contains a one-time code that is valid for five minutes."),
    }),
    handle: ({ consoleUrl }) => ({ url: consoleUrl() ?? noConsole() }),
  }),

  "POST /console-url/write": hostRoute({
    summary: "Create a URL that opens the console with the right to patch, delete, revert and resolve conflicts",
    right: "operate",
    query: {
      principal: text()
        .refine(
          (name) => name !== "" && Buffer.byteLength(name) <= PRINCIPAL_BYTES_MAX,
          `must have 1 to ${PRINCIPAL_BYTES_MAX} bytes`,
        )
        .describe("The author of the changes. Default `console`.")
        .optional(),
    },
    result: z.object({ url: z.string().describe("It contains a one-time code that is valid for five minutes.") }),
    handle: ({ consoleUrl, principal }) => ({ url: consoleUrl(principal || "console") ?? noConsole() }),
  }),
};

function noConsole(): never {
  throw new YarrowError("YARROW_CONFIG_INVALID", "this peer has no console, because it has no open admin address", {
    hint: "Start it with --admin 127.0.0.1:PORT. If it has that setting, `yarrow status` shows why the address is not open.",
  });
}
