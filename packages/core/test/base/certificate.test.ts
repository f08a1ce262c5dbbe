/** Certificates and keys in the files that people have, and what is said of those that cannot be used. */
import { X509Certificate } from "node:crypto";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { Certificate } from "../../src/base/network/certificate.ts";
import { makeAuthority, openssl } from "../certificates.ts";

const DAY_MS = 86_400_000;

it("[AUT28] a pair is the same in whatever way it was saved", () => {
  const { folder, ca, sign } = makeAuthority();
  const { cert, key } = sign("site");
  const write = (name, ...parts) => {
    writeFileSync(join(folder, name), Buffer.concat(parts.map((part) => Buffer.from(part))));
    return join(folder, name);
  };
  const [certPem, keyPem, caPem] = [cert, key, ca].map((file) => readFileSync(file, "utf8"));
  openssl(folder, "x509 -in site.pem -outform der -out site.cer");
  openssl(folder, "pkey -in site.key -outform der -out site-key.der");
  openssl(folder, "ec -in site.key -out site-ec.key");
  const both = write("both.pem", keyPem, certPem, caPem);
  const pairs = {
    PEM: { cert, key },
    "line ends of Windows, and a byte-order mark": {
      cert: write("a.pem", "\ufeff", certPem.replaceAll("\n", "\r\n")),
      key: write("a.key", "\ufeff", keyPem.replaceAll("\n", "\r\n")),
    },
    "UTF-16": { cert: write("b.pem", Buffer.from(`\ufeff${certPem}`, "utf16le")), key },
    "out of a variable, with line ends in words": {
      cert: write("d.pem", JSON.stringify(certPem)),
      key: write("d.key", keyPem.replaceAll("\n", "\\n")),
    },
    "indented, as it stands in YAML": {
      cert: write("e.pem", certPem.replaceAll(/^/gm, "    ")),
      key: write("e.key", keyPem.replaceAll(/^/gm, "    ")),
    },
    "in one line": {
      cert: write("f.pem", certPem.replaceAll("\n", " ")),
      key: write("f.key", keyPem.replaceAll("\n", " ")),
    },
    DER: { cert: join(folder, "site.cer"), key: join(folder, "site-key.der") },
    "an older form of the key, behind the parameters of its curve": { cert, key: join(folder, "site-ec.key") },
    "both in one file": { cert: both },
    "the authority first": { cert: write("c.pem", "subject=/CN=authority\n", caPem, "\n\n", certPem), key },
  };
  const { raw } = new X509Certificate(certPem);
  for (const [how, files] of Object.entries(pairs)) {
    const certificate = new Certificate(files);
    expect(new X509Certificate(certificate.shown.cert).raw.equals(raw), how).toBe(true);
  }
});

it("[AUT28] an unusable pair is rejected with the cause, without revealing the key", () => {
  const { folder, ca, sign } = makeAuthority();
  const { cert, key } = sign("site");
  const other = sign("other");
  openssl(folder, "pkey -in site.key -aes256 -passout pass:secret -out locked.key");
  openssl(folder, "pkcs12 -export -in site.pem -inkey site.key -passout pass: -out site.pfx");
  openssl(folder, "req -x509 -newkey rsa:1024 -nodes -subj /CN=weak -keyout weak.key -out weak.pem");
  writeFileSync(join(folder, "cut.key"), readFileSync(key, "utf8").replace(/.{30}\n-----END/, "\n-----END"));
  const refusals = [
    [{ cert, key: other.key }, "does not match the certificate"],
    [{ cert: ca, key }, "does not match the certificate"],
    [{ cert: join(folder, "weak.pem"), key: join(folder, "weak.key") }, "key too small"],
    [{ cert, key: join(folder, "locked.key") }, "protected by a passphrase"],
    [{ cert, key: join(folder, "cut.key") }, "no readable private key"],
    [{ cert: join(folder, "site.pfx"), key }, "is not a certificate"],
    [{ cert: key, key }, "there is no certificate in"],
    [{ cert }, "there is no private key in"],
    [{ cert: join(folder, "nowhere.pem"), key }, "cannot read"],
  ];
  for (const [files, message] of refusals) {
    expect(() => new Certificate(files), message).toThrow(
      expect.objectContaining({ code: "YARROW_CONFIG_INVALID", message: expect.stringContaining(message) }),
    );
  }
});

it("[AUT28] reports a certificate that has expired, expires soon, or is not valid yet", () => {
  const certificate = new Certificate(makeAuthority().sign("site", 30));
  const now = Date.now();
  expect(certificate.troubleAt(now)).toBeUndefined();
  expect(certificate.troubleAt(now + 28 * DAY_MS)).toMatch(/^the certificate expires at 20.*has not been renewed/);
  expect(certificate.troubleAt(now + 31 * DAY_MS)).toMatch(/^the certificate expired at 20/);
  expect(certificate.troubleAt(now - DAY_MS)).toMatch(/clock/);
});

it("[AUT28] while only one of two files is replaced the old pair holds", () => {
  const authority = makeAuthority();
  const files = authority.sign("site");
  const next = authority.sign("next");
  const certificate = new Certificate(files);
  const before = certificate.shown;
  copyFileSync(next.cert, files.cert);
  expect(() => certificate.reload()).toThrow(/does not match/);
  expect(certificate.shown).toEqual(before);
  copyFileSync(next.key, files.key);
  certificate.reload();
  expect(certificate.shown).not.toEqual(before);
});

it("a key with a passphrase is unlocked from a file, as PEM, DER or PKCS #12", () => {
  const { folder, sign } = makeAuthority();
  const { cert } = sign("site");
  const at = (name) => join(folder, name);
  writeFileSync(at("right"), "\ufeffopen#sesame\r\n");
  writeFileSync(at("wrong"), "open#sesame \n");
  const pass = "-passout pass:open#sesame";
  openssl(folder, `pkey -in site.key -aes256 ${pass} -out locked.key`);
  openssl(folder, `ec -in site.key -aes256 ${pass} -out legacy.key`);
  openssl(folder, `pkcs8 -topk8 -in site.key -outform der ${pass} -out locked.der`);
  openssl(folder, `pkcs12 -export -in site.pem -inkey site.key ${pass} -out site.pfx`);
  const forms = ["locked.key", "legacy.key", "locked.der"].map((key) => ({ cert, key: at(key) }));
  for (const files of [...forms, { cert: at("site.pfx") }]) {
    const certificate = new Certificate({ ...files, passphraseFile: at("right") });
    expect(certificate.troubleAt(Date.now() + 31 * DAY_MS)).toMatch(/expired/);
    expect(certificate.files).toContain(at("right"));
    expect(() => new Certificate(files)).toThrow("protected by a passphrase");
    expect(() => new Certificate({ ...files, passphraseFile: at("wrong") })).toThrow(
      "ends with a space and does not unlock",
    );
  }
});
