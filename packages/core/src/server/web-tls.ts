/** The TLS server for clients. It uses the operator's certificate, and reloads it when the files change. */
import { createServer } from "node:tls";
import type { Server } from "node:tls";
import { LINK_SETUP_MS_MAX } from "../base/limits.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import type { Problems } from "../base/monitoring/problems.ts";
import type { Certificate } from "../base/network/certificate.ts";
import { followFiles } from "../base/files/watch-files.ts";

/** How often the certificate's expiry is checked. */
const LOOK_MS = 60_000;

/**
 * Returns a server that does not listen itself but is handed connections, and a function that stops watching the
 * certificate.
 */
export function serveWebTls(
  certificate: Certificate,
  { problems, log }: { readonly problems: Problems; readonly log: (line: LogLine) => void },
): { readonly server: Server; readonly stop: () => void } {
  const server = createServer({ ...certificate.shown, handshakeTimeout: LINK_SETUP_MS_MAX });
  /** Why the current files could not be loaded. */
  let refused: string | undefined;
  const look = (): void => {
    const trouble = refused ?? certificate.troubleAt(Date.now());
    if (trouble === undefined) problems.end("certificate");
    else problems.report("certificate", trouble);
  };
  const stop = followFiles({
    files: certificate.files,
    reload: () => {
      certificate.reload();
      server.setSecureContext(certificate.shown);
      refused = undefined;
      log({ level: "info", message: "reloaded the TLS certificate", fields: { files: certificate.files } });
      look();
    },
    failed: (detail) => {
      refused = detail;
      look();
    },
  });
  const timer = setInterval(look, LOOK_MS).unref();
  look();
  return {
    server,
    stop: () => {
      clearInterval(timer);
      stop();
    },
  };
}
