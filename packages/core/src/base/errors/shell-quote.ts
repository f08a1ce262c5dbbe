/** Shell quoting for paths in suggested commands, so that a command can be pasted even if its path contains spaces. */

/** Returns the text as one word of a POSIX shell, or of cmd and PowerShell on Windows. Text that needs no quotes is returned unchanged. */
export function shellQuote(text: string): string {
  if (process.platform === "win32") return windowsQuote(text);
  return /^[\p{L}\p{N}_@%+=:,./-]+$/u.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

/** Both shells expand variables within double quotes, so such text gets the literal quotes of PowerShell. */
function windowsQuote(text: string): string {
  if (/^[\p{L}\p{N}_+:./\\-]+$/u.test(text)) return text;
  if (/["“”„$`%]/.test(text)) return `'${text.replace(/['‘’‚‛]/g, "$&$&")}'`;
  // The program would take a single final backslash as an escape of the closing quote.
  return `"${text.replace(/\\+$/, "$&$&")}"`;
}
