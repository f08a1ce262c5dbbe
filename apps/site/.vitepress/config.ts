/** The manual's web site. Every Markdown file of the repository is a page, so the build checks all their links. */
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { slug } from "github-slugger";
import { defineConfig } from "vitepress";
import { repositoryMarkdown } from "./markdown.ts";
import { search } from "./search.ts";
import { sidebarOf } from "./sidebar.ts";

const root = fileURLToPath(new URL("../../..", import.meta.url));
const { version, description } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const logo = `data:image/svg+xml;base64,${readFileSync(join(root, "apps/console/icon.svg"), "base64")}`;
const colours = readFileSync(join(root, "packages/ui/src/styles/tokens.css"), "utf8");
const linkedFiles = new Set<string>();

export default defineConfig({
  title: "Yarrow",
  description,
  base: `${process.env.SITE_BASE ?? ""}/`,
  head: [
    ["link", { rel: "icon", href: logo }],
    ["style", {}, colours],
  ],
  srcDir: root,
  srcExclude: ["lib/**", "test-results/**", "apps/peer/test/**"],
  outDir: "dist",
  cacheDir: "node_modules/.cache",
  rewrites: { "README.md": "index.md" },
  ignoreDeadLinks: "localhostLinks",
  metaChunk: true,
  markdown: {
    // As on GitHub: the same anchors, and braces are text.
    anchor: { slugify: slug },
    attrs: { disable: true },
    config: (markdown) => repositoryMarkdown(markdown, linkedFiles),
  },
  vite: {
    plugins: [
      {
        // The pages are outside this folder, and would not find its Vue.
        name: "resolve-vue",
        enforce: "pre",
        resolveId(id, _importer, { ssr }) {
          if (!/^vue(?:\/|$)/.test(id)) return undefined;
          return ssr ? { id, external: true } : this.resolve(id, fileURLToPath(import.meta.url));
        },
      },
    ],
    // The search index is one large chunk, which loads on demand.
    build: { chunkSizeWarningLimit: 2000 },
  },
  themeConfig: {
    logo,
    nav: [
      { text: "Contents", link: "/docs/guides/README" },
      { text: "API", link: "/docs/reference/api" },
      { text: "Troubleshooting", link: "/docs/guides/troubleshooting" },
      { text: "Contributing", link: "/CONTRIBUTING" },
      { text: version, link: "/CHANGELOG" },
    ],
    sidebar: sidebarOf(root),
    outline: [2, 3],
    search: { provider: "local", options: search },
  },
  buildEnd({ outDir, pages }) {
    // llms.txt links to the pages' Markdown.
    for (const file of ["llms.txt", ...pages]) cpSync(join(root, file), join(outDir, file));
    for (const file of linkedFiles) cpSync(join(root, file), join(outDir, `${file}.txt`));
  },
});
