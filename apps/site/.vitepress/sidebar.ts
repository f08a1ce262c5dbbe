/** Derives the sidebar from the manual's index, so that pages are listed in one place. */
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import type { DefaultTheme } from "vitepress";

/** Each heading with a list of links below it becomes a group. */
export function sidebarOf(root: string): DefaultTheme.SidebarItem[] {
  return readFileSync(join(root, "docs/guides/README.md"), "utf8")
    .split(/^#+ /m)
    .map((section) => ({
      text: section.split("\n")[0],
      collapsed: true,
      items: [...section.matchAll(/^- \[(.+?)\]\((.+?)\)/gm)].map(([, text, target]) => ({
        text,
        link: posix.join("/docs/guides", target).replace(/^\/README\.md/, "/"),
      })),
    }))
    .filter(({ items }) => items.length > 0);
}
