// Requests a part of a page while the pointer rests on its link, so that the click finds it ready.
// An answer is used once, and only within a second of its request, so it is no older than one over a slow connection.
import { isSignedOut } from "./sessions.js";

const HOVER_DELAY_MS = 60; // milliseconds; a pointer that only passes requests nothing
const MAX_AGE_MS = 1000;
const HEADERS = { "HX-Request": "true", "X-Saanphaen-Prefetch": "1" }; // the server refuses one that would record a read

// `urlOf` returns the URL to request for a link. The returned function hands out the HTML for a URL, or null.
export function prefetchOnHover(selector, urlOf) {
  let timer = null;
  let latest = null;
  const isFresh = (request, url) => request?.url === url && performance.now() - request.sentAt < MAX_AGE_MS;

  const request = (url) => {
    if (isFresh(latest, url) || isSignedOut()) return;
    const html = fetch(url, { headers: HEADERS, redirect: "manual", cache: "no-store" })
      .then((response) => (response.status === 200 ? response.text() : null))
      .catch(() => null);
    latest = { url, html, sentAt: performance.now() };
  };
  document.addEventListener("pointerover", (event) => {
    clearTimeout(timer);
    const link = event.target.closest?.(selector);
    if (link && event.pointerType === "mouse") timer = setTimeout(() => request(urlOf(link)), HOVER_DELAY_MS);
  });

  const forget = () => {
    latest = null;
  };
  document.addEventListener("submit", forget, true);
  document.addEventListener("htmx:afterRequest", ({ detail }) => detail.requestConfig?.verb === "get" || forget());

  return (url) => {
    clearTimeout(timer);
    const html = isFresh(latest, url) ? latest.html : null;
    forget();
    return html;
  };
}
