/** A record's conflicts: changes that another edit or a deletion has hidden. */
import { useState } from "react";
import type { ReactNode } from "react";
import { Changes } from "./controls.tsx";
import { conflictsText, fieldsOf, tagOf } from "./equipment.ts";
import type { Change } from "./equipment.ts";
import { call, useEquipment, usePolling } from "./session.ts";

/** With `version`, the whole record was kept, and `value` is a list of changes. */
export interface Conflict extends Change {
  readonly id: string;
  readonly name: string;
  readonly by: string | null;
  readonly version?: string;
  /** What restoring would set. A deleted record has none. */
  readonly changes?: Change[];
}

/** `counted` comes with the record, so it is known offline too. */
export function Conflicts({ name, counted }: { name: string; counted: number }): ReactNode {
  const path = `/conflicts/${encodeURIComponent(name)}`;
  const { connection } = useEquipment();
  const [round, setRound] = useState(0);
  const { conflicts } = usePolling(path, { conflicts: [] as Conflict[] }, round);
  return (
    <div id="conflicts">
      {conflicts.map((conflict) => (
        <Card key={conflict.id} path={path} conflict={conflict} onSettled={() => setRound((last) => last + 1)} />
      ))}
      {connection !== "connected" && counted > conflicts.length && (
        <p className="conflict">{conflictsText(counted)}. The values are shown while you are online.</p>
      )}
    </div>
  );
}

function Card({ path, conflict, onSettled }: { path: string; conflict: Conflict; onSettled: () => void }): ReactNode {
  const { id, name, value, changes, by, version } = conflict;
  const [state, setState] = useState<{ isBusy?: true; error?: string }>({});
  const settle = (method: string): void => {
    setState({ isBusy: true });
    void call(method, `${path}?conflict=${id}`, { 404: "Another user has settled this conflict." })
      .then(
        () => setState({}),
        (error: Error) => setState({ error: error.message }),
      )
      .then(onSettled);
  };
  const hidden = changes?.length ? changes : version ? (value as Change[]) : [conflict];
  return (
    <section className="conflict" aria-label={`Conflict in ${tagOf(name)}`}>
      <b>
        {version ? "A deletion" : "Another edit"} hid changes by {by ?? "an inspector"}.
      </b>
      <Changes name={name} fields={hidden.flatMap(fieldsOf)} headings={["Current", "Hidden"]} />
      {state.error && <p role="alert">{state.error}</p>}
      <footer>
        <button disabled={state.isBusy} onClick={() => settle("DELETE")}>
          Dismiss
        </button>
        <button disabled={state.isBusy} onClick={() => settle("POST")}>
          Restore
        </button>
      </footer>
    </section>
  );
}
