/** The inspector's page. Each piece of equipment is a record in one collection, and its photos are files. */
import { connect } from "@yarrow/client";
import type { MergePatch } from "@yarrow/client/collection";
import { createFetch } from "@yarrow/client/extras";
import { addFile, uploads } from "@yarrow/client/files";
import { useCollection, useFileUrl, useOutbox } from "@yarrow/client/react";
import { useEffect, useState, useSyncExternalStore } from "react";
import type { ReactNode } from "react";
import { createRoot } from "react-dom/client";
import * as z from "zod";

/**
 * Checks and photos are objects with a key each, so that the entries of two inspectors merge. It checks only the shape. That
 * a title must not be blank is the peers' rule.
 */
const schema = z.object({
  title: z.string().default(""),
  note: z.string().default(""),
  checks: z.record(z.string(), z.string()).default({}),
  photos: z.record(z.string(), z.object({ by: z.string() })).default({}),
});

type Equipment = z.input<typeof schema>;

interface Change {
  path: string[] | null;
  value?: unknown;
  /** The value that the record has at `path` now. */
  current?: unknown;
}

/** With `version`, the whole record was kept, and `value` is a list of changes. */
interface Conflict extends Change {
  id: string;
  name: string;
  by: string | null;
  version?: string;
  /** What restoring would set. A deleted record has none. */
  changes?: Change[];
}

const PREFIX = "equipment/";
const CHECKS = ["seal", "motor", "mounting"];
const PLACES: Record<string, string> = { Ship: "on the ship", Office: "at the office" };
const ROWS_MAX = 50;
const POLL_MS = 2_000;

const code = new URLSearchParams(location.search).get("code") ?? localStorage.getItem("code") ?? "";
const user = localStorage.getItem("user") || prompt("Your name")?.trim() || "inspector";
localStorage.setItem("code", code);
localStorage.setItem("user", user);

const client = connect({ peers: [location.origin], token: String(new URLSearchParams({ code, user })), offline: user });
const api = createFetch(client, { prefix: PREFIX });
const queue = uploads(client);

const tagOf = (name: string): string => name.slice(PREFIX.length);
const linkTo = (name: string): string => `#${encodeURIComponent(tagOf(name))}`;
const conflictsText = (count: number): string => (count === 1 ? "1 conflict" : `${count} conflicts`);
const report = (error: Error): void => alert(error.message);

async function call<Result>(method: string, path: string): Promise<Result> {
  const response = await api(path, { method });
  if (!response.ok) throw new Error(((await response.json()) as { error: string }).error);
  return (await response.json()) as Result;
}

/** The latest answer of the site's peer. It stays while the device is offline, until a reload. */
function usePolling<Result>(path: string, initial: Result): Result {
  const [result, setResult] = useState(initial);
  useEffect(() => {
    const poll = (): void => void call<Result>("GET", path).then(setResult, () => {});
    const timer = setInterval(poll, POLL_MS);
    poll();
    return () => clearInterval(timer);
  }, [path]);
  return result;
}

function onHashChange(changed: () => void): () => void {
  addEventListener("hashchange", changed);
  return () => removeEventListener("hashchange", changed);
}

