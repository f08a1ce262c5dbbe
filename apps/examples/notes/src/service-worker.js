/** Caches the page, so that it loads offline. The build defines FILES. The Yarrow client stores the notes themselves. */
const CACHE = "page";
/** How long the server may take before the cached page is used. */
const NETWORK_TIMEOUT_MS = 2_000;

self.addEventListener("install", (event) => event.waitUntil(install()));
self.addEventListener("activate", (event) => event.waitUntil(activate()));
self.addEventListener("fetch", (event) => {
  const { origin, pathname } = new URL(event.request.url);
  if (origin === location.origin && FILES.includes(pathname)) event.respondWith(respond(pathname));
});

async function install() {
  await (await caches.open(CACHE)).addAll(FILES);
  await self.skipWaiting();
}

async function activate() {
  // Otherwise the page of the first visit would not use the cache.
  await self.clients.claim();
  const cache = await caches.open(CACHE);
  for (const request of await cache.keys()) {
    if (!FILES.includes(new URL(request.url).pathname)) await cache.delete(request);
  }
}

async function respond(path) {
  // Ask the server for the HTML first, so that users get a new release on their next visit.
  if (path === "/") {
    const fresh = await fetch(path, { signal: AbortSignal.timeout(NETWORK_TIMEOUT_MS) }).catch(() => undefined);
    if (fresh?.ok) return fresh;
  }
  return (await caches.match(path)) ?? fetch(path);
}
