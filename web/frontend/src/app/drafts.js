// Keeps what is typed: htmx saves while typing; here the fields that the server wants hidden, and the last save on leaving.
import { isCut } from "./line.js";
import { hasArrived } from "./unsent.js";

const LONGEST_WAIT = 3000; // for a save that hangs

export function startDrafts() {
  // A refused save that names the colleague who holds the task is shown like any other state of the draft.
  document.addEventListener("htmx:beforeSwap", ({ detail }) => {
    if (detail.target.matches(".draft-state") && detail.xhr.getResponseHeader("HX-Reswap")) detail.shouldSwap = true;
  });

  // Changes so far, and how many of them the server has: what is on its way when the page is left may never arrive.
  const changed = new WeakMap();
  const kept = new WeakMap();
  const sending = new WeakMap();
  const typedInto = new WeakMap();
  const onTheWay = new Set();
  const held = new Map(); // by which button a form is to be sent as soon as the save before it is through
  const following = new Map(); // by draft: the other form or link of its task, and how that goes once all is saved

  document.addEventListener("input", (event) => {
    const form = event.target.closest("form[data-draft]");
    if (!form) return;
    changed.set(form, (changed.get(form) ?? 0) + 1);
    typedInto.set(form, event.target.closest(".field"));
    tellUnsaved(form);
  });

  document.addEventListener("htmx:beforeRequest", (event) => {
    const form = event.target.closest?.("form[data-draft]");
    if (!form) return;
    if (form.dataset.sent) {
      event.preventDefault(); // all that is typed goes with the form itself
      return;
    }
    sending.set(form, changed.get(form));
    onTheWay.add(form);
  });

  document.addEventListener("htmx:afterRequest", (event) => {
    const form = event.target.closest?.("form[data-draft]");
    if (!form) return;
    onTheWay.delete(form);
    queueMicrotask(() => sendHeld(form)); // htmx tells only after this that the line is cut
    const next = following.get(form);
    tellEnded(form, typedInto.get(form));
    if (!event.detail.successful) {
      kept.delete(form); // a beacon has fared no better
      tellFailed(form);
      following.delete(form); // the page stays, with what is typed and why it was not saved
      next?.other.closest("dialog")?.close();
      return;
    }
    kept.set(form, sending.get(form));
    if (changed.get(form) !== kept.get(form)) {
      tellUnsaved(form);
      return;
    }
    following.delete(form);
    if (form.querySelector(".draft-state [role=alert]")) {
      next?.other.closest("dialog")?.close();
      return;
    }
    hasArrived(form);
    next?.go();
  });

  document.addEventListener("line-back", () => {
    for (const form of document.querySelectorAll("form[data-draft]")) {
      if (changed.get(form) !== kept.get(form)) form.dispatchEvent(new Event("change", { bubbles: true }));
    }
  });

  // Uniting, handing over, giving back and printing take the draft that the server has: that is saved first.
  const afterDraft = (event, other, go) => {
    const form = other?.closest("[data-task]")?.querySelector("form[data-draft]");
    if (!form || changed.get(form) === kept.get(form)) return;
    event.preventDefault();
    event.stopImmediatePropagation();
    following.set(form, { other, go: () => go(other) });
    form.dispatchEvent(new Event("change", { bubbles: true }));
  };
  const send = (event) =>
    afterDraft(event, event.target.closest("form[data-after-draft]"), (form) => form.requestSubmit(event.submitter));
  const open = (event) => afterDraft(event, event.target.closest("[data-letter-kind] a, [data-choose-invitees]"), (link) => link.click());
  document.addEventListener("submit", send, true);
  document.addEventListener("click", open, true);

  // A form that overtakes its own save would not know that version, and take it for another window's.
  const sendHeld = (form) => {
    if (!held.has(form)) return;
    const button = held.get(form);
    held.delete(form);
    form.requestSubmit(button);
  };
  document.addEventListener(
    "submit",
    (event) => {
      const form = event.target;
      if (!onTheWay.has(form)) return;
      event.preventDefault();
      event.stopImmediatePropagation();
      if (!held.has(form)) setTimeout(() => onTheWay.delete(form) && sendHeld(form), LONGEST_WAIT);
      held.set(form, event.submitter);
    },
    true,
  );

  // Response header HX-Trigger: {"draft-saved": {"hidden": ["field-3", …], "version": 4}}
  document.addEventListener("draft-saved", (event) => {
    const { hidden = [], version, form: id } = event.detail;
    const form = document.getElementById(id);
    if (!form) return;
    if (version !== undefined) form.elements.namedItem("draft_version").value = version;
    for (const box of form.querySelectorAll("[data-conditional]")) {
      box.hidden = hidden.includes(box.id);
    }
  });

  // What was pasted, or came back for its stale token, is no less typed than the rest.
  document.addEventListener("htmx:load", (event) => {
    for (const filled of event.target.querySelectorAll("form[data-draft] :is([data-filled], [data-stale])")) {
      filled.dispatchEvent(new Event("input", { bubbles: true }));
    }
  });

  const saveNow = () => {
    if (isCut()) return; // a beacon would be lost without a word; leaving is asked about instead
    for (const form of document.querySelectorAll("form[data-draft]")) {
      if (changed.get(form) === kept.get(form) || form.dataset.sent) continue;
      kept.set(form, changed.get(form));
      const values = new FormData(form);
      if (navigator.sendBeacon(form.dataset.draft, values)) continue;
      kept.delete(form); // too much for a beacon: it goes the usual way, as long as the page is there
      form.dispatchEvent(new Event("change", { bubbles: true }));
    }
  };
  document.addEventListener("visibilitychange", () => {
    if (document.visibilityState === "hidden") saveNow();
  });
  window.addEventListener("pagehide", saveNow);
  // Another task can replace this one in the inbox before the delayed save, which htmx then drops.
  document.addEventListener("htmx:beforeCleanupElement", ({ target }) => {
    if (target.matches?.("[data-inbox-pane] > *")) saveNow();
  });
  window.addEventListener("beforeunload", (event) => {
    saveNow();
    const isUnsaved = (form) => changed.get(form) !== kept.get(form) && !form.dataset.sent;
    if ([...document.querySelectorAll("form[data-draft]")].some(isUnsaved)) event.preventDefault();
  });
}

// "Saved" must never stand beside what is not; a choice between two drafts stays until it is made.
function tellUnsaved(form) {
  const state = form.querySelector(".draft-state");
  if (!state || state.querySelector("[role=alert]") || state.textContent === state.dataset.unsaved) return;
  state.textContent = state.dataset.unsaved;
}

// That the task has ended or a colleague has it is said again at the field: a telephone's keyboard covers the edges of the page.
function tellEnded(form, field) {
  const ended = form.querySelector("[data-draft-ended]");
  if (!ended) form.querySelector(".ended-here")?.remove();
  if (!ended || !field?.isConnected || field.previousElementSibling?.matches(".ended-here")) return;
  form.querySelector(".ended-here")?.remove();
  const notice = Object.assign(document.createElement("div"), { className: "notice notice-due ended-here" });
  notice.append(...ended.cloneNode(true).children);
  field.before(notice);
  notice.scrollIntoView({ block: "nearest", behavior: "instant" });
}

function tellFailed(form) {
  const state = form.querySelector(".draft-state");
  if (state && state.textContent === state.dataset.unsaved) state.textContent = document.documentElement.dataset.notSaved;
}
