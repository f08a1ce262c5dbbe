/** The open record. It saves every keystroke: a draft would replace text that this user has never seen. */
import type { ClientError } from "@yarrow/client";
import type { MergePatch } from "@yarrow/client/collection";
import { addFile, uploads } from "@yarrow/client/files";
import { useState } from "react";
import type { ReactNode } from "react";
import { Dialog, Photo } from "./controls.tsx";
import { CHECKS, PREFIX, RESULTS, TAG_LENGTH_MAX, linkTo, tagOf } from "./equipment.ts";
import type { Equipment } from "./equipment.ts";
import { call, client, useEquipment, user } from "./session.ts";

interface Props {
  readonly name: string;
  readonly value: Equipment;
  readonly onError: (error: Error) => void;
}

export function Form({ name, value, onError }: Props): ReactNode {
  const { patch, delete: remove } = useEquipment();
  const [question, setQuestion] = useState<"rename" | "delete">();
  const onClose = (): void => setQuestion(undefined);
  const change = (fields: MergePatch<Equipment>): void => void patch(name, fields).catch(onError);
  const rename = async (field: (name: string) => string): Promise<void> => {
    const to = PREFIX + field("tag");
    if (to === name) return;
    const messages = { 404: "The record is not saved yet, or has been deleted.", 409: "That tag is taken." };
    await call("POST", `/rename/${encodeURIComponent(name)}?to=${encodeURIComponent(to)}`, messages);
    location.replace(linkTo(to));
  };
  // The form and its dialog leave with the record, so an error goes to the header.
  const deleteRecord = (): Promise<void> => remove(name).then(() => location.replace("#"), onError);
  return (
    <>
      <header>
        <h2>{tagOf(name)}</h2>
        <button onClick={() => setQuestion("rename")}>Change the tag</button>
        <button onClick={() => setQuestion("delete")}>Delete</button>
      </header>
      <label>
        Title
        <input value={value.title} onChange={({ target }) => change({ title: target.value })} />
      </label>
      <div className="checks">
        {CHECKS.map((check) => (
          <div key={check} role="group" aria-label={check}>
            <span>Check the {check}</span>
            {Object.entries(RESULTS).map(([result, label]) => (
              <button
                key={result}
                className={result}
                aria-pressed={value.checks[check] === result}
                onClick={() => change({ checks: { [check]: result } })}
              >
                {label}
              </button>
            ))}
          </div>
        ))}
      </div>
      <label>
        Note
        <textarea rows={3} value={value.note} onChange={({ target }) => change({ note: target.value })} />
      </label>
      <Photos {...{ name, value, onError }} />
      {question === "rename" && (
        <Dialog title="Change the tag" button="Change" submit={rename} onClose={onClose}>
          <label>
            New tag
            <input name="tag" required pattern=".*\S.*" defaultValue={tagOf(name)} maxLength={TAG_LENGTH_MAX} />
          </label>
        </Dialog>
      )}
      {question === "delete" && (
        <Dialog title={`Delete ${tagOf(name)}?`} button="Delete" submit={deleteRecord} onClose={onClose}>
          <p>The record, with its checks, note and photos, will be deleted for all users.</p>
        </Dialog>
      )}
    </>
  );
}

function Photos({ name, value, onError }: Props): ReactNode {
  const { patch } = useEquipment();
  const [unwanted, setUnwanted] = useState<string>();
  const add = async (input: HTMLInputElement): Promise<void> => {
    const photo = input.files?.[0];
    input.value = "";
    if (!photo) return;
    if (!photo.type.startsWith("image/")) throw new Error(`${photo.name} is not a picture.`);
    const id = addFile(client, name, photo);
    await patch(name, { photos: { [id]: { by: user } } }).catch(async (error: ClientError) => {
      // After a storage error, the change is still in memory, and needs its file.
      if (error.code !== "storage") await uploads(client).discard(id);
      throw error;
    });
  };
  // In the other order, a failure could leave the record with a photo that never arrives.
  const remove = async (id: string): Promise<void> => {
    await patch(name, { photos: { [id]: null } });
    await uploads(client).discard(id);
  };
  return (
    <div className="photos">
      <label className="camera">
        Take a photo
        <input
          type="file"
          accept="image/*"
          capture="environment"
          onChange={({ target }) => void add(target).catch(onError)}
        />
      </label>
      {Object.entries(value.photos).map(([id, { by }]) => (
        <figure key={id}>
          <Photo name={name} id={id} by={by} />
          <figcaption>
            <small>By {by}</small>
            <button onClick={() => setUnwanted(id)}>Remove</button>
          </figcaption>
        </figure>
      ))}
      {unwanted && (
        <Dialog
          title="Remove the photo?"
          button="Remove"
          submit={() => remove(unwanted)}
          onClose={() => setUnwanted(undefined)}
        >
          <Photo name={name} id={unwanted} by={value.photos[unwanted]?.by ?? "an inspector"} />
          <p>It will be removed from the record for all users.</p>
        </Dialog>
      )}
    </div>
  );
}

/** Stands in for a record that the page cannot show. Only the button creates one, so a mistyped address adds nothing. */
export function Missing({ name }: { name: string }): ReactNode {
  const { invalid, loaded, patch } = useEquipment();
  const [isAdding, setIsAdding] = useState(false);
  const tag = tagOf(name);
  if (invalid.some((record) => record.name === name)) return <p className="empty">This version cannot show {tag}.</p>;
  if (!loaded) return <p className="empty">Loading…</p>;
  if (tag.length > TAG_LENGTH_MAX || /\p{Cc}/u.test(tag))
    return <p className="empty">This address has no valid tag.</p>;
  return (
    <div className="empty">
      <p>No equipment has the tag “{tag}”. It may have been deleted, or have a new tag.</p>
      <button onClick={() => setIsAdding(true)}>Add equipment with this tag</button>
      {isAdding && (
        <Dialog
          title={`Add ${tag}`}
          button="Add"
          submit={(field) => patch(name, { title: field("title") })}
          onClose={() => setIsAdding(false)}
        >
          <label>
            Title
            <input name="title" required pattern=".*\S.*" />
          </label>
        </Dialog>
      )}
    </div>
  );
}
