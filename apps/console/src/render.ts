/** DOM helpers for content that is redrawn several times a second. */
import { byId, element, svgElement } from "@yarrow/ui/element";
import type { Tone } from "./status.ts";

export type Child = Node | string;

/**
 * Makes the children of `parent` match `children`, changing only what differs. Focus, selection and scroll positions
 * therefore survive a redraw. Existing elements are reused, so the children must not have event listeners.
 */
export function render(parent: Element, ...children: readonly Child[]): void {
  const present = [...parent.childNodes];
  const focusIndex = present.findIndex((node) => node.contains(document.activeElement));
  const unused = new Map<string, ChildNode[]>();
  for (const node of present.toReversed()) {
    const key = keyOf(node);
    if (!unused.has(key)) unused.set(key, []);
    unused.get(key)!.push(node);
  }
  const nodes = children.map((child) => {
    const wanted = typeof child === "string" ? document.createTextNode(child) : child;
    const old = unused.get(keyOf(wanted))?.pop() ?? wanted;
    if (old instanceof Element && wanted instanceof Element) update(old, wanted);
    else if (old.nodeValue !== wanted.nodeValue) old.nodeValue = wanted.nodeValue;
    return old;
  });
  for (const node of [...unused.values()].flat()) node.remove();
  let next = parent.firstChild;
  for (const node of nodes) {
    // Moving a node takes the focus from it, so the others move around that one.
    if (node === next || node === present[focusIndex]) next = node.nextSibling;
    else parent.insertBefore(node, next);
  }
  if (present[focusIndex]?.isConnected === false) focusNear(nodes[focusIndex] ?? nodes.at(-1) ?? parent);
}

/** Continues at the first control in `place`, or else in the region around it, when the focused element has gone. */
export function focusNear(place: Node): void {
  const near = place instanceof Element ? place : place.parentElement;
  const controls = [...(near?.querySelectorAll<HTMLElement>("a, button, [tabindex]") ?? [])];
  const control = controls.find((one) => one.checkVisibility()) ?? near?.closest<HTMLElement>("[tabindex]");
  control?.focus({ preventScroll: true });
}

/** A redraw reuses nodes with the same key, in their order. A table's rows and columns are known by their headings. */
function keyOf(node: Node): string {
  if (!(node instanceof HTMLElement)) return node.nodeName;
  const heading = node instanceof HTMLTableRowElement ? node.firstElementChild : node;
  const isHeading = heading?.getAttribute("scope") === (heading === node ? "col" : "row");
  return `${node.nodeName} ${node.dataset["key"] ?? (isHeading ? heading.textContent : "")}`;
}

function update(old: Element, wanted: Element): void {
  if (old === wanted || old.isEqualNode(wanted)) return;
  for (const name of old.getAttributeNames()) if (!wanted.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of wanted.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  render(old, ...wanted.childNodes);
}

export function inputById(id: string): HTMLInputElement {
  return byId(id) as HTMLInputElement;
}

export function badge(tone: Tone | "neutral", text: string): HTMLElement {
  return element("span", { class: "badge", "data-tone": tone }, text);
}

export function folderIcon(): SVGElement {
  const d = "M2 5.5a2 2 0 0 1 2-2h3.5l2 2.5H16a2 2 0 0 1 2 2v6.5a2 2 0 0 1-2 2H4a2 2 0 0 1-2-2z";
  return svgElement("svg", { class: "icon", viewBox: "0 0 20 20", "aria-hidden": "true" }, svgElement("path", { d }));
}

/** Sets the parts between backticks as code. */
export function withCode(text: string): Child[] {
  return text.split("`").map((part, index) => (index % 2 === 0 ? part : element("code", {}, part)));
}

/** A table that scrolls by itself, also with the keyboard, if it does not fit. */
export function table(label: string, columns: readonly string[], rows: readonly Node[]): HTMLElement {
  const head = element("tr", {}, ...columns.map((name) => element("th", { scope: "col" }, name)));
  const whole = element("table", {}, element("thead", {}, head), element("tbody", {}, ...rows));
  return element("div", { class: "table", role: "region", "aria-label": label, tabindex: 0 }, whole);
}
