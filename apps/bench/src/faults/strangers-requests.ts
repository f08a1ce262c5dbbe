/** A process that sends WebSocket upgrade requests with invalid tokens, each on a new connection. */
import { connect } from "node:net";
import { answerQuestions } from "../clients/crowd.ts";
import { pause, waitUntil } from "../waiting.ts";

export interface FloodQuestion {
  readonly port: number;
  readonly perSecond: number;
  readonly seconds: number;
  /** Give each request a different forwarded client address. */
  readonly fromEverywhere: boolean;
}

export interface FloodAnswer {
  readonly knocks: number;
  /** Requests that got a response, even a delayed one. */
  readonly answered: number;
}

/** A token with an invalid signature. */
const TOKEN = ["eyJhbGciOiJFUzI1NiJ9", "eyJkb2NzIjp7IioiOiJ3cml0ZSJ9LCJzdWIiOiJldmUiLCJleHAiOjk5OTk5OTk5OTl9"].join(
  ".",
);
/** A request counts as unanswered after this long. */
const RESPONSE_TIMEOUT_MS = 10_000;
const SIGNATURE_CHARS = 86;

answerQuestions(async ({ port, perSecond, seconds, fromEverywhere }: FloodQuestion): Promise<FloodAnswer> => {
  let [knocks, answered] = [0, 0];
  const startedAt = performance.now();
  const total = perSecond * seconds;
  while (knocks < total) {
    const due = Math.min(total, Math.floor(((performance.now() - startedAt) / 1_000) * perSecond) + 1);
    for (; knocks < due; knocks++) knock(port, knocks, fromEverywhere, () => answered++);
    await pause(1);
  }
  await waitUntil(() => answered === knocks, { timeoutMs: RESPONSE_TIMEOUT_MS }).catch(() => undefined);
  return { knocks, answered };
});

function knock(port: number, count: number, fromEverywhere: boolean, answered: () => void): void {
  const from = fromEverywhere ? `X-Forwarded-For: 10.${count >> 16}.${(count >> 8) & 255}.${count & 255}\r\n` : "";
  const token = `${TOKEN}.${String(count).padStart(SIGNATURE_CHARS, "A")}`;
  const socket = connect(port, "127.0.0.1", () =>
    socket.write(
      `GET /notes?token=${token} HTTP/1.1\r\nHost: x\r\n${from}Connection: Upgrade\r\nUpgrade: websocket\r\n` +
        "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n",
    ),
  );
  socket.on("error", () => undefined);
  socket.once("data", () => {
    answered();
    socket.destroy();
  });
}
