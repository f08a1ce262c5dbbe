/** The console's entry point. It signs in, switches between the views, and passes each status report to them. */
import "@fontsource-variable/instrument-sans/wght.css";
import "@yarrow/ui/tokens.css";
import "@yarrow/ui/base.css";
import "@yarrow/ui/fingerprint.css";
import "./styles/console.css";
import "./styles/overview.css";
import "./styles/activity.css";
import "./styles/documents.css";
import "./styles/record.css";
import { byId, element } from "@yarrow/ui/element";
import { startTheme } from "@yarrow/ui/theme";
import { ActivityView } from "./activity-view.ts";
import { ApiError, describeError, readAuthor, session, signIn } from "./api.ts";
import { drawChanges } from "./changes-table.ts";
import { ConflictsView } from "./conflicts-view.ts";
import { confirmAction, toast } from "./dialog.ts";
import { DocumentFinder } from "./document-finder.ts";
import { DocumentReader } from "./document-reader.ts";
import { FolderTree } from "./folder-tree.ts";
import { formatNumber, formatTime, peerLabel, printable } from "./format.ts";
import { changedHref, followMoves, goTo, readListing, readLocation, readSpace, VIEWS } from "./location.ts";
import type { Move } from "./location.ts";
import { Overview } from "./overview.ts";
import { badge, inputById, render } from "./render.ts";
import { showSpaceChoice, startSpaceChoice } from "./spaces.ts";
import { startSqlView } from "./sql-view.ts";
import { pollStatus } from "./status-poller.ts";
import type { Report } from "./status-poller.ts";

/** How often the document list and the open document are checked for changes. */
const REFRESH_MS = 1_000;

const overview = new Overview();
const activity = new ActivityView();
const conflicts = new ConflictsView();
const folders = new FolderTree();
const finder = new DocumentFinder();
const reader = new DocumentReader();
let needsToken = false;
let lastContactMs: number | undefined;
let refreshedMs = 0;

startTheme(byId("theme-choice"));
const clearSqlResult = startSqlView();
startSpaceChoice();
session.addEventListener("unauthorized", () => {
  needsToken = true;
  showView();
});
session.addEventListener("changed", () => {
  conflicts.reload();
  reader.reload();
  if (!byId("documents").hidden) finder.reload();
});
session.addEventListener("recovered", () => render(byId("sign-in-error")));
byId("reader-close").addEventListener("click", closeDocument);
byId("reader").addEventListener("keydown", (event) => {
  if (event.key !== "Escape") return;
  // The same key would otherwise cancel the question about unsaved changes.
  event.preventDefault();
  closeDocument();
});
byId("skip").addEventListener("click", (event) => {
  // The fragment holds the page's location, so the link must not change it.
  event.preventDefault();
  byId("main").focus();
});
byId("sign-in").addEventListener("submit", (event) => {
  event.preventDefault();
  const field = inputById("admin-token");
  void authenticate(field.value.trim(), "That is not this peer's admin token.").then(showView);
  field.value = "";
});
followMoves((move) => void navigate(move));
void pollStatus({ onStatus, onUnreachable });

function closeDocument(): void {
  goTo(changedHref({ name: "" }));
}

async function navigate({ target, code, accept, undo }: Move): Promise<void> {
  // A question belongs to the page on which it was asked.
  document.querySelector("dialog")?.close();
  if (code !== undefined) await authenticate(code, "The link has expired or was already used.");
  const space = readSpace();
  const keepsDocument = target.space === space && target.view === "documents" && target.name === reader.name;
  if (reader.isEdited && !keepsDocument && !(await confirmDiscard())) return undo();
  accept();
  if (readSpace() !== space) clearSpace();
  showView();
}

function confirmDiscard(): Promise<boolean> {
  const edits = reader.readEdits();
  const body: HTMLElement[] = [element("p", {}, "Your changes to this record have not been saved.")];
  if (edits.length > 0) body.push(drawChanges(edits, "Discarded"));
  return confirmAction({ title: "Discard your changes?", body, action: "Discard", isDestructive: true });
}

function clearSpace(): void {
  overview.clear();
  activity.clear();
  conflicts.clear();
  folders.clear();
  finder.clear();
  reader.open(undefined);
  clearSqlResult();
}

async function authenticate(secret: string, refusal: string): Promise<void> {
  try {
    await signIn(secret);
    needsToken = false;
    session.dispatchEvent(new Event("recovered"));
    const author = readAuthor();
    render(
      byId("access"),
      author === undefined ? badge("neutral", "Read-only") : badge("warning", `Editing as ${printable(author)}`),
    );
    reader.reload();
  } catch (error) {
    const reason = error instanceof ApiError && error.status === 401 ? refusal : describeError(error);
    render(byId("sign-in-error"), reason);
    if (byId("sign-in").hidden) toast(reason);
  }
}

function showView(): void {
  const { view, name } = readLocation();
  const focused = document.activeElement;
  const isLocked = needsToken && view !== "overview";
  byId("sign-in").hidden = !isLocked;
  for (const each of VIEWS) byId(each).hidden = isLocked || each !== view;
  for (const tab of byId("tabs").querySelectorAll("a")) tab.ariaCurrent = tab.dataset["view"] === view ? "page" : null;
  void activity.refresh();
  conflicts.show();
  const before = reader.name;
  const row = byId("results").querySelector<HTMLElement>("a[aria-current]");
  if (!isLocked) reader.open(view === "documents" ? name : undefined);
  if (view === "documents" && !isLocked) {
    finder.show();
    folders.open(readListing().folder);
  }
  if (reader.name !== before && reader.name !== undefined) byId("reader-name").focus();
  // If the focused element has just been hidden, keyboard users continue in the content that replaced it.
  else if (focused?.getClientRects().length === 0) (row?.getClientRects().length ? row : byId("main")).focus();
}

function refreshDocuments(): void {
  refreshedMs = performance.now();
  folders.refresh();
  finder.refresh();
  reader.refresh();
}

function onStatus({ peer, space }: Report): void {
  const status = space === undefined || space instanceof ApiError ? peer : space;
  showSpaceChoice(peer);
  byId("space-problem").hidden = !(space instanceof ApiError);
  render(byId("space-problem"), space instanceof ApiError ? describeError(space) : "");
  lastContactMs = Date.now();
  document.title = `${readSpace() ?? peerLabel(status.peerId, status.name)} · Yarrow console`;
  if (document.body.dataset["reachable"] === "false") session.dispatchEvent(new Event("recovered"));
  document.body.dataset["reachable"] = "true";
  render(byId("unreachable"));
  overview.show(status);
  render(byId("conflicts-count"), status.conflicts > 0 ? ` (${formatNumber(status.conflicts)})` : "");
  void activity.refresh();
  conflicts.refresh(peer);
  const { state, progress } = status.query;
  byId("indexing").hidden = state !== "building";
  render(byId("indexing"), `Building the index for search and SQL: ${Math.floor(100 * (progress ?? 0))} % done.`);
  if (!byId("documents").hidden && performance.now() - refreshedMs > REFRESH_MS) refreshDocuments();
}

function onUnreachable(reason: string): void {
  document.title = "Unreachable · Yarrow console";
  document.body.dataset["reachable"] = "false";
  const last = lastContactMs === undefined ? "" : ` Last contact: ${formatTime(lastContactMs)}.`;
  const advice = "Check that it is running. This page reconnects automatically.";
  render(
    byId("unreachable"),
    element("strong", {}, `The peer at ${location.host} is unreachable.`),
    ` ${reason}${last} ${advice}`,
  );
  overview.showUnreachable();
}
