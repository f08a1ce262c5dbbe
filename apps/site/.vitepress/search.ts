/** The search. VitePress sends the functions of `miniSearch` to the browser as text, so they can use no outer names. */
import type { DefaultTheme } from "vitepress";

/** These repeat the manual's words for contributors, and would crowd out its pages. */
const NOT_SEARCHED = /^(?:packages\/|scripts\/|docs\/(?:SPEC|QUERY|guides\/README|reference\/exports)\.md)/;

export const search: DefaultTheme.LocalSearchOptions = {
  detailedView: true,
  _render: (source, env, markdown) => (NOT_SEARCHED.test(env.relativePath) ? "" : markdown.render(source, env)),
  miniSearch: {
    options: {
      // A flag also counts as one word, so that `--copies` finds the flag before other copies.
      tokenize: (text) => [...(text.match(/[\p{L}\p{N}]+/gu) ?? []), ...(text.match(/--\w[\w-]*/g) ?? [])],
      // Drops filler words and plurals, so that a whole question finds what its keywords find.
      processTerm: (term) =>
        /^(?:an?|and|are|be|can|do|does|for|how|i|if|in|is|it|my|of|on|or|the|to|what|when|which|why|with)$/i.test(term)
          ? null
          : term.toLowerCase().replace(/(?<=\w\w[^s])s$/, ""),
    },
    searchOptions: {
      // One typing error. With two, "electron" would find "selection", and "undelete" would find "delete".
      fuzzy: (term) => (term.length > 5 ? 1 : false),
      boostDocument: (id) =>
        /\/(?:apps\/|ARCHITECTURE|BENCHMARKS|CHANGELOG|CONTRIBUTING|PROTOCOL|UPGRADING)/.test(id) ? 0.4 : 1,
    },
  },
};
