/** Makes a self-signed certificate for loopback. Needs `openssl` on the PATH. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";

const REQUEST =
  "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=localhost " +
  "-addext subjectAltName=DNS:localhost,IP:127.0.0.1";

/** Returns the paths of the two files. */
export function writeCertificate(folder: string): { readonly cert: string; readonly key: string } {
  const files = { cert: join(folder, "tls.crt"), key: join(folder, "tls.key") };
  execFileSync("openssl", [...REQUEST.split(" "), "-keyout", files.key, "-out", files.cert], { stdio: "pipe" });
  return files;
}
