/** A process of clients that send large messages. Masking those takes seconds, which must not count as the server's delay. */
import { answerQuestions } from "../../clients/crowd.ts";
import { openRawClient } from "../../clients/raw-client.ts";
import { fileOf, upload } from "./upload.ts";

export interface UploadersQuestion {
  readonly url: string;
  readonly clients: number;
  readonly bytes: number;
  /** If false, each client sends the first fragment of a message and nothing more. */
  readonly finishes: boolean;
}

answerQuestions(async ({ url, clients, bytes, finishes }: UploadersQuestion): Promise<object> => {
  const file = fileOf(bytes);
  const send = async (name: string): Promise<void> => {
    if (finishes) return upload(url, name, file);
    const { socket } = await openRawClient(url, name, () => {});
    socket.send(file, { fin: false });
  };
  await Promise.all(Array.from({ length: clients }, (_, index) => send(`file/${index}`)));
  return {};
});
