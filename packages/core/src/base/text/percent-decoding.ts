/** Decodes a part of a URL. Text with an invalid escape is taken literally, because not every client encodes `%`. */
export function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
