/** Stops each operation after each of its commits; see README.md. */
import { expect, it } from "vitest";
import { IS_FULL_RUN, LONG } from "@yarrow/testing/rounds";
import { OPERATIONS } from "./operations.ts";
import { SHORT, sweep } from "./run.ts";

const LENGTH = IS_FULL_RUN ? {} : SHORT;
const SWEPT = IS_FULL_RUN ? OPERATIONS : OPERATIONS.filter(({ name }) => name === "rename");

it.each(SWEPT.map((operation, index) => [operation.name, operation, index + 1]))(
  "[FLT1] a stop after any commit of an operation loses nothing: %s",
  LONG,
  async (_name, operation, seed) => {
    await expect(sweep(operation, seed, LENGTH)).resolves.toBeUndefined();
  },
);
