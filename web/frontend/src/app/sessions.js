// Preserves typed input when the session expires. The page resumes once the user has signed in from
// another window.

const RECHECK_AFTER = 10_000; // a refusal that a new token does not cure must not become a loop

let needsResubmit = false; // a form was rejected that, unlike a draft, is not resent automatically

// The state is kept in the document because the editor's bundle has its own copy of this module.
export const isSignedOut = () => document.documentElement.hasAttribute("data-signed-out");
const setSignedOut = (value) => document.documentElement.toggleAttribute("data-signed-out", value);

export const isSessionProblem = (header) => header("X-Saanphaen-Problem") === "session";
export const reportSessionProblem = () => document.dispatchEvent(new Event("session-problem"));

/** Report a response that was refused because the session has ended, and return whether it was. */
export function reportEndedSession(response) {
  const hasEnded = response.type === "opaqueredirect" || response.redirected || response.status === 401 || isSessionProblem((name) => response.headers.get(name));
  if (hasEnded) reportSessionProblem();
  return hasEnded;
}

export function startSessions() {
  const expiredForm = document.querySelector("form[data-session-ended]"); // a form submitted after the session expired
  setSignedOut(expiredForm !== null);
  document.addEventListener("htmx:responseError", (event) => {
    if (!isSessionProblem((name) => event.detail.xhr.getResponseHeader(name))) return;
    setSignedOut(true);
    needsResubmit ||= event.detail.elt.matches("form[method=post]:not([data-draft])");
  });
  // The user may have signed in again before a poll was refused, and then no further focus event comes.
  let checkedAt = -Infinity;
  document.addEventListener("session-problem", () => {
    setSignedOut(true);
    if (Date.now() - checkedAt < RECHECK_AFTER) return;
    checkedAt = Date.now();
    resumeSession();
  });
  window.addEventListener("focus", resumeSession);
  document.addEventListener("visibilitychange", resumeSession);
}

/**
 * Give the page the form token of the present session, and return whether that worked. Another person's session is no
 * use, because it would save what is on the page under their name.
 */
export async function renewToken() {
  const page = document.documentElement.dataset;
  const response = await fetch(page.tokenUrl, { redirect: "manual", cache: "no-store" }).catch(() => null);
  const { token, person } = (response?.ok && (await response.json().catch(() => null))) || {};
  if (!token || (page.person && page.person !== person)) return false;
  document.querySelector('meta[name="csrf-token"]').content = token;
  for (const input of document.querySelectorAll('input[name="csrf_token"]')) input.value = token;
  return true;
}

async function resumeSession() {
  if (!isSignedOut() || document.visibilityState === "hidden") return;
  if (!(await renewToken())) return; // not signed in again yet
  if (!isSignedOut()) return; // both focus and visibilitychange call this function
  const expiredForm = document.querySelector("form[data-session-ended]");
  setSignedOut(false);
  document.querySelector("#messages")?.replaceChildren(...takeResubmitNotices());
  if (expiredForm) {
    const submitButton = expiredForm.querySelector("button[disabled]");
    const status = expiredForm.querySelector("[data-session-back]");
    status.textContent = status.dataset.sessionBack;
    submitButton.disabled = false;
    submitButton.focus();
  }
  for (const input of document.querySelectorAll("[data-upload-at-once] [type=file]")) {
    if (input.files.length > 0) input.form.requestSubmit(); // it has no button to press again
  }
  for (const form of document.querySelectorAll("form[data-draft]")) form.dispatchEvent(new Event("input", { bubbles: true }));
  document.dispatchEvent(new Event("session-back"));
}

// Returns a notice that asks the user to submit again, if needed. The next submission removes it.
function takeResubmitNotices() {
  const notice = needsResubmit ? document.querySelector("#messages [data-send-again]")?.cloneNode(true) : null;
  needsResubmit = false;
  if (!notice) return [];
  notice.lastElementChild.textContent = notice.dataset.sendAgain;
  document.addEventListener("submit", () => notice.remove(), { once: true });
  return [notice];
}
