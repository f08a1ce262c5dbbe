/** The access that the page displays for a pasted token. */
import { expect, it } from "vitest";
import { readPass } from "../src/passes.ts";

const tokenOf = (claims) => `x.${Buffer.from(JSON.stringify(claims)).toString("base64url")}.x`;

it.each([
  [{ sub: "Zoë", docs: { "team/*": "read", "team/notes": "write" } }, "write", "Zoë"],
  [{ sub: "ann", docs: { "team/*": "read" } }, "read", "ann"],
  [{ docs: { "team/*": "manage" } }, "write", "unknown user"],
  [{ sub: "ann", docs: { team: "write" } }, "none", "ann"],
  [{ sub: "ann" }, "none", "ann"],
  [null, "none", "unknown user"],
])("%j: %s", (claims, access, name) => {
  expect(readPass(tokenOf(claims), "team/notes")).toEqual({ name, access, token: tokenOf(claims) });
});

it("a malformed token grants nothing", () => {
  expect(readPass("hello", "team/notes")).toEqual({ name: "unknown user", access: "none", token: "hello" });
});
