// Editable tables in forms. Enter and the arrow keys move between rows, and an empty row is kept at the end.
import { addRow, INPUTS, LONG_TEXT } from "./lists.js";

export function startEntryTables() {
  document.addEventListener("keydown", (event) => {
    const cell = event.target.closest?.("[data-entry-table] td");
    const step = cell && !event.isComposing && !event.altKey && !event.shiftKey ? rowOffsetForKey(event) : 0;
    if (!step) return;
    event.preventDefault();
    const row = cell.parentElement;
    if (step > 0 && [...row.querySelectorAll("input:not([type]), textarea")].some((input) => input.value)) ensureEmptyRow(row);
    const next = step > 0 ? row.nextElementSibling : row.previousElementSibling;
    // Ctrl+Enter moves to the first field of the next row.
    const targetCell = event.ctrlKey || event.metaKey ? next?.querySelector("td:not(.entry-number)") : next?.cells[cell.cellIndex];
    focusIn(targetCell);
  });

  document.addEventListener("input", (event) => {
    const row = event.target.closest?.("[data-entry-table] [data-list-row]");
    if (row) ensureEmptyRow(row);
    updateRemarks();
  });
  updateRemarks();

  // When the page reloads after a paste, focus the table that was filled.
  window.addEventListener("pageshow", () => {
    const list = [...document.querySelectorAll("[data-list]")].find((each) => each.querySelector("[data-filled]") && each.querySelector("[data-entry-table]"));
    if (!list) return;
    focusIn(list.querySelector("tbody td:not(.entry-number)"), { preventScroll: true });
    list.scrollIntoView({ block: "start", behavior: "instant" });
  });
}

// Marks the cells that a paste left empty, and shows their remarks until they are filled or removed.
function updateRemarks() {
  for (const list of document.querySelectorAll("[data-list]")) {
    if (!list.querySelector("[data-about]")) continue;
    const formData = new FormData(list.closest("form"));
    // An input's name begins with "v:list:row". A row on another page has its ID here, but none of its empty inputs.
    const rows = new Set([...list.querySelectorAll('input[name$=":row"]')].map(({ name, value }) => name.replace(/row$/, value)));
    for (const remark of list.querySelectorAll("[data-about]")) {
      const names = remark.dataset.about.split(" ").filter((name) => rows.has(name.split(":", 3).join(":")));
      const inputs = names.flatMap((name) => document.getElementsByName(name)[0] ?? []);
      for (const input of inputs) input.closest("td")?.classList.toggle("is-open", !formData.get(input.name));
      remark.hidden = names.every((name) => formData.get(name));
    }
  }
}

function focusIn(cell, options) {
  (cell?.querySelector("input[type=radio]:checked") ?? cell?.querySelector(INPUTS))?.focus(options);
}

function ensureEmptyRow(row) {
  const list = row.closest("[data-list]");
  if (!row.nextElementSibling && list.querySelector("template")) addRow(list);
}

// Returns 1 (down), -1 (up) or 0. A select handles arrow keys itself, as does a textarea until the caret
// is at its edge.
function rowOffsetForKey({ key, target, ctrlKey, metaKey }) {
  if (!target.matches(INPUTS)) return 0;
  const isTextarea = target.matches(LONG_TEXT);
  if (key === "Enter") return isTextarea && !ctrlKey && !metaKey ? 0 : 1;
  if (target.matches("select") || ctrlKey || metaKey) return 0;
  if (key === "ArrowDown") return !isTextarea || target.selectionStart === target.value.length ? 1 : 0;
  if (key === "ArrowUp") return !isTextarea || target.selectionEnd === 0 ? -1 : 0;
  return 0;
}
