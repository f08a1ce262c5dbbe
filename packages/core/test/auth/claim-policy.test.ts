/** What the claims of a verified token allow. */
import { expect, it } from "vitest";
import { ClaimPolicy } from "../../src/auth/claim-policy.ts";
import { userIn } from "../../src/auth/claims.ts";

const UUID = "3f2b8c1e-5a47-4d09-9b6e-0c1d2e3f4a5b";
const policyOf = (options) => new ClaimPolicy(options, (problem) => new Error(problem));

// Claims are JSON text, because JavaScript cannot write the large numbers.
it.each([
  ["org/{org}/*", '{"org":9007199254740991}', "org/9007199254740991/a", true],
  ["org/{org}/*", '{"org":9007199254740993}', "org/9007199254740992/a", false],
  ["org/{org}/*", '{"org":[-9007199254740993]}', "org/-9007199254740992/a", false],
  ["org/{org}/*", '{"org":"9007199254740993"}', "org/9007199254740993/a", true],
  ["org/{org}/*", '{"org":0.10000000000000001}', "org/0.1/a", false],
  ["org/{org}/*", '{"org":1e999}', "org/Infinity/a", false],
  ["org/{org}/*", '{"org":null}', "org/null/a", false],
  ["org/{org}/*", '{"org":true}', "org/true/a", false],
  ["org/{org}/*", '{"org":[["a"]]}', "org/a/a", false],
  ["org/{org}/*", '{"org":""}', "org//a", false],
  ["org/{org}/*", '{"org":".."}', "org/../a", false],
  ["org/{org}/*", '{"org":"/acme"}', "org/acme/a", false],
  ["org/{org}/*", '{"org":"a\\ufffd"}', "org/a\ufffd/a", false],
  ["org/{org}/*", '{"org":"$&"}', "org/$&/a", true],
  ["{org}", '{"org":"__proto__"}', "__proto__", true],
  ["{org}", '{"org":"a"}', "a/b", false],
  ["{constructor.name}/*", "{}", "Object/a", false],
  ["{org}*", '{"org":"acme"}', "acme2/a", false],
  ["{org}*", '{"org":"acme"}', "acme/a", true],
  ["{org}*", `{"org":"${UUID}"}`, `${UUID}-notes`, true],
  ["{org}-*", '{"org":"a"}', "a-b-plan", true],
  ["{org}-*", '{"org":"a-b"}', "a-b-plan", false],
  ["{org}--*", '{"org":"a-"}', "a---plan", false],
  ["{org}-*", `{"org":"${UUID}"}`, `${UUID}-plan`, true],
  ["{org}-docs/*", '{"org":"a-docs"}', "a-docs-docs/plan", true],
  ["{org}.{team}/*", '{"org":"a.b","team":"c"}', "a.b.c/plan", false],
  ["{org}.{team}/*", '{"org":"a","team":"b.c"}', "a.b.c/plan", true],
  ["{org}/{org}/*", '{"org":["a","b"]}', "a/b/plan", false],
  ["{org}/{org}/*", '{"org":["a","b"]}', "b/b/plan", true],
  ["{o.id}/*", '{"o":{"id":"acme"}}', "acme/a", true],
  ["{orgs.id}/*", '{"orgs":[{"id":"a"},{"id":"b"}]}', "b/a", true],
  ["{https://x.test/org}/*", '{"https://x.test/org":"acme"}', "acme/a", true],
  ["{access.my.app.roles}/*", '{"access":{"my.app":{"roles":["r"]}}}', "r/a", true],
  ["{scope}/*", '{"scope":"openid notes"}', "notes/a", true],
  ["g/{groups}/*", '{"groups":["/sales"]}', "g/sales/a", true],
  ["g/{groups}/*", '{"groups":["/sales/emea"]}', "g/sales/emea/a", true],
  ["g/{groups}/*", '{"groups":["/sales/emea"]}', "g/sales/a", false],
  ["g/{groups}/*", '{"groups":["/sales/emea"]}', "g/emea/a", false],
  ["g/{groups}/*", '{"groups":["/"]}', "g//a", false],
  ["{groups}/{sub}/*", '{"groups":["/sales/bob"],"sub":"eve"}', "sales/bob/eve/a", false],
])("[AUT76, AUT90] the template %s with %s covers %s: %s", (template, claims, name, covers) => {
  const access = policyOf({ documents: { [template]: "write" } }).accessTo(name, JSON.parse(claims));
  expect(access).toBe(covers ? "write" : undefined);
});

it("long lists in several claims are not multiplied, and every value counts", () => {
  const values = Array.from({ length: 1_500 }, (_, index) => String(index));
  const policy = policyOf({ documents: { "{a}/{b}/{c}/*": "read" } });
  expect(policy.accessTo("1499/1499/1499/x", { a: values, b: values, c: values })).toBe("read");
});

it("rules add rights by role, and all their conditions must hold", () => {
  const policy = policyOf({
    documents: { "public/*": "read" },
    rules: [{ when: { "realm.roles": ["admin", "owner"], verified: true }, documents: { "*": "manage" } }],
  });
  expect(policy.accessTo(undefined, { realm: { roles: ["owner"] }, verified: true })).toBe("manage");
  expect(policy.accessTo("public/a", { realm: { roles: ["owner"] }, verified: false })).toBe("read");
  expect(policy.accessTo("a", { verified: true, docs: { "*": "write" } })).toBeUndefined();
  expect(() => policyOf({ rules: [{ when: {}, documents: { "*": "read" } }] })).toThrow("needs a condition");
  expect(() => policyOf({ documents: { "{a}{b}/*": "read" } })).toThrow("separator");
});

it.each([
  [{ audience: "notes" }, { aud: ["account", "notes"] }, true],
  [{ audience: "notes" }, { client_id: "notes" }, true],
  [{ audience: "notes" }, { azp: "notes" }, true],
  [{ audience: "notes" }, { aud: "billing", azp: "notes" }, false],
  [{ audience: "notes" }, {}, false],
  [{ client: "web" }, { aud: "account", azp: "web" }, true],
  [{ client: "web" }, { aud: "web" }, false],
  [{ client: "web" }, { azp: "other", client_id: "web" }, false],
  [{ audience: "notes", client: "web" }, { aud: "notes", azp: "other" }, false],
  [{ require: { token_use: "access" } }, { token_use: "id" }, false],
  [{ require: { is_anonymous: false } }, {}, false],
])("an issuer with %j accepts %j: %s", (options, claims, accepts) => {
  expect(policyOf(options).mismatch(claims) === undefined).toBe(accepts);
});

it("the user may be a nested claim", () => {
  expect(userIn({ user: { id: 7 } }, "user.id")).toBe("7");
});
