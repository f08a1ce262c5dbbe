/** The option by which a command reads its user's own write. */
import { Option } from "commander";
import type { Command } from "commander";

/** Adds `--wait-for`, and `--after` as a hidden second name for it. */
export function waitForOption(command: Command): void {
  command
    .option(
      "--wait-for <token>",
      "wait until this peer has the write that a consistency token identifies (from `append --token` or `saved()`)",
    )
    .addOption(new Option("--after <token>").hideHelp())
    .on("option:after", (token: string) => command.setOptionValueWithSource("waitFor", token, "cli"));
}
