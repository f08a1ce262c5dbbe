/** Runs clients in a child process, so that they do not share an event loop with the writer they are timing. */
import { fork } from "node:child_process";
import { fileURLToPath } from "node:url";
import { kill, track } from "../servers/processes.ts";
import { within } from "../waiting.ts";

const ANSWER_TIMEOUT_MS = 60_000;

/** Sends requests to the child process, one at a time. */
export interface Crowd<Question, Answer> extends AsyncDisposable {
  readonly pid: number;
  ask(question: Question): Promise<Answer>;
}

/** Starts the module `name`, a path below `src`, as a child process that answers requests. */
export function startCrowd<Question extends object, Answer>(
  name: string,
  timeoutMs = ANSWER_TIMEOUT_MS,
): Crowd<Question, Answer> {
  // Run the compiled module from a build, and the source module in tests.
  const extension = import.meta.url.endsWith(".ts") ? "ts" : "js";
  const child = fork(fileURLToPath(new URL(`../${name}.${extension}`, import.meta.url)), {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
  });
  track(child);
  return {
    pid: child.pid ?? 0,
    ask: (question) => {
      const answer = new Promise<Answer>((resolve, reject) => {
        const ended = () => reject(new Error(`${name} ended before it answered.`));
        child.once("exit", ended);
        child.once("message", (message) => {
          child.off("exit", ended);
          resolve(message as Answer);
        });
      });
      child.send(question);
      return within(answer, timeoutMs, `an answer of ${name}`);
    },
    [Symbol.asyncDispose]: () => kill(child, "SIGKILL"),
  };
}

/** The child's side of {@link startCrowd}. Answers requests in order, and exits with the error if one fails. */
export function answerQuestions(answer: (question: never) => Promise<object>): void {
  process.on("message", async (question) => {
    try {
      process.send?.(await answer(question as never));
    } catch (error) {
      console.error(error);
      process.exit(1);
    }
  });
  process.once("disconnect", () => process.exit(0));
}
