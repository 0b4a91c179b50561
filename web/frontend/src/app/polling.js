// Polls: the requests that a page sends without a user action. The session can end or be replaced between any two of
// them, so a refusal is expected. The poll then pauses until the user returns to the window with a valid session.
import { showError } from "./errors.js";
import { isSessionProblem, isSignedOut, reportSessionProblem } from "./sessions.js";

const POLLS = "[data-poll], [data-quiet]:is([hx-trigger^=every], [hx-trigger^=load], [hx-trigger=revealed])";
const HEADERS = { "X-Saanphaen-Poll": "1" }; // the server neither extends the session nor sets a cookie
const DENIED = new Set([403, 404]); // another person or position is signed in now, or the object is gone

export function startPolling() {
  const resend = new WeakMap();
  const paused = new Set();

  const onResponse = (event) => {
    const { elt, xhr } = event.detail;
    const isOfSession = isSessionProblem((name) => xhr.getResponseHeader(name));
    if (elt !== event.currentTarget || !(isOfSession || DENIED.has(xhr.status))) return;
    event.preventDefault(); // htmx would log an error and poll again
    paused.add(elt);
    if (elt.isConnected) showError(xhr, elt);
    if (isOfSession) reportSessionProblem();
  };
  document.addEventListener("htmx:confirm", (event) => {
    const { elt, issueRequest } = event.detail;
    if (!elt.matches(POLLS)) return;
    resend.set(elt, issueRequest);
    elt.addEventListener("htmx:beforeOnLoad", onResponse); // on the element: it may leave the page before its answer arrives
    if (isSignedOut()) paused.add(elt);
    if (paused.has(elt)) event.preventDefault();
  });
  document.addEventListener("htmx:configRequest", ({ detail }) => {
    if (detail.elt.matches(POLLS)) Object.assign(detail.headers, HEADERS);
  });

  const resume = () => {
    if (isSignedOut()) return;
    const waiting = [...paused].filter((elt) => elt.isConnected);
    paused.clear();
    for (const elt of waiting) resend.get(elt)(true);
  };
  document.addEventListener("session-back", resume);
  window.addEventListener("focus", resume);
}

// Sends one poll for a script that does not use htmx. Returns null while polls are paused or the server is unreachable.
export async function poll(url, { headers, ...options }) {
  if (isSignedOut()) return null;
  const response = await fetch(url, { ...options, headers: { ...headers, ...HEADERS }, redirect: "manual" }).catch(() => null);
  if (response && (response.type === "opaqueredirect" || isSessionProblem((name) => response.headers.get(name)))) reportSessionProblem();
  return response;
}
