/** Three linked Yarrow peers, set up as for production: access tokens and TLS for clients, and peer TLS for links. */
import { execFileSync } from "node:child_process";
import { createPrivateKey, sign } from "node:crypto";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { writeCertificate } from "../../servers/certificate.ts";
import { type Contender, linkedServerOf } from "../../servers/contenders.ts";
import { PeerProcess, YARROW, freePort } from "../../servers/processes.ts";

const PEERS = ["a", "b", "c"];

/** Needs `openssl` on the PATH. */
export const secureCluster: Contender = {
  name: "Yarrow with TLS and tokens",
  start: async (folder) => {
    await mkdir(folder, { recursive: true });
    const run = (command: string, ...words: string[]): string =>
      execFileSync(command, words, { cwd: folder, encoding: "utf8", stdio: "pipe" }).trim();
    const publicKeyOf = (...words: string[]): string =>
      (JSON.parse(run(process.execPath, YARROW, ...words, "--json")) as { publicKey: string }).publicKey;
    const { cert, key } = writeCertificate(folder);
    const trusted = PEERS.map((name) => `writer ${publicKeyOf("key", "--data", name)}\n`);
    await writeFile(join(folder, "trusted"), trusted.join(""));
    const words = ["--tls-cert", cert, "--tls-key", key, "--trust", join(folder, "trusted")];
    words.push("--auth", publicKeyOf("auth", "new"));
    const peers: PeerProcess[] = [];
    for (const name of PEERS) {
      const options = { cluster: "day", peers: peers.map(({ url }) => url), words };
      peers.push(await PeerProcess.start({ data: join(folder, name), port: await freePort(), ...options }));
    }
    const urls = peers.map(({ url }) => url.replace("ws:", "wss:"));
    const sample = run(process.execPath, YARROW, "token", "day/*", "--write");
    return {
      ...(await linkedServerOf(peers)),
      url: urls[0]!,
      urls,
      tokenOf: makeSigner(sample, await readFile(join(folder, "app.key"), "utf8")),
    };
  },
};

/** Signs copies of a sample token for other users. Running `yarrow token` for each tab would take minutes. */
function makeSigner(sample: string, privateKey: string): (user: string) => string {
  const [header, payload = ""] = sample.split(".");
  const claims = JSON.parse(Buffer.from(payload, "base64url").toString()) as object;
  const key = createPrivateKey(privateKey);
  return (sub) => {
    const signed = `${header}.${Buffer.from(JSON.stringify({ ...claims, sub })).toString("base64url")}`;
    return `${signed}.${sign("sha256", Buffer.from(signed), { key, dsaEncoding: "ieee-p1363" }).toString("base64url")}`;
  };
}
