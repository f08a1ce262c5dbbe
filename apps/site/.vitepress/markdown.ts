/** Renders Markdown that is written to be read in the repository. */
import { posix } from "node:path";
import type { MarkdownEnv, MarkdownRenderer } from "vitepress";

const PICTURE = /<picture>.*?srcset="(.+?)".*?src="(.+?)".*?alt="(.+?)".*<\/picture>/s;
const WITHOUT_GRAMMAR = new Set(["caddyfile", "yarrow-node"]);

/** Adds the source files that pages link to to `linkedFiles`. The site serves each as `PATH.txt`. */
export function repositoryMarkdown(markdown: MarkdownRenderer, linkedFiles: Set<string>): void {
  const { rules } = markdown.renderer;
  const { fence, link_open: link } = rules;
  const { escapeHtml } = markdown.utils;

  // Vue drops a line break between two elements, such as a link and code.
  rules.softbreak = () => " ";
  // Vue would evaluate double braces, and take a placeholder such as <name> for a component.
  rules.code_inline = (tokens, at) => `<code v-pre>${escapeHtml(tokens[at].content)}</code>`;
  markdown.disable("html_inline");

  // A <picture> follows the system's theme, not the site's switch.
  rules.html_block = (tokens, at) =>
    tokens[at].content.replace(
      PICTURE,
      '<img class="if-dark" src="./$1" alt="$3"><img class="if-light" src="./$2" alt="$3">',
    );

  rules.fence = (tokens, at, ...rest) => {
    const token = tokens[at];
    if (token.info === "mermaid") return `<MermaidDiagram source="${encodeURIComponent(token.content)}" />`;
    if (WITHOUT_GRAMMAR.has(token.info)) token.info = "text";
    return fence!(tokens, at, ...rest);
  };

  rules.link_open = (tokens, at, options, env: MarkdownEnv, renderer) => {
    const token = tokens[at];
    const href = token.attrGet("href") ?? "";
    if (!/^(?:[a-z]+:|#)/.test(href)) {
      const [target] = href.split("#");
      const file = posix.join(posix.dirname(env.relativePath), target);
      if (file === "README.md") token.attrSet("href", href.replace("README.md", "index.md"));
      if (!file.endsWith(".md")) {
        linkedFiles.add(file);
        token.attrSet("href", `${target}.txt`);
      }
    }
    return link!(tokens, at, options, env, renderer);
  };
}
