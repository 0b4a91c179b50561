// Adds, moves and removes the rows of a list in a form. New rows are copied from a <template>. A pasted
// table is submitted through the list's paste box, and the server turns it into rows.
import { copiedTable, copiedText } from "./copied-table.js";

export const INPUTS = "input:not([type=hidden]), select, textarea";
export const LONG_TEXT = "textarea:not([data-one-line])"; // the other is a short text that wraps in its cell
const ROW_ID_PLACEHOLDER = "__row__";

export function startLists() {
  document.addEventListener("click", (event) => {
    const add = event.target.closest("[data-list-add]");
    if (add) addRow(add.closest("[data-list]")).querySelector(INPUTS)?.focus();
    const remove = event.target.closest("[data-list-remove]");
    if (remove) removeRow(remove.closest("[data-list-row]"));
    const up = event.target.closest("[data-list-up]");
    if (up) moveUp(up);
  });
  document.addEventListener("paste", pasteLines);
  document.addEventListener("paste", pasteText);
  // A later page of a long table continues the numbers of the rows.
  for (const rows of document.querySelectorAll("[data-rows-before]")) rows.style.counterReset = `row ${rows.dataset.rowsBefore}`;
}

function pasteText(event) {
  const text = !event.defaultPrevented && event.target.matches?.(`${LONG_TEXT}:not([data-paste] *)`) && event.clipboardData && copiedText(event.clipboardData);
  if (text && document.execCommand("insertText", false, text)) event.preventDefault(); // Ctrl+Z can undo this
}

function pasteLines(event) {
  const pasteBox = event.target.closest?.("[data-list]")?.querySelector("[data-paste]");
  if (!pasteBox || !event.clipboardData) return;
  const inCell = event.target.closest("[data-entry-table]") !== null;
  const plain = event.clipboardData.getData("text/plain");
  const table = copiedTable(event.clipboardData);
  const text = table || plain;
  // Paragraphs and numbered lists are one long text; only a table leaves the cell.
  const isCells = table || (inCell && !event.clipboardData.getData("text/html") && /[^\s.)•-]\t/.test(plain));
  if (event.target.matches(LONG_TEXT) ? !isCells || !(inCell || pasteBox.contains(event.target)) : !/[\t\n]/.test(text.trim())) return;
  event.preventDefault();
  pasteBox.open = true;
  const positionInput = pasteBox.querySelector("[data-pasted-at]");
  if (positionInput) positionInput.value = inCell ? event.target.name : "";
  pasteBox.querySelector("textarea").value = text;
  pasteBox.querySelector("button").click(); // the server parses the rows and dates
}

// The server reads the rows in document order.
function moveUp(button) {
  const row = button.closest("[data-list-row]");
  row.previousElementSibling?.before(row);
  button.focus();
  button.form?.dispatchEvent(new Event("input", { bubbles: true }));
}

export function addRow(list) {
  const rows = list.querySelector("[data-list-rows]");
  const ids = [...list.querySelectorAll('input[type="hidden"][name$=":row"]')].map((input) => Number(input.value.slice(1)));
  const next = `n${Math.max(-1, ...ids) + 1}`;
  const copy = document.createElement("template");
  copy.innerHTML = list.querySelector("template").innerHTML.replaceAll(ROW_ID_PLACEHOLDER, next);
  const row = copy.content.querySelector("[data-list-row]");
  rows.append(row);
  return row;
}

function removeRow(row) {
  const rows = row.parentElement;
  const form = row.closest("form");
  const next = row.nextElementSibling ?? row.previousElementSibling;
  row.remove();
  (next?.querySelector(INPUTS) ?? rows).focus();
  form?.dispatchEvent(new Event("input", { bubbles: true })); // saves the removal in the draft
}
