/** The option by which a command reads its user's own write. */
import type { Command } from "commander";

export function waitForOption(command: Command): void {
  command.option(
    "--wait-for <token>",
    "wait until this peer has the write that a consistency token identifies (from `append --token` or `saved()`)",
  );
}
