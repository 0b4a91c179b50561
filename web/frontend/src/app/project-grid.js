// The grid of a plan's projects: keyboard, paste from Excel, running totals and ticks for bulk changes.
import { FIELD, inputAt, linesOf, moveByKey } from "./grid-cells.js";

const savedValue = (field) => field.parentElement.querySelector("[type=hidden]")?.value ?? "";
const isEdited = (field) => field.value !== savedValue(field);

export function startProjectGrid() {
  document.querySelectorAll("form[data-ticks]").forEach(startTicks);
  const form = document.querySelector("form[data-project-grid]");
  if (!form) return;
  const fields = [...form.querySelectorAll(FIELD)];
  const refresh = () => {
    for (const field of fields) field.classList.toggle("is-edited", isEdited(field));
    const edited = fields.filter(isEdited);
    const state = form.querySelector("[data-unsaved]");
    state.textContent = edited.length ? `${state.dataset.unsaved} ${edited.length}` : "";
    showTotals(form, edited);
  };
  form.addEventListener("input", refresh);
  refresh();

  form.addEventListener("keydown", (event) => {
    if (!event.target.matches(FIELD) || event.isComposing) return;
    if (event.key === "Enter") event.preventDefault();
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) form.requestSubmit();
    if (event.key === "Escape") fill([[event.target, savedValue(event.target)]]);
    moveByKey(event);
  });

  form.addEventListener("paste", (event) => {
    const text = event.clipboardData.getData("text/plain");
    if (!event.target.matches(FIELD) || !/[\t\n]/.test(text)) return;
    event.preventDefault();
    const cell = event.target.closest("td");
    const rows = [...cell.closest("tbody").rows].slice(cell.parentElement.sectionRowIndex);
    const lines = linesOf(text.replace(/\r?\n$/, ""), "\n");
    const placed = lines.flatMap((texts, down) => texts.map((value, right) => [inputAt(rows[down], cell.cellIndex + right), value]));
    const fits = placed.every(([field, value]) => field || !value);
    form.querySelector("[data-paste-refused]").hidden = fits;
    if (fits) fill(placed.filter(([field]) => field));
  });

  const bulk = document.querySelector("#bulk");
  bulk.addEventListener("submit", (event) => {
    const isUnsaved = fields.some(isEdited);
    bulk.querySelector("[data-save-first]").hidden = !isUnsaved;
    if (!isUnsaved) return;
    event.preventDefault();
    event.stopPropagation();
  });
  startTicks(form);
  startSelectionBar(form);

  function fill(pairs) {
    form.removeEventListener("input", refresh); // one refresh for the whole block
    for (const [field, value] of pairs) {
      field.value = field.matches("textarea") ? value : value.replaceAll("\n", " / "); // two amounts must not join
      field.dispatchEvent(new Event("input", { bubbles: true }));
    }
    form.addEventListener("input", refresh);
    refresh();
  }
}

// Shift and a click tick a range.
function startTicks(form) {
  const boxes = [...form.querySelectorAll("[name=uid]:not([data-singly])")];
  const selectAll = form.querySelector("[data-tick-all]");
  let previous = -1;
  if (!selectAll) return; // The list has nothing to tick.
  (selectAll.closest("label[hidden]") ?? selectAll).hidden = false;
  selectAll.checked = boxes.length > 0 && boxes.every((box) => box.checked);
  form.addEventListener("click", ({ target, shiftKey }) => {
    const index = boxes.indexOf(target);
    if (index < 0 && target !== selectAll) return;
    const from = shiftKey && previous >= 0 ? previous : index;
    for (const box of index < 0 ? boxes : boxes.slice(Math.min(from, index), Math.max(from, index) + 1)) box.checked = target.checked;
    previous = index;
    selectAll.checked = boxes.every((box) => box.checked);
  });
}

function startSelectionBar(form) {
  const status = document.querySelector("[data-selected]");
  const clear = document.querySelector("[data-clear-selection]");
  const refresh = () => {
    const count = form.querySelectorAll("[name=uid]:checked").length;
    status.textContent = count ? `${status.dataset.selected} ${count}` : "";
    clear.hidden = !count;
  };
  clear.addEventListener("click", () => {
    for (const box of form.querySelectorAll("[type=checkbox]")) box.checked = false;
    form.querySelector("[data-tick-all]").focus();
    refresh();
  });
  form.addEventListener("change", refresh);
  refresh();
}

// Totals include other pages, so they move by the difference of each edited cell.
function showTotals(form, edited) {
  const differences = new Map();
  const footer = form.querySelector("tfoot tr");
  for (const field of edited.filter((field) => field.matches("input"))) {
    const [row, column] = [field.closest("tr"), field.closest("td").cellIndex];
    let project = row;
    while (project.matches(".is-activity")) project = project.previousElementSibling;
    const totals = new Set([row.lastElementChild]);
    if (project === row || !isEdited(inputAt(project, column))) {
      totals.add(project.lastElementChild).add(footer.cells[column]).add(footer.lastElementChild);
    }
    const difference = satangOf(field.value) - (satangOf(savedValue(field)) || 0);
    for (const total of totals) differences.set(total, (differences.get(total) ?? 0) + difference);
  }
  for (const total of form.querySelectorAll("[data-sum]")) {
    const { sum } = total.dataset;
    total.textContent = differences.has(total) ? formatBaht(satangOf(sum) + differences.get(total)) : sum || "–";
  }
}

// Only the server reads amounts such as "1.2 ล้าน". Until they are saved, their totals show an ellipsis.
function satangOf(text) {
  const digits = text.trim().replace(/[๐-๙]/g, (digit) => digit.charCodeAt(0) - 0x0e50).replace(/^-$/, "");
  return /^(\d*|\d{1,3}(,\d{3})+)(\.\d{1,2})?$/.test(digits) ? Math.round(Number(digits.replaceAll(",", "")) * 100) : NaN;
}

function formatBaht(satang) {
  return Number.isSafeInteger(satang) ? (satang / 100).toLocaleString("en", { minimumFractionDigits: satang % 100 ? 2 : 0 }) : "…";
}
