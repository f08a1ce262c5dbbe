/** The header. Its height is fixed, so that a notice neither moves nor covers the field in which the user is typing. */
import { uploads } from "@yarrow/client/files";
import { useOutbox } from "@yarrow/client/react";
import { useSyncExternalStore } from "react";
import type { ReactNode } from "react";
import { conflictsText } from "./equipment.ts";
import { Refusal } from "./refusal.tsx";
import { call, client, useEquipment, usePolling, user } from "./session.ts";

interface Link {
  readonly site: "Ship" | "Office";
  readonly linked: boolean;
}

interface Props {
  /** The open record. */
  readonly name: string | undefined;
  /** Why the user's last action failed. */
  readonly failure: Error | undefined;
  readonly setFailure: (error: Error | undefined) => void;
}

const SITES = {
  Ship: { here: "on the ship", other: "the office" },
  Office: { here: "at the office", other: "the ship" },
};

export function Header(props: Props): ReactNode {
  const { connection } = useEquipment();
  const { saved } = useOutbox(client);
  const photos = useSyncExternalStore(uploads(client).subscribe, uploads(client).getState);
  const link = usePolling<Link | undefined>("/link", undefined);
  const isOnline = connection === "connected";
  const waiting = photos.pending.every(({ stored }) => stored) ? "changes waiting" : "storing a photo";
  // A peer's acknowledgement says nothing about the other site, which may be cut off.
  const savedAt = `saved ${link ? SITES[link.site].here : "at this site"}`;
  return (
    <header>
      <div className="title">
        {props.name && (
          <a className="back" href="#" aria-label="All equipment">
            ‹
          </a>
        )}
        <div>
          <h1>
            {link?.site ?? "Inspection"} <small>{user}</small>
          </h1>
          <small role="status" className={isOnline ? "online" : "offline"}>
            {isOnline ? "Online" : "Offline"}, {saved ? savedAt : waiting}
          </small>
        </div>
        {link && isOnline && (
          <button onClick={() => void call(link.linked ? "DELETE" : "PUT", "/link").catch(props.setFailure)}>
            {link.linked ? "Cut the link" : "Restore the link"}
          </button>
        )}
      </div>
      <div className="notice">
        <Notice {...props} link={link} cannotStorePhotos={photos.storage === "failed"} />
      </div>
    </header>
  );
}

/** The most urgent thing that the user should know. */
function Notice(props: Props & { link: Link | undefined; cannotStorePhotos: boolean }): ReactNode {
  const { name, failure, setFailure, link } = props;
  const { records, connection, cutOffSince, error, storage } = useEquipment();
  const refused = useOutbox(client).items.filter((item) => item.error);
  const item = refused.find((one) => one.name === name) ?? refused[0];
  const conflicts = records.find((record) => record.name === name)?.conflicts;
  const other = link ? SITES[link.site].other : "the other site";
  if (failure)
    return (
      <>
        <span role="alert">{failure.message}</span>
        <button onClick={() => setFailure(undefined)}>Close</button>
      </>
    );
  if (connection === "refused" && error?.code !== "denied") return <span role="alert">{error?.message}</span>;
  if (item?.name) return <Refusal key={`${item.name} ${item.id}`} item={item} />;
  // An item without a name stands for a store that cannot be read.
  if (item || storage === "failed" || props.cannotStorePhotos)
    return <span role="alert">This device cannot store changes. Keep the page open until they are saved.</span>;
  if (conflicts)
    return (
      <>
        <span className="warning">This record has {conflictsText(conflicts)}.</span>
        <button onClick={() => document.querySelector("#conflicts")?.scrollIntoView()}>Show</button>
      </>
    );
  if (connection !== "connected") return <span>Changes stay on this device until it is online.</span>;
  if (link?.linked) return <span>Linked to {other}.</span>;
  const since = cutOffSince ? ` since ${new Date(cutOffSince).toLocaleString()}` : "";
  return link && <span className="warning">{`Cut off from ${other}${since}. Its changes arrive later.`}</span>;
}
