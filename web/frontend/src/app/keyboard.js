// Single-key shortcuts by the key's place (event.code), so that the Thai layout works; they can be switched off.

import { openSearch } from "./search.js";

const TYPING = "input:not([type=checkbox]):not([type=radio]), textarea, select, [contenteditable]";

export function startKeyboard() {
  let gotoPressedAt = 0;

  document.addEventListener("keydown", (event) => {
    if (document.body.dataset.shortcuts !== "on") return;
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || event.isComposing) return;
    if (event.target.closest(TYPING) || document.querySelector("dialog[open]")) return;

    if (event.code === "KeyG" && !event.shiftKey) {
      gotoPressedAt = event.timeStamp;
      return;
    }
    if (gotoPressedAt && event.timeStamp - gotoPressedAt < 1500) {
      gotoPressedAt = 0;
      const destination = document.querySelector(`[data-goto="${event.code}"]`);
      if (destination) {
        event.preventDefault();
        destination.click();
        return;
      }
    }
    gotoPressedAt = 0;

    if (event.code === "Slash") {
      event.preventDefault();
      if (event.shiftKey) document.getElementById("shortcuts-help")?.showModal();
      else openSearch();
      return;
    }
    if (event.shiftKey) return;
    if (event.code === "KeyJ" || event.code === "KeyK") {
      move(event.code === "KeyJ" ? 1 : -1);
      event.preventDefault();
      return;
    }
    if (chooseInRow(event)) return;
    const target = document.querySelector(`[data-shortcut="${event.code}"]:not([disabled])`);
    if (target && (target.closest("[data-claim]")?.parentElement ?? target).getClientRects().length > 0) {
      event.preventDefault();
      if (target.matches("input, textarea, select, [data-shortcut-focus]")) target.focus();
      else target.click();
    }
  });
}

// In a list with choices per row, a digit selects a choice and moves to the next row. Enter submits the form.
function chooseInRow(event) {
  const row = event.target.closest("[data-keyed-line]") ?? document.querySelector("[data-keyed-line]");
  if (!row) return false;
  const submitButton = row.closest("form").querySelector("[type=submit]");
  const choice = row.querySelector(`[data-line-key="${event.code.replace(/^(Digit|Numpad)/, "")}"]`);
  if (event.key === "Enter" && event.target === row) submitButton.click();
  else if (!choice || event.repeat || event.target === submitButton) return false;
  else if (choice.matches(TYPING)) choice.focus();
  else {
    choice.click();
    const next = row.nextElementSibling ?? submitButton;
    next.focus();
    next.scrollIntoView({ block: "center" });
  }
  event.preventDefault();
  return true;
}

// Moves the focus to the next (j) or previous (k) row link.
function move(step) {
  const links = [...document.querySelectorAll("[data-row-link]")].filter((link) => link.getClientRects().length > 0);
  if (links.length === 0) return;
  const focusedIndex = links.indexOf(document.activeElement);
  const current = focusedIndex >= 0 ? focusedIndex : links.findIndex((link) => link.hasAttribute("aria-current"));
  const next = links[Math.min(links.length - 1, Math.max(0, current + step))];
  next.focus();
  next.scrollIntoView({ block: "nearest" });
}
