/** Compares today's commands, settings and routes with the `interface.json` of a release. */
import { expect } from "vitest";
import { ROUTES } from "@yarrow/core/src/http/route-list.ts";
import { CONFIG_KEYS } from "@yarrow/peer/src/config/config-schema.ts";
import { createProgram } from "@yarrow/peer/src/program.ts";

const including = (words) => expect.arrayContaining(words.split(" ").filter(Boolean));

export async function expectInterface(released) {
  expect(CONFIG_KEYS).toEqual(including(released.settings));
  for (const [route, parameters] of Object.entries(released.routes))
    expect(Object.keys(ROUTES[route].query.shape), route).toEqual(including(parameters));
  for (const [path, options] of Object.entries(released.commands)) {
    const words = path.split(" ");
    let command = await createProgram(words, () => undefined);
    for (const word of words) command = command.commands.find((one) => one.name() === word);
    const flags = command.options.map(({ long }) => long);
    expect(flags, path).toEqual(including(options));
  }
}
