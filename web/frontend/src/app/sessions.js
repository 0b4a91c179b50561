// A session that has ended must not cost what is being typed: sign in again in another window, come back, and it goes on.

const RECHECK_AFTER = 10_000; // a refusal that a new token does not cure must not become a loop

let isOwed = false; // something was sent that, unlike a draft, does not go again by itself

// The state is kept in the document because the editor's bundle has its own copy of this module.
export const isSignedOut = () => document.documentElement.hasAttribute("data-signed-out");
const setSignedOut = (value) => document.documentElement.toggleAttribute("data-signed-out", value);

export const isSessionProblem = (header) => header("X-Saanphaen-Problem") === "session";
export const reportSessionProblem = () => document.dispatchEvent(new Event("session-problem"));

export function startSessions() {
  const kept = document.querySelector("form[data-session-ended]"); // the answer to a form that came too late
  setSignedOut(kept !== null);
  document.addEventListener("htmx:responseError", (event) => {
    if (!isSessionProblem((name) => event.detail.xhr.getResponseHeader(name))) return;
    setSignedOut(true);
    isOwed ||= event.detail.elt.matches("form[method=post]:not([data-draft])");
  });
  // The user may have signed in again before a poll was refused, and then no further focus event comes.
  let checkedAt = -Infinity;
  document.addEventListener("session-problem", () => {
    setSignedOut(true);
    if (Date.now() - checkedAt < RECHECK_AFTER) return;
    checkedAt = Date.now();
    goOn();
  });
  window.addEventListener("focus", goOn);
  document.addEventListener("visibilitychange", goOn);
}

async function goOn() {
  if (!isSignedOut() || document.visibilityState === "hidden") return;
  const kept = document.querySelector("form[data-session-ended]");
  const url = kept?.dataset.tokenUrl ?? document.documentElement.dataset.tokenUrl;
  const answer = await fetch(url, { redirect: "manual", cache: "no-store" }).catch(() => null);
  if (!answer?.ok) return; // not signed in again yet
  const { token } = await answer.json();
  if (!isSignedOut()) return; // coming back to a window is two events
  document.querySelector('meta[name="csrf-token"]').content = token;
  for (const input of document.querySelectorAll('input[name="csrf_token"]')) input.value = token;
  setSignedOut(false);
  document.querySelector("#messages")?.replaceChildren(...whatIsOwed());
  if (kept) {
    const send = kept.querySelector("button[disabled]");
    const said = kept.querySelector("[data-session-back]");
    said.textContent = said.dataset.sessionBack;
    send.disabled = false;
    send.focus();
  }
  for (const input of document.querySelectorAll("[data-upload-at-once] [type=file]")) {
    if (input.files.length > 0) input.form.requestSubmit(); // it has no button to press again
  }
  for (const form of document.querySelectorAll("form[data-draft]")) form.dispatchEvent(new Event("input", { bubbles: true }));
  document.dispatchEvent(new Event("session-back"));
}

// The notice of the ended session, with what is left to do in place of its words; it goes with the next sending.
function whatIsOwed() {
  const notice = isOwed ? document.querySelector("#messages [data-send-again]")?.cloneNode(true) : null;
  isOwed = false;
  if (!notice) return [];
  notice.lastElementChild.textContent = notice.dataset.sendAgain;
  document.addEventListener("submit", () => notice.remove(), { once: true });
  return [notice];
}
