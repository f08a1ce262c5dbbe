/** The requests of an application's backend to one daemon. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Ask, type Send, askAt, sendTo } from "../backend/server.ts";
import type { PeerProcess } from "../../servers/processes.ts";

export interface NamedValue {
  readonly name: string;
  readonly value: object;
}

export class Api {
  readonly ask: Ask;
  readonly #send: Send;

  constructor(peer: PeerProcess) {
    const port = Number(new URL(peer.adminUrl!).port);
    const token = readFileSync(join(peer.options.data, "admin.token"), "utf8").trim();
    this.ask = askAt(port, `Bearer ${token}`);
    this.#send = sendTo(port, `Bearer ${token}`);
  }

  async patch({ name, value }: NamedValue): Promise<void> {
    await this.ask("PATCH", `/documents/${name}?root=data&shared=true`, value);
  }

  async writeMarkdown(name: string, markdown: string): Promise<void> {
    await this.#send("PUT", `/documents/${name}?root=default`, markdown, "text/markdown");
  }

  readMarkdown(name: string): Promise<string> {
    return this.#send("GET", `/documents/${name}?format=markdown`);
  }
}

export function order(number: number): object {
  return {
    customer: { name: `Customer ${number}`, city: "Lisbon" },
    article: `Oak shelf, ${60 + (number % 90)} cm`,
    labels: ["furniture", "delivery"],
    status: "open",
    revision: 0,
  };
}

/** About 2 KB of Markdown, whose heading is its name. */
export function page(name: string): string {
  const paragraph = "We deliver **within two days**, and take back any article that you have not assembled yet.";
  return `# ${name}${`\n\n${paragraph}`.repeat(20)}\n`;
}
