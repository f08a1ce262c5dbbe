/** Generates an edit and a write from the same base, and merges them as a peer does. */
import { createRandom } from "@yarrow/replica/test/document/random-edits.ts";
import { copyOf, read, shown, type, write, written } from "../editor.ts";

const LANGUAGES = [
  "we give the pump valve seal order Monday checks late spare don't well-known tomorrow address".split(" "),
  "dose 10 100 1,000 2.5 -5 2027-01-15 10:30 room price 250 units until $19.99".split(" "),
  "мы даём насос клапан заказ завтра über größer café दवा कल دواء غدا".split(" "),
  "今日 明日 晴れ 雨 二十五 十八 毫克 服用 確認 ยา วันนี้".split(" "),
];
const UNSPACED = LANGUAGES.at(-1);
const MARKS = [".", ",", "!", "?", ":", "...", " -"];

/** `first` is a user's edit or another write. `second` is the write, which `isRepeated` sends twice. */
export function pairOf(seed) {
  const { below, pick, chance } = createRandom(seed);
  const words = pick(LANGUAGES);
  const space = words === UNSPACED ? "" : " ";
  const format = pick(["text", "markdown"]);
  const phrase = (count) => Array.from({ length: count }, () => pick(words));
  const lines = Array.from({ length: 3 + below(3) }, (_, at) => ({
    style: "",
    words: [`Item${at}`, ...phrase(4 + below(5))],
    end: pick([".", ".", ""]),
  }));

  const inLine = (at, change) => (page) => page.map((line) => (line.words[0] === `Item${at}` ? change(line) : line));
  const editAt = (at, place) => {
    const old = lines[at].words[place];
    const splice = (count, ...added) =>
      inLine(at, (line) => ({ ...line, words: line.words.toSpliced(place, count, ...added) }));
    const end = (text) => inLine(at, (line) => ({ ...line, end: line.end + text }));
    const own = (page) => page.filter((line) => line.words[0] === `Item${at}`);
    const others = (page) => page.filter((line) => !own(page).includes(line));
    const [target, fresh, style] = [below(lines.length), phrase(4), pick(["# ", "- ", "> "])];
    return pick([
      splice(1, pick(words)),
      splice(1, pick(words)),
      splice(2, ...phrase(1 + below(3))),
      splice(1, old + pick(words).at(-1)),
      splice(1, old.slice(0, -1) || old),
      splice(1, old + pick(MARKS)),
      splice(1, `(${old})`),
      splice(0, ...phrase(1 + below(2))),
      splice(1),
      end(pick(MARKS)),
      end(` ${fresh.join(space)}.`),
      inLine(at, (line) => ({ ...line, style })),
      others,
      (page) => others(page).toSpliced(target, 0, ...own(page)),
      (page) => page.toSpliced(at, 0, { style: "", words: ["New", ...fresh], end: "." }),
    ]);
  };
  const anywhere = (at) => editAt(at, 1 + below(lines[at].words.length - 1));
  const at = below(lines.length);
  const place = 1 + below(lines[at].words.length - 1);
  const edit = editAt(at, place);
  const elsewhere = anywhere((at + 1 + below(lines.length - 1)) % lines.length);
  const relation = pick(["same edit", "same word", "same word", "same line", "other line"]);
  const rival = {
    "same edit": (page) => elsewhere(edit(page)),
    "same word": editAt(at, place),
    "same line": anywhere(at),
    "other line": elsewhere,
  }[relation];
  const textOf = (page) =>
    page.map((line) => line.style + line.words.join(space) + line.end).join(format === "text" ? "\n" : "\n\n");
  return {
    format,
    relation,
    old: textOf(lines),
    first: textOf(edit(lines)),
    second: textOf(rival(lines)),
    isTyped: chance(0.5),
    clientID: pick([1, 2 ** 32 - 1]),
    baseKind: chance(0.25) ? "version" : "read",
    isRepeated: chance(0.15),
  };
}

/** The base, and the document after the first edit. */
export function statesOf({ format, old, first, isTyped, clientID }) {
  const base = written(old, { format });
  const doc = Object.assign(copyOf(base), { clientID });
  if (!isTyped) write(doc, first, { format, base });
  else if (format === "markdown") type(doc, shown(written(first)).toJSON().content);
  else retype(doc.getText("text"), first);
  return { base, doc };
}

/** Returns the merged text, or why the write was refused. It changes `doc`. */
export function outcomeOf({ format, second, baseKind, isRepeated }, { base, doc }) {
  try {
    for (let attempts = isRepeated ? 2 : 1; attempts > 0; attempts--)
      write(doc, second, { format, base, place: { baseKind } });
  } catch (error) {
    if (error.code !== "YARROW_BASE_UNKNOWN") throw error;
    return { refusal: error.message };
  }
  return { text: read(doc, format).trimEnd() };
}

/** Replaces only the characters that differ, as a user does with Backspace. */
function retype(text, wanted) {
  const old = text.toString();
  let start = 0;
  let tail = 0;
  while (start < old.length && old[start] === wanted[start]) start++;
  while (tail < Math.min(old.length, wanted.length) - start && old.at(-1 - tail) === wanted.at(-1 - tail)) tail++;
  text.delete(start, old.length - start - tail);
  text.insert(start, wanted.slice(start, wanted.length - tail));
}

/** The words of a merged text that neither side has. It knows nothing of the product's rule for words. */
export function inventedIn(text, { first, second }) {
  const wordsOf = (one) => one.match(/[\p{sc=Latin}\p{sc=Cyrillic}\p{sc=Deva}\p{sc=Arabic}\d]+(?:[.,:-]\d+)*/gu) ?? [];
  const known = new Set([first, second].flatMap(wordsOf));
  return wordsOf(text.replaceAll("&#32;", " ")).filter((word) => !known.has(word));
}
