/** Edits that a deletion had not seen. The peers keep them as versions of the deleted note. */
import type { ClientDocument } from "@yarrow/core/client";
import type { ReactNode } from "react";
import { Problem, Time } from "./controls.tsx";
import type { Version } from "./history.tsx";
import { useAction, usePolling } from "./hooks.ts";
import { PREFIX, linkTo, titleOf } from "./names.ts";
import { discardVersion } from "./note-actions.ts";
import { resultOf } from "./requests.ts";
import { useSession } from "./session.ts";

export interface KeptVersion extends Version {
  readonly name: string;
}

/** Edits are kept whenever a site that was cut off reconnects, so the page polls for them. */
const REFRESH_MS = 5_000;

export function useKeptVersions(): readonly KeptVersion[] {
  const { api } = useSession();
  const path = `/versions?${new URLSearchParams({ prefix: PREFIX })}`;
  return usePolling(path, () => resultOf<{ versions: KeptVersion[] }>(api(path)), REFRESH_MS).value?.versions ?? [];
}

/** Links to the notes that have kept edits. A deleted note is in no other list. */
export function KeptNotes({ kept }: { kept: readonly KeptVersion[] }): ReactNode {
  return [...new Set(kept.map(({ name }) => name))].map((name) => (
    <a key={name} className="kept" href={linkTo(name)}>
      <span>{titleOf(name)}</span>
      <small>Edits kept after a deletion</small>
    </a>
  ));
}

interface BannerProps {
  readonly note: ClientDocument;
  readonly version: Version;
  readonly onView: () => void;
}

export function KeptBanner({ note, version, onView }: BannerProps): ReactNode {
  const { api } = useSession();
  const { run, error, isBusy } = useAction();
  return (
    <>
      <div className="banner">
        <span>
          This note was deleted while it was being edited. Those edits were kept (<Time at={version.at} />
          ).
        </span>
        <button aria-busy={isBusy} onClick={() => run(() => discardVersion(api, note, version.id))}>
          Discard
        </button>
        <button className="primary" onClick={onView}>
          View
        </button>
      </div>
      <Problem>{error}</Problem>
    </>
  );
}
