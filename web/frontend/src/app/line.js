// The line to the server: while it is known to be cut no form leaves the page, and it is asked until it is back.

const ASKS_EVERY = 3000;
const TIMEOUT = 15000;
export const OF_A_PROXY = new Set([502, 504]); // it answers for a server that does not

let cut = false;
let asking = null;
let checked = false;

export const isCut = () => cut;

export function startLine() {
  const notice = document.querySelector("#offline-notice");
  if (!notice) return;
  const held = Object.assign(document.createElement("div"), { id: "held-notice", className: "notice notice-due mt-3", role: "alert", hidden: true });

  const learn = (isBack) => {
    const wasCut = cut;
    cut = !isBack;
    notice.hidden = isBack || !!document.querySelector("[data-keep-unsent]"); // such a form is not saved automatically
    clearTimeout(asking);
    if (cut) asking = setTimeout(ask, ASKS_EVERY);
    else if (wasCut) document.dispatchEvent(new Event("line-back"));
  };
  const ask = async () => {
    const answer = await fetch(notice.dataset.ask, { method: "HEAD", cache: "no-store", signal: AbortSignal.timeout(TIMEOUT) }).catch(() => null);
    learn(answer !== null && !OF_A_PROXY.has(answer.status));
  };
  document.addEventListener("htmx:sendError", () => learn(false));
  document.addEventListener("htmx:beforeOnLoad", (event) => learn(!OF_A_PROXY.has(event.detail.xhr.status)));

  // What was held is not sent by itself: whoever decided may have left the desk by then.
  const tell = (words) => {
    held.textContent = words;
    held.hidden = false;
  };
  document.addEventListener("line-back", () => held.hidden || tell(notice.dataset.back));
  document.addEventListener(
    "submit",
    async (event) => {
      const form = event.target;
      if (!form.matches("[method=post]:not([hx-post]), [data-draft]")) return;
      held.hidden = true;
      // Reports are typed in the field, so the connection is tested before they leave the page.
      if (!cut && (checked || !form.matches("[data-keep-unsent]") && !form.querySelector("[data-keep-on-device]"))) return;
      event.preventDefault();
      event.stopImmediatePropagation();
      if (!cut) await ask();
      if (!cut) {
        checked = true;
        form.requestSubmit(event.submitter);
        checked = false;
        return;
      }
      form.after(held);
      tell(notice.dataset.held);
      held.scrollIntoView({ block: "center" });
      ask();
    },
    true,
  );
}
