/** A `store` function that calls the application over HTTP, for `yarrow serve --store-url`. */
import type { ContentFormat } from "../../api/content.ts";
import type { Store, StoreAnswer, StoreUpdate } from "../../api/load.ts";
import { checkEndpoint, describeStatus, discardResponse, postSigned } from "../../base/network/signed-request.ts";
import { defaultAuthorities } from "../../base/network/trusted-authorities.ts";
import { REVISION_HEADER } from "../loading/load-by-url.ts";

export interface StoreByUrlOptions {
  readonly url: string;
  readonly secret: string;
  /** The roots whose content each request also has, with their formats. */
  readonly content?: readonly (readonly [root: string, format: ContentFormat])[] | undefined;
}

/** Errors: YARROW_CONFIG_INVALID. */
export function storeByUrl({ url, secret, content: roots = [] }: StoreByUrlOptions): Store {
  const endpoint = checkEndpoint("store hook", url, secret);
  const stateOf = async ({ update, editors, loaded, read }: StoreUpdate): Promise<object> => {
    const content = new Map<string, unknown>();
    for (const [root, format] of roots) content.set(root, await read({ root, format }));
    return { update: update.toBase64(), editors, loaded, content: Object.fromEntries(content) };
  };
  return async (request): Promise<StoreAnswer> => {
    const { type, name, revision = null, signal } = request;
    const data = { name, revision, ...(request.type === "document.store" && (await stateOf(request))) };
    const response = await postSigned(endpoint, { type, data }, defaultAuthorities(), signal);
    await discardResponse(response);
    if (response.status === 409) return undefined;
    if (!response.ok) throw new Error(describeStatus(response.status));
    if (type !== "document.store") return undefined;
    const stored = response.headers.get(REVISION_HEADER);
    if (stored === null) throw new Error("the response has no Yarrow-Revision; send the row's new revision, or 409");
    return { revision: stored };
  };
}
