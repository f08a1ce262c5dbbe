/** Asks before a change, and reports its outcome. */
import { byId, element } from "@yarrow/ui/element";
import { describeError, readAuthor, session } from "./api.ts";
import { focusNear, render, withCode } from "./render.ts";
import type { Child } from "./render.ts";

interface Question {
  readonly title: string;
  readonly body: readonly Child[];
  /** The label of the button that goes ahead. */
  readonly action: string;
  readonly isDestructive?: boolean;
  /** Makes the change, and resolves to a confirmation. If it fails, the dialog stays open with the reason. */
  readonly write?: () => Promise<string>;
}

const TOAST_MS = 6_000;
let toastTimer: ReturnType<typeof setTimeout> | undefined;

/** Resolves to whether the user went ahead. */
export function confirmAction({ title, body, action, isDestructive, write }: Question): Promise<boolean> {
  const isAllowed = write === undefined || readAuthor() !== undefined;
  const cancel = element("button", { class: "button", autofocus: "" }, isAllowed ? "Cancel" : "Close");
  const accept = element("button", { class: `button primary${isDestructive ? " danger" : ""}` }, action);
  const failure = element("p", { class: "notice", role: "alert" });
  const dialog = element(
    "dialog",
    { class: "card", "aria-label": title },
    element("h2", {}, title),
    ...body,
    failure,
    element("footer", { class: "actions" }, ...(isAllowed ? [cancel, accept] : [readOnlyHint(), cancel])),
  );
  const run = async (): Promise<void> => {
    if (accept.ariaDisabled === "true") return;
    accept.ariaDisabled = "true";
    render(failure);
    try {
      if (write !== undefined) toast(await write());
      dialog.close("accepted");
    } catch (error) {
      if (dialog.open) render(failure, describeError(error));
      else toast(describeError(error));
    }
    accept.ariaDisabled = "false";
  };
  cancel.addEventListener("click", () => dialog.close());
  accept.addEventListener("click", () => void run());
  const closed = new AbortController();
  session.addEventListener("recovered", () => render(failure), { signal: closed.signal });
  const opener = document.activeElement;
  const region = opener?.closest(".stack, [tabindex]") ?? byId("main");
  document.body.append(dialog);
  dialog.showModal();
  return new Promise((resolve) => {
    dialog.addEventListener("close", () => {
      closed.abort();
      dialog.remove();
      // The browser returns the focus to the opener, unless that has gone meanwhile.
      if (opener?.checkVisibility() === false) focusNear(region);
      resolve(dialog.returnValue === "accepted");
    });
  });
}

export function toast(message: string): void {
  clearTimeout(toastTimer);
  render(byId("toast"), element("p", {}, message));
  toastTimer = setTimeout(() => render(byId("toast")), TOAST_MS);
}

export function readOnlyHint(): HTMLElement {
  return element("p", { class: "hint" }, ...withCode("Read-only. To make changes, run `yarrow console --write`."));
}
