// A session that has ended must not cost what is being typed: sign in again in another window, come back, and it goes on.

let ended = false;
let isOwed = false; // something was sent that, unlike a draft, does not go again by itself

export function startSessions() {
  const kept = document.querySelector("form[data-session-ended]"); // the answer to a form that came too late
  ended = kept !== null;
  document.addEventListener("htmx:responseError", (event) => {
    if (event.detail.xhr.getResponseHeader("X-Saanphaen-Problem") !== "session") return;
    ended = true;
    isOwed ||= event.detail.elt.matches("form[method=post]:not([data-draft])");
  });
  window.addEventListener("focus", goOn);
  document.addEventListener("visibilitychange", goOn);
}

async function goOn() {
  if (!ended || document.visibilityState === "hidden") return;
  const kept = document.querySelector("form[data-session-ended]");
  const url = kept?.dataset.tokenUrl ?? document.documentElement.dataset.tokenUrl;
  const answer = await fetch(url, { redirect: "manual", cache: "no-store" }).catch(() => null);
  if (!answer?.ok) return; // not signed in again yet
  const { token } = await answer.json();
  if (!ended) return; // coming back to a window is two events
  document.querySelector('meta[name="csrf-token"]').content = token;
  for (const input of document.querySelectorAll('input[name="csrf_token"]')) input.value = token;
  ended = false;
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
