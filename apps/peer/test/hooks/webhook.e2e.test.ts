import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { byName, SECRET, startReceiver } from "@yarrow/core/test/features/consumers/receiver.ts";
import { eventually, run, Workbench } from "../helpers/command.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

async function serve(folder, receiver, ...words) {
  const data = join(bench.folder, folder);
  const where = ["--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0", "--cluster", "test"];
  const running = await bench.start(["serve", ...where, "--webhook", receiver.url, ...words], {
    YARROW_WEBHOOK_SECRET: SECRET,
  });
  const { url, admin } = running.announced;
  const authorization = `Bearer ${readFileSync(join(data, "admin.token"), "utf8").trim()}`;
  const ask = async (path, init = {}) => {
    const response = await fetch(admin + path, { ...init, headers: { authorization, "content-type": "text/plain" } });
    expect(response.ok).toBe(true);
    return response.text();
  };
  const status = async () => JSON.parse(await ask("/status"));
  const put = (name) => ask(`/documents/${name}?root=text`, { method: "PUT", body: name });
  return { running, data, url, ask, status, put };
}

const waitFor = (peer, condition) => eventually(peer.status, (status) => condition(status.consumers[0], status));

test("[HOOK2] 500 documents, a receiver outage and a peer killed in mid-delivery: none missed, few twice", async () => {
  const receiver = await startReceiver();
  receiver.respond = (_, response) => void response.destroy();
  const a = await serve("a", receiver);
  const peers = [a, await serve("b", receiver, "--peer", a.url), await serve("c", receiver, "--peer", a.url)];
  for (const peer of peers) await waitFor(peer, (webhook, { state }) => webhook.peers === 3 && state === "ready");
  const names = Array.from({ length: 500 }, (_, index) => `doc-${index}`);
  for (let from = 0; from < names.length; from += 100) {
    await Promise.all(names.slice(from, from + 100).map((name, index) => peers[index % 3].put(name)));
  }
  for (const peer of peers) await waitFor(peer, ({ waiting }, { problems }) => waiting === 500 && problems.length > 0);

  // The receiver returns, and delays its responses after 100 events, so the busiest peer dies with requests in flight.
  const killed = Promise.withResolvers();
  receiver.respond = async (event, response) => {
    if (receiver.accepted.length < 100) return 200;
    receiver.accepted.push(event);
    await killed.promise;
    response.end();
    return undefined;
  };
  await eventually(
    async () => receiver.accepted.length,
    (count) => count > 100,
  );
  const delivered = await Promise.all(peers.map(async (peer) => (await peer.status()).consumers[0].delivered));
  const [victim] = peers.splice(delivered.indexOf(Math.max(...delivered)), 1);
  await victim.running.end("SIGKILL");
  receiver.respond = () => 200;
  killed.resolve();

  for (const peer of peers) await waitFor(peer, ({ waiting }, { problems }) => waiting + problems.length === 0);
  expect([...new Set(receiver.names())]).toEqual(names.sort(byName));
  expect(receiver.accepted.length).toBeLessThanOrEqual(525);
});

test("[HOOK2] a frozen peer does not stop the others from delivering", async () => {
  const receiver = await startReceiver();
  const a = await serve("awake", receiver);
  const frozen = await serve("frozen", receiver, "--peer", a.url);
  await waitFor(a, (webhook) => webhook.peers === 2);
  frozen.running.child.kill("SIGSTOP");
  await a.put("one");
  await waitFor(a, ({ delivered, peers }) => delivered === 1 && peers === 1);
  expect(receiver.names()).toEqual(["one"]);
  frozen.running.child.kill("SIGCONT");
  await waitFor(a, (webhook) => webhook.peers === 2);
});

test("[HOOK3] events survive kill -9, and a failing webhook shows in status, log and metrics", async () => {
  const receiver = await startReceiver();
  receiver.respond = () => 503;
  const first = await serve("alone", receiver, "--webhook-prefix", "team-", "--webhook-debounce", "10ms");
  await Promise.all([first.put("team-1"), first.put("other")]);
  await first.running.until(() => first.running.stderr.includes("the webhook is failing"));
  const { stdout } = await run(["status", "--data", first.data]);
  expect(stdout).toMatch(/webhook +http:\/\/127.0.0.1:\d+; 0 delivered here; .* 1 document waiting; team-1: HTTP 503/);
  const metrics = await first.ask("/metrics");
  expect(metrics).toMatch(/^yarrow_webhook_waiting_documents 1$/m);
  expect(metrics).toMatch(/^yarrow_problem\{part="webhook"\} 1$/m);
  expect(stdout + metrics + first.running.stderr).not.toMatch(new RegExp(`unknown variable|${SECRET.slice(6, 30)}`));
  await first.put("team-2");
  await first.running.end("SIGKILL");

  receiver.respond = () => 200;
  const second = await serve("alone", receiver, "--webhook-prefix", "team-");
  await waitFor(second, ({ delivered, waiting }) => delivered > 0 && waiting === 0);
  expect(receiver.names()).toEqual(["team-1", "team-2"]);
});

test("--webhook without a secret fails and says how to make one", async () => {
  const { code, stderr } = await run([
    "serve",
    "--data",
    join(bench.folder, "none"),
    "--webhook",
    "http://127.0.0.1:1",
  ]);
  expect(code).toBe(2);
  expect(stderr).toContain("YARROW_WEBHOOK_SECRET");
});
