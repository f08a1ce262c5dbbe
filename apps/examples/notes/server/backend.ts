/** The backend: serves the page, logs users in, issues their access tokens and starts jobs. It stores no notes. */
import { createHash, randomUUID, timingSafeEqual } from "node:crypto";
import type { KeyObject } from "node:crypto";
import { join } from "node:path";
import type { PeerFetch } from "@yarrow/client/extras";
import cookieSession from "cookie-session";
import express from "express";
import type { ErrorRequestHandler, Express, Router } from "express";
import { connectAs, signToken } from "./access.ts";
import { PROOFREADER, acceptDraft, createDraft, discardDraft, proofread, undoWrite } from "./proofreader.ts";

interface Settings {
  readonly peers: readonly string[];
  readonly privateKey: KeyObject;
  /** One password for all users. Replace `/api/login` with your own accounts or identity provider. */
  readonly password: string;
}

const SESSION_MS = 30 * 24 * 3_600_000;
const USER_LENGTH_MAX = 40;

export function createBackend({ peers, privateKey, password }: Settings): Express {
  const app = express();
  const cookieKey = hash(privateKey.export({ type: "pkcs8", format: "pem" })).toString("hex");

  app.use(express.static(join(import.meta.dirname, "../dist")));
  app.use(express.json(), cookieSession({ name: "notes", keys: [cookieKey], sameSite: "strict", maxAge: SESSION_MS }));

  app.post("/api/login", (request, response) => {
    const user = textField(request.body, "user").trim();
    if (user === "" || user.length > USER_LENGTH_MAX || !user.isWellFormed() || user === PROOFREADER) {
      response.status(400).json({ error: `Choose another name, of 1 to ${USER_LENGTH_MAX} characters.` });
    } else if (timingSafeEqual(hash(textField(request.body, "password")), hash(password))) {
      const key = randomUUID();
      request.session = { user, key };
      response.json({ user, key, peers });
    } else response.status(401).json({ error: "The password is wrong." });
  });

  app.post("/api/logout", (request, response) => {
    request.session = null;
    response.end();
  });

  // The page names its user, because another tab may have replaced the cookie by logging in as a different one. It also
  // sends the key, which a logout deletes even if it cannot reach this server to remove the cookie.
  app.use("/api", (request, response, next) => {
    if (["user", "key"].every((field) => request.session?.[field] === textField(request.body, field))) next();
    else response.status(401).json({ error: "Your session has expired. Sign in again." });
  });

  app.post("/api/token", async (request, response) => {
    response.send(await signToken(textField(request.body, "user"), privateKey));
  });

  app.use("/api", reviewRoutes(connectAs(PROOFREADER, peers, privateKey)));

  // Notes are addressed after the #, so any other path is a mistake.
  app.get("/*path", (_request, response) => response.status(404).send('No such page. <a href="/">Open Notes</a>'));

  return app.use(reportError);
}

/** All users may edit all notes. If yours may not, check the user's rights to the note and its draft in each route. */
function reviewRoutes(api: PeerFetch): Router {
  const router = express.Router();
  const route = (path: string, run: (field: (key: string) => string) => Promise<unknown>): void => {
    router.post(path, async (request, response) => {
      response.json((await run((key) => textField(request.body, key))) ?? {});
    });
  };
  route("/draft", (field) => createDraft(api, field("name"), field("user")));
  route("/proofread", async (field) => ({ corrections: await proofread(api, field("version")) }));
  route("/accept", (field) => acceptDraft(api, field("name"), field("version")));
  route("/discard", (field) => discardDraft(api, field("name"), field("version")));
  route("/undo", (field) =>
    undoWrite(api, field("name"), { baseBefore: field("baseBefore"), baseAfter: field("baseAfter") }),
  );
  return router;
}

const reportError: ErrorRequestHandler = (error: Error & { status?: number }, _request, response, _next) => {
  response.status(error.status ?? 500).json({ error: error.message });
};

function textField(body: unknown, key: string): string {
  const value = (body as Record<string, unknown> | undefined)?.[key];
  return typeof value === "string" ? value : "";
}

function hash(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
