/** Search results. A peer searches the text, and the page matches titles itself, which also works offline. */
import type { ListedDocument } from "@yarrow/client";
import type { ReactNode } from "react";
import { usePolling } from "./hooks.ts";
import { PREFIX, linkTo, titleOf } from "./names.ts";
import { resultOf } from "./requests.ts";
import { useSession } from "./session.ts";

interface Match {
  readonly name: string;
  readonly snippet: string;
  readonly highlights: readonly { readonly start: number; readonly end: number }[];
}

interface Props {
  readonly words: string;
  readonly documents: readonly ListedDocument[];
  readonly current: string | undefined;
}

const REFRESH_MS = 3_000;
const TITLES_MAX = 20;

export function SearchResults({ words, documents, current }: Props): ReactNode {
  const { api } = useSession();
  const path = `/search?${new URLSearchParams({ prefix: PREFIX, q: words, loose: "true", typeahead: "true" })}`;
  const { value, error, key } = usePolling(path, () => resultOf<{ results: Match[] }>(api(path)), REFRESH_MS);
  const inText = new Map(value?.results.map((match) => [match.name, match]));
  const inTitle = documents.filter(({ name }) => titleOf(name).toLowerCase().includes(words.toLowerCase()));
  const names = [...new Set([...inTitle.slice(0, TITLES_MAX).map(({ name }) => name), ...inText.keys()])];
  const outcome = error ? "Only titles can be searched right now." : names.length === 0 && "No note has these words.";
  return (
    <>
      {names.map((name) => (
        <a key={name} href={linkTo(name)} aria-current={name === current && "page"}>
          <strong>{titleOf(name)}</strong>
          {inText.has(name) && <Snippet match={inText.get(name)!} />}
        </a>
      ))}
      <p className="hint" role="status">
        {key === path ? outcome : "Searching…"}
      </p>
    </>
  );
}

/** A snippet is users' text, so it is cut into text nodes and never parsed as HTML. */
function Snippet({ match: { snippet, highlights } }: { match: Match }): ReactNode {
  return (
    <small>
      {highlights.flatMap(({ start, end }, index) => [
        snippet.slice(highlights[index - 1]?.end ?? 0, start),
        <mark key={start}>{snippet.slice(start, end)}</mark>,
      ])}
      {snippet.slice(highlights.at(-1)?.end ?? 0)}
    </small>
  );
}
