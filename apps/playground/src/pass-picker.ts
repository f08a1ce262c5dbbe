/** The sign-in menu of an editor: one of the demo's users, no token, or a pasted token. */
import { element } from "@yarrow/ui/element";
import { NOBODY, readPass, type Pass } from "./passes.ts";

const MAY = { none: "is refused", read: "may read", write: "may write" } as const;
const OWN = "own";

export interface PassPickerOptions {
  readonly peer: string;
  readonly document: string;
  readonly passes: readonly Pass[];
  readonly onChoose: (pass: Pass) => void;
}

export class PassPicker {
  readonly root: HTMLElement;
  readonly #select: HTMLSelectElement;
  readonly #token: HTMLInputElement;

  constructor({ peer, document, passes, onChoose }: PassPickerOptions) {
    const known = [...passes, NOBODY];
    const options = known.map(({ name, access }, index) =>
      element("option", { value: index }, `${name}, who ${MAY[access]}`),
    );
    const label = `Signed in at peer ${peer} as`;
    this.#select = element("select", { "aria-label": label, "data-testid": `pass-${peer}` }, ...options);
    this.#select.append(element("option", { value: OWN }, "another user (paste a token)…"));
    this.#token = element("input", {
      type: "text",
      placeholder: "Paste a token",
      "aria-label": `Token for peer ${peer}`,
    });
    this.#token.hidden = true;
    this.#select.addEventListener("change", () => {
      this.#token.hidden = this.#select.value !== OWN;
      if (this.#token.hidden) onChoose(known[Number(this.#select.value)] ?? NOBODY);
      else this.#token.focus();
    });
    this.#token.addEventListener("change", () => onChoose(readPass(this.#token.value.trim(), document)));
    this.root = element(
      "div",
      { class: "pass" },
      element("span", { "aria-hidden": "true" }, "As"),
      this.#select,
      this.#token,
    );
  }
}
