// A list that is a table: Enter and the arrows lead through its rows, and below the last typed row there is always a free one.
import { addRow, INPUTS } from "./lists.js";

export function startEntryTables() {
  document.addEventListener("keydown", (event) => {
    const cell = event.target.closest?.("[data-entry-table] td");
    const step = cell && !event.isComposing && !event.altKey && !event.shiftKey ? stepOf(event) : 0;
    if (!step) return;
    event.preventDefault();
    const row = cell.parentElement;
    if (step > 0 && [...row.querySelectorAll("input:not([type]), textarea")].some((input) => input.value)) keepOneFree(row);
    const next = step > 0 ? row.nextElementSibling : row.previousElementSibling;
    // Whoever has ended a long text begins the next row at its start.
    const goal = event.ctrlKey || event.metaKey ? next?.querySelector("td:not(.entry-number)") : next?.cells[cell.cellIndex];
    focusIn(goal);
  });

  document.addEventListener("input", (event) => {
    const row = event.target.closest?.("[data-entry-table] [data-list-row]");
    if (row) keepOneFree(row);
    settleRemarks();
  });
  settleRemarks();

  // The page comes back with what was pasted: the keyboard goes on in that table.
  window.addEventListener("pageshow", () => {
    const list = document.querySelector("[data-list]:has([data-filled]):has([data-entry-table])");
    if (!list) return;
    focusIn(list.querySelector("tbody td:not(.entry-number)"), { preventScroll: true });
    list.scrollIntoView({ block: "start", behavior: "instant" });
  });
}

// What a paste has left empty is marked, and its remark stays, until it is filled in or its row is taken out.
function settleRemarks() {
  for (const list of document.querySelectorAll("[data-list]:has([data-about])")) {
    const typed = new FormData(list.closest("form"));
    for (const remark of list.querySelectorAll("[data-about]")) {
      const inputs = remark.dataset.about.split(" ").flatMap((name) => document.getElementsByName(name)[0] ?? []);
      for (const input of inputs) input.closest("td")?.classList.toggle("is-open", !typed.get(input.name));
      remark.hidden = inputs.every((input) => typed.get(input.name));
    }
  }
}

function focusIn(cell, how) {
  (cell?.querySelector("input[type=radio]:checked") ?? cell?.querySelector(INPUTS))?.focus(how);
}

function keepOneFree(row) {
  const list = row.closest("[data-list]");
  if (!row.nextElementSibling && list.querySelector("template")) addRow(list);
}

// The arrows stay with a list of choices, and with a long text until its edge.
function stepOf({ key, target, ctrlKey, metaKey }) {
  if (!target.matches(INPUTS)) return 0;
  const isLong = target.matches("textarea");
  if (key === "Enter") return isLong && !ctrlKey && !metaKey ? 0 : 1;
  if (target.matches("select") || ctrlKey || metaKey) return 0;
  if (key === "ArrowDown") return !isLong || target.selectionStart === target.value.length ? 1 : 0;
  if (key === "ArrowUp") return !isLong || target.selectionEnd === 0 ? -1 : 0;
  return 0;
}
