/** Prints whether the work has succeeded. A failure sets the exit code, and lets the other work go on. */
export async function report(what: string, work: Promise<unknown>): Promise<void> {
  try {
    await work;
    console.log(`✓ ${what}`);
  } catch (error) {
    process.exitCode = 1;
    console.log(`✗ ${what}\n${String(error).trimEnd().replaceAll(/^/gm, "    ")}`);
  }
}
