// @ts-check
// Keeps the comment that a user is writing on a task, so that it survives the page's other buttons.
// It belongs to one tab and one user, and is deleted when it is sent or the user signs out.
import { readStored, writeStored } from "./stored-values.js";

const KEY = "unsent-comments";
const person = document.documentElement.dataset.person;

/** @returns {Record<string, string>} the user's texts by task ID */
function readComments() {
  const stored = readStored(KEY);
  return stored?.person === person ? stored.texts : {};
}

/**
 * @param {HTMLElement} box
 * @param {string} text an empty one removes the comment
 */
function keepComment(box, text) {
  const texts = Object.entries({ ...readComments(), [box.dataset.commentOn ?? ""]: text }).filter(([, kept]) => kept);
  writeStored(KEY, texts.length > 0 ? { person, texts: Object.fromEntries(texts) } : null);
}

/** Fills the comment boxes, and opens the conversation of a task whose box is not loaded yet. */
function restoreComments() {
  for (const [task, text] of Object.entries(readComments())) {
    const box = document.querySelector(`[data-comment-on="${task}"]`);
    const field = box?.querySelector("textarea");
    if (box instanceof HTMLElement && field) {
      field.value ||= text;
      box.hidden = false;
    }
    const opener = document.querySelector(`[data-task="${task}"] a#open-history:not([data-opened])`);
    if (opener instanceof HTMLElement) {
      opener.dataset.opened = "";
      opener.click();
    }
  }
}

export function startUnsentComments() {
  if (!person) return;
  document.addEventListener("input", ({ target }) => {
    if (!(target instanceof HTMLTextAreaElement)) return;
    const box = target.closest("[data-comment-on]");
    if (box instanceof HTMLElement) keepComment(box, target.value);
  });
  // The window hears a submission last, and so knows whether another script has held it back.
  window.addEventListener("submit", ({ target, defaultPrevented }) => {
    if (!(target instanceof HTMLElement) || defaultPrevented) return;
    if (target.matches("[data-comment-on]")) keepComment(target, "");
  });
  document.addEventListener("htmx:load", restoreComments);
}
