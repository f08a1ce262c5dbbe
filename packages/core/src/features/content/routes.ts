/** What the routes use of this feature. It loads with the HTTP API. */
export { MARKDOWN_OUTCOMES, importMarkdown } from "./import-markdown.ts";
