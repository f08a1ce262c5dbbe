/** Parses the Content-Type header. */
import { MIMEType } from "node:util";

export interface ContentType {
  /** The media type in lower case, without parameters. A malformed header is kept whole, so it matches no type. */
  readonly type: string;
  readonly charset: string | undefined;
}

/** A missing header has the type "". */
export function parseContentType(header: string | null | undefined): ContentType {
  if (!header) return { type: "", charset: undefined };
  try {
    const { essence, params } = new MIMEType(header);
    return { type: essence, charset: params.get("charset") ?? undefined };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_INVALID_MIME_SYNTAX") throw error;
    return { type: header, charset: undefined };
  }
}
