/** Work that the peer does not take. It stays on the device until the user corrects it or gives it up. */
import { uploads } from "@yarrow/client/files";
import type { OutboxItem } from "@yarrow/client/outbox";
import { useOutbox } from "@yarrow/client/react";
import { useState } from "react";
import type { ReactNode } from "react";
import { Changes, Dialog } from "./controls.tsx";
import { fieldsOf, linkTo, tagOf } from "./equipment.ts";
import { client, useEquipment } from "./session.ts";

const CHANGES = {
  subject: "changes",
  effect: "All unsaved changes of this record will be lost. To keep them, cancel and correct the record.",
};
const WORDS = {
  record: CHANGES,
  document: CHANGES,
  deletion: { subject: "deletion", effect: "The record stays as it was last saved." },
  file: { subject: "photo", effect: "The photo will be removed from this device and from the record." },
};

export function Refusal({ item }: { item: OutboxItem }): ReactNode {
  const [isAsking, setIsAsking] = useState(false);
  const reason = item.error?.message.replace(`${item.name}: `, "");
  return (
    <>
      <span role="alert">
        <a href={linkTo(item.name)}>{tagOf(item.name)}</a>, {WORDS[item.kind].subject} not saved: {reason}
      </span>
      <button onClick={() => setIsAsking(true)}>Discard…</button>
      {isAsking && <Discard item={item} onClose={() => setIsAsking(false)} />}
    </>
  );
}

/** A record's later changes wait behind the refused one, and are discarded with it, so the dialog lists them all. */
function Discard({ item, onClose }: { item: OutboxItem; onClose: () => void }): ReactNode {
  const { kind, name, id } = item;
  const { discard } = useOutbox(client);
  const { records, patch } = useEquipment();
  const record = records.find((one) => one.name === name);
  const refused = kind === "record" ? record?.refused : undefined;
  const fields = refused ? fieldsOf({ path: [], value: item.value, current: refused.value }) : [];
  const submit = async (): Promise<void> => {
    if (id && record?.value.photos[id]) await patch(name, { photos: { [id]: null } });
    await discard(item);
    // The photos go last. If the page closes before that, each gets an alert of its own.
    for (const { path, value } of fields) if (path?.[0] === "photos" && value) await uploads(client).discard(path[1]!);
  };
  return (
    <Dialog title={`Discard the ${WORDS[kind].subject} of ${tagOf(name)}?`} button="Discard" {...{ submit, onClose }}>
      <p>{WORDS[kind].effect}</p>
      {refused && <Changes name={name} fields={fields} headings={["Saved", "Your change"]} />}
    </Dialog>
  );
}
