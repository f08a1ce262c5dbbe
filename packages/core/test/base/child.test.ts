import { PassThrough } from "node:stream";
import { expect, test, vi } from "vitest";
import { pipeChannel } from "../../src/base/threads/child-channel.ts";
import { startInlineThread } from "../../src/base/threads/start-thread.ts";

/** Starts a thread that runs `code` for each message. */
const start = (code) =>
  startInlineThread(
    "test",
    `const { parentPort, workerData: { port } } = process.getBuiltinModule("node:worker_threads");
    port.on("message", ({ job, body }) => { ${code} });
    port.postMessage({ job: 0 });`,
  );

test("[SHR4] a job gets only its own answers, also those sent just before the thread exits", async () => {
  const child = start(`
    parentPort.postMessage({ job, body: "on the shared port" });
    port.postMessage({ job: job + 100, body: "for an unknown job" });
    port.postMessage({ job, body });
    port.postMessage({ job, body: "for a closed job" });
    if (body === "c") process.exit(7);`);
  const answers = [];
  for (const name of "abc") {
    const job = child.open((answer) => {
      job.close();
      answers.push(name + answer);
    });
    job.send(name);
  }
  expect(await child.ended).toEqual({ code: 7 });
  expect(answers).toEqual(["aa", "bb", "cc"]);
});

test.each([
  ["read", null, "unreadable"],
  ["sent", Symbol("x"), "cloned"],
])("[SHR4] a message that cannot be %s ends the thread, and is no answer", async (_, request, reason) => {
  const child = start("port.postMessage(body); port.postMessage({ job, body });");
  const answered = vi.fn<() => void>();
  child.open(answered).send(request);
  expect((await child.ended).error.message).toContain(reason);
  expect(answered).not.toHaveBeenCalled();
});

test.each([1, 2, 7, 1_000])(
  "[SHR4] a pipe carries values and bytes in chunks of %i, and reports other text",
  (size) => {
    const [input, output] = [new PassThrough(), new PassThrough()];
    const { post, listen } = pipeChannel(input, output);
    const sent = ["é\n\u2028", Buffer.from("a\nb"), null, Buffer.of()].map((body, job) => ({ job, body }));
    output.write('tracing has started\nnull\n[1]\n{"job":1,"length":-1}\n');
    for (const envelope of sent) post(envelope);
    const received = [];
    listen((message) => received.push(message));
    const bytes = output.read(output.readableLength);
    for (let at = 0; at < bytes.length; at += size) input.emit("data", bytes.subarray(at, at + size));
    expect(received).toEqual([...Array(4), ...sent]);
  },
);
