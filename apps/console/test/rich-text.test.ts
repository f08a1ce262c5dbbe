import { expect, test } from "vitest";
import { readableText } from "../src/rich-text.ts";

const p = (text) => `<paragraph>${text}</paragraph>`;
const block = (inner) => `<blockcontainer id="1">${inner}</blockcontainer>`;

test.each([
  [
    "headings, formatting and escaped characters",
    `<heading level="2">Plan</heading>${p('a <bold>b</bold><link href="x">&lt;c&gt;</link> &amp;lt;')}${p("")}${p("d")}`,
    "## Plan\na b<c> &lt;\n\nd",
  ],
  [
    "nested lists with either style of names",
    `<orderedlist start="3"><listitem>${p("a")}<bullet_list><list_item>${p("b")}</list_item></bullet_list></listitem><listitem>${p("c")}</listitem></orderedlist>`,
    "3. a\n   • b\n4. c",
  ],
  [
    "tasks, quotes and line breaks",
    `<tasklist><taskitem checked="true">${p("a")}</taskitem></tasklist><blockquote>${p("b<hardbreak></hardbreak>c")}</blockquote>`,
    "☑ a\n> b\n> c",
  ],
  [
    "tables",
    `<table><tablerow><tableheader>${p("a")}</tableheader><tablecell>${p("b")}</tablecell></tablerow></table>`,
    "a | b",
  ],
  [
    "BlockNote's blocks",
    `<blockgroup>${block(`<bulletlistitem>a</bulletlistitem><blockgroup>${block(p("b"))}</blockgroup>`)}</blockgroup>`,
    "• a\n  b",
  ],
  [
    "Lexical's nodes",
    '<heading tag="h3">a</heading><list listType="number"><listitem>b <bold>c</bold></listitem></list>',
    "### a\n1. b c",
  ],
  [
    "unknown elements and those without text",
    `<callout>a</callout><image alt="A map" src="m.png"></image>${p('b <mention label="Ann"></mention>')}`,
    "a\n[image: A map]\nb [mention: Ann]",
  ],
  ["an empty root", "", ""],
])("the console shows rich text as plain text: %s", (_title, xml, text) => expect(readableText(xml)).toBe(text));
