/** The program that runs this code. Bun and Deno imitate Node.js, and each use of this constant covers one difference. */
export const RUNTIME: "node" | "bun" | "deno" =
  (["bun", "deno"] as const).find((name) => name in process.versions) ?? "node";