function App(): ReactNode {
  const { records, connection, cutOffSince, error, storage } = useCollection(client, PREFIX, { schema });
  const { saved } = useOutbox(client);
  const photos = useSyncExternalStore(queue.subscribe, queue.getState);
  const tag = useSyncExternalStore(onHashChange, () => decodeURIComponent(location.hash.slice(1)));
  const link = usePolling("/link", { site: "", linked: false });
  const { conflicts } = usePolling(`/conflicts?prefix=${PREFIX}`, { conflicts: [] as Conflict[] });
  const isOnline = connection === "connected";
  const waiting = photos.pending.every(({ stored }) => stored) ? "changes waiting" : "storing a photo";
  const isFull = storage === "failed" || photos.storage === "failed";
  // A peer's acknowledgement says nothing about the other site, which may be cut off.
  const savedAt = `saved ${PLACES[link.site] ?? "at this site"}`;
  const counted = records.find(({ name }) => name === PREFIX + tag)?.conflicts ?? 0;
  const cards = conflicts
    .filter(({ name }) => !tag || tag === tagOf(name))
    .map((conflict) => <ConflictCard key={conflict.name + conflict.id} {...conflict} />);
  return (
    <>
      <header className="row">
        <a href="#">
          <h1>{tag ? "‹ All equipment" : `${link.site || "Inspection"}: ${user}`}</h1>
          <small role="status">
            {isOnline ? "Online" : "Offline"}, {saved ? savedAt : waiting}
            {cutOffSince && `, cut off since ${new Date(cutOffSince).toLocaleString()}`}
          </small>
        </a>
        {link.site && isOnline && (
          <button onClick={() => void call(link.linked ? "DELETE" : "PUT", "/link").catch(report)}>
            {link.linked ? "Cut the link" : "Restore the link"}
          </button>
        )}
      </header>
      <main>
        {isFull && <p role="alert">This device cannot store changes. Keep the page open until they are saved.</p>}
        {connection === "refused" && <p role="alert">{error?.message}</p>}
        <Refused />
        {!tag && conflicts.length > 0 && (
          <details>
            <summary>Conflicts: {conflicts.length}</summary>
            <section>{cards}</section>
          </details>
        )}
        {tag && cards}
        {counted > cards.length && (
          <p className="conflict">{conflictsText(counted)}. The values are shown while you are online.</p>
        )}
        {tag ? <Form key={tag} name={PREFIX + tag} /> : <List />}
      </main>
    </>
  );
}

/** The work that the peer does not take. It stays on the device until the user gives it up. */
function Refused(): ReactNode {
  const { items, discard } = useOutbox(client);
  return items
    .filter(({ error }) => error)
    .map((item) => {
      const what = `${item.kind === "file" ? "photo" : item.kind === "deletion" ? "deletion" : "change"} of ${tagOf(item.name)}`;
      return (
        <div key={`${item.name} ${item.id}`} className="row" role="alert">
          <span>
            The {what} is not saved: {item.error!.message}
          </span>
          <button onClick={() => confirm(`Discard the ${what}?`) && void discard(item).catch(report)}>Discard</button>
        </div>
      );
    });
}

function List(): ReactNode {
  const { records, invalid, loaded } = useCollection(client, PREFIX, { schema });
  const [search, setSearch] = useState("");
  const wanted = search.trim().toLowerCase();
  const found = records.filter(({ name, value }) => `${tagOf(name)} ${value.title}`.toLowerCase().includes(wanted));
  return (
    <>
      <input type="search" placeholder="Find a tag or title" onChange={({ target }) => setSearch(target.value)} />
      <small>{loaded ? `Showing ${Math.min(found.length, ROWS_MAX)} of ${found.length}` : "Loading…"}</small>
      {invalid.length > 0 && (
        <p role="alert">This version cannot show {invalid.map(({ name }) => tagOf(name)).join(", ")}.</p>
      )}
      {loaded && wanted && !found.length && (
        <a className="button" href={linkTo(PREFIX + search.trim())}>
          Add {search}
        </a>
      )}
      {found.slice(0, ROWS_MAX).map(({ name, value, conflicts }) => {
        const results = Object.values(value.checks);
        return (
          <a key={name} className="row" href={linkTo(name)}>
            <span>
              <b>{tagOf(name)}</b> {value.title}
            </span>
            {conflicts && <mark>{conflictsText(conflicts)}</mark>}
            {results.includes("failed") ? <b>Failed</b> : `${results.length}/${CHECKS.length}`}
          </a>
        );
      })}
    </>
  );
}

