/** Markdown for the generated pages. */

const LINE = /\S.{0,117}(?= |$)|\S+/gu;

/** Rewraps each paragraph. */
export function wrap(text: string): string {
  const paragraphs = text.split(/\n\s*\n/u).map((paragraph) => paragraph.replaceAll(/\s+/gu, " ").trim());
  return paragraphs.map((paragraph) => paragraph.match(LINE)?.join("\n")).join("\n\n");
}

export function bullets(items: readonly string[]): string {
  return items.map((item) => `- ${wrap(item).replaceAll("\n", "\n  ")}`).join("\n");
}

/** Replaces the text between `<!-- generated: NAME -->` and the next `<!-- end generated -->`. */
export function replaceBlock(page: string, name: string, text: string): string {
  const [start, end] = [`<!-- generated: ${name} -->`, "<!-- end generated -->"];
  const from = page.indexOf(start);
  const to = page.indexOf(end, from);
  if (from === -1 || to === -1) throw new Error(`A page lacks the markers ${start} and ${end}.`);
  return `${page.slice(0, from)}${start}\n\n${text}\n\n${page.slice(to)}`;
}
