/** `setTimeout` for a `using` declaration. The timer itself will not do, because a fake one may not be disposable. */
export function scopedTimeout(run: () => void, delayMs: number): Disposable {
  const timer = setTimeout(run, delayMs);
  return { [Symbol.dispose]: () => clearTimeout(timer) };
}