function Form({ name }: { name: string }): ReactNode {
  const { records, invalid, loaded, connection, patch, delete: remove } = useCollection(client, PREFIX, { schema });
  const value = records.find((record) => record.name === name)?.value;
  const change = (fields: MergePatch<Equipment>): void => void patch(name, fields).catch(report);
  const addPhoto = async (input: HTMLInputElement): Promise<void> => {
    const photo = input.files?.[0];
    input.value = "";
    if (photo) await patch(name, { photos: { [addFile(client, name, photo)]: { by: user } } });
  };
  const rename = async (): Promise<void> => {
    const tag = prompt("New tag", tagOf(name))?.trim();
    if (!tag || tag === tagOf(name)) return;
    await call("POST", `/rename/${encodeURIComponent(name)}?to=${encodeURIComponent(PREFIX + tag)}`);
    location.replace(linkTo(PREFIX + tag));
  };
  const discard = async (): Promise<void> => {
    if (confirm(`Delete ${tagOf(name)}?`)) await remove(name).then(() => location.replace("#"));
  };
  if (invalid.some((record) => record.name === name))
    return <p role="alert">This version cannot show {tagOf(name)}.</p>;
  if (!loaded && !value) return "Loading…";
  return (
    <>
      <h2>{tagOf(name)}</h2>
      {!value && <small>No equipment has this tag now. A change creates it.</small>}
      <Field label="Title" value={value?.title} onChange={(title) => change({ title })} />
      {CHECKS.map((check) => (
        <div key={check} className="row" role="group" aria-label={check}>
          <span>Check the {check}</span>
          {["ok", "failed"].map((result) => (
            <button
              key={result}
              className={result}
              aria-pressed={value?.checks[check] === result}
              onClick={() => change({ checks: { [check]: result } })}
            >
              {result === "ok" ? "OK" : "Failed"}
            </button>
          ))}
        </div>
      ))}
      <Field label="Note" value={value?.note} onChange={(note) => change({ note })} />
      {Object.entries(value?.photos ?? {}).map(([id, { by }]) => (
        <Photo key={id} name={name} id={id} by={by} />
      ))}
      <label>
        Take a photo
        <input
          type="file"
          accept="image/*"
          capture="environment"
          onChange={({ target }) => void addPhoto(target).catch(report)}
        />
      </label>
      <div className="row">
        <button disabled={!value || connection !== "connected"} onClick={() => void rename().catch(report)}>
          Change the tag
        </button>
        <button disabled={!value} onClick={() => void discard().catch(report)}>
          Delete
        </button>
      </div>
    </>
  );
}

/** Saves every keystroke. It keeps no draft, or the next key would replace a text that this user has never seen. */
function Field(props: { label: string; value: string | undefined; onChange: (text: string) => void }): ReactNode {
  return (
    <label>
      {props.label}
      <input value={props.value ?? ""} onChange={({ target }) => props.onChange(target.value)} />
    </label>
  );
}

/** A record can arrive before its photo, so the hook asks until the photo is there. */
function Photo({ name, id, by }: { name: string; id: string; by: string }): ReactNode {
  const { url } = useFileUrl(client, name, id);
  return url ? <img src={url} alt={`Photo by ${by}`} /> : <small>A photo by {by} has not arrived yet.</small>;
}

function ConflictCard({ id, name, path, value, current, changes, by, version }: Conflict): ReactNode {
  const resolve = (method: string) => () =>
    void call(method, `/conflicts/${encodeURIComponent(name)}?conflict=${id}`).catch(report);
  const shown = changes?.length ? changes : version ? (value as Change[]) : [{ path, value, current }];
  return (
    <section className="conflict" aria-label={`Conflict in ${tagOf(name)}`}>
      <a href={linkTo(name)}>
        <b>{tagOf(name)}</b>: {version ? "a deletion" : "another edit"} hid changes by {by ?? "an inspector"}.
      </a>
      {shown.map(({ path, value, current }, index) =>
        path?.[0] === "photos" && value ? (
          photosIn(path, value).map(([photo, { by }]) => <Photo key={photo} name={name} id={photo} by={by} />)
        ) : (
          <div key={index} className="values">
            {(changes || !version) && <Value label={`Current ${path?.at(-1) ?? "value"}`} value={current} />}
            <Value label={`Hidden ${path?.at(-1) ?? "value"}`} value={value} />
          </div>
        ),
      )}
      <div className="row">
        <button onClick={resolve("POST")}>Restore</button>
        <button onClick={resolve("DELETE")}>Dismiss</button>
      </div>
    </section>
  );
}

/** A change sets all photos, one photo, or the author of one. */
function photosIn([, id, field]: string[], value: unknown): [string, { by: string }][] {
  const photos = id === undefined ? value : { [id]: field === undefined ? value : { [field]: value } };
  return Object.entries(photos as NonNullable<Equipment["photos"]>);
}

function Value({ label, value }: { label: string; value: unknown }): ReactNode {
  return (
    <figure>
      <figcaption>{label}</figcaption>
      {value === undefined || value === null ? (
        "None"
      ) : (
        <q>{typeof value === "string" ? value : JSON.stringify(value)}</q>
      )}
    </figure>
  );
}

// Browsers offer service workers only over HTTPS and on this machine.
if (isSecureContext) navigator.serviceWorker.register("/service-worker.js").catch(report);
createRoot(document.querySelector("#root")!).render(<App />);
