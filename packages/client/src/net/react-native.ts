/** Whether `fetch` may be that of React Native, which differs from the standard in ways that no test of features shows. */
export function isReactNative(): boolean {
  return globalThis.navigator?.product === "ReactNative";
}

/** A request with these headers that bypasses the HTTP cache. React Native would turn `cache` into a query parameter. */
export function uncached(headers: Record<string, string> = {}): Pick<RequestInit, "cache" | "headers"> {
  return isReactNative() ? { headers: { ...headers, "cache-control": "no-store" } } : { headers, cache: "no-store" };
}
