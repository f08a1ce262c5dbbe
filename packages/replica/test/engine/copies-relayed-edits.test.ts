/** What a tab holds before its peer does, when somebody else brings it together with something new: found by simulation. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { Cluster, Editor, USER } from "./cluster.ts";

it("a tab's own edit is withheld from it, even if another tab sends it in one update with new edits", () => {
  const cluster = new Cluster();
  const a = cluster.add({ copies: { copies: 1 } });
  const writer = new Y.Doc();
  writer.getText("t").insert(0, "x");
  const reader = new Y.Doc();
  Y.applyUpdate(reader, Y.encodeStateAsUpdate(writer));
  reader.getText("t").insert(1, "y");
  const [of, other] = [writer, reader].map(() => new Editor(cluster, a, "n", { session: true })) as [Editor, Editor];
  a.inbox.length = 0;
  const attach = (editor: Editor, doc: Y.Doc) =>
    ({ type: "attach", subscriber: editor.subscriber, name: "n", stateVector: Y.encodeStateVector(doc) }) as const;
  cluster.step(a, attach(of, writer), attach(other, reader));
  const update = Y.encodeStateAsUpdate(reader);
  cluster.step(a, { type: "edit", subscriber: other.subscriber, update, by: USER, principal: "", perhapsRead: true });
  expect(of.take().text).toBe("");
  expect(a.of("deliver").flatMap(({ deferred }) => deferred?.map(({ subscriber }) => subscriber))).toContain(
    of.subscriber,
  );
  cluster.add({ peers: [a.url] });
  cluster.run(5_000);
  expect([of, other].map((tab) => tab.take().text)).toEqual(["xy", "xy"]);
});
