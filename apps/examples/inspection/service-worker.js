/** Caches the page, so that it loads offline. The Yarrow client stores the records and photos themselves. */
const FILES = ["/", "/style.css", "/page.js"];

self.addEventListener("install", (event) => event.waitUntil(refresh()));
self.addEventListener("fetch", (event) => {
  const pathname = event.request.mode === "navigate" ? "/" : new URL(event.request.url).pathname;
  if (!FILES.includes(pathname)) return;
  event.respondWith(caches.match(pathname).then((cached) => cached ?? fetch(event.request)));
  // A weak signal must not delay the page, so a new release is fetched now and shown on the next visit.
  if (pathname === "/page.js") event.waitUntil(refresh().catch(() => {}));
});

async function refresh() {
  await (await caches.open("page")).addAll(FILES);
}
