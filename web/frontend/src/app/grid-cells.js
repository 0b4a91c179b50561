// What the grids of figures and of projects share: moving between cells by keyboard, and reading copied cells.

export const FIELD = "input:not([type=hidden], [type=checkbox]), textarea";

export const inputAt = (row, column) => row?.cells[column]?.querySelector(FIELD);

export function moveByKey(event) {
  if (event.isComposing || event.altKey || event.ctrlKey || event.metaKey) return;
  const next = neighbour(event);
  if (!next) return;
  event.preventDefault();
  next.focus();
  next.select();
}

function neighbour({ key, shiftKey, target }) {
  const cell = target.closest("td");
  const down = key === "Enter" ? (shiftKey ? -1 : 1) : { ArrowDown: 1, ArrowUp: -1 }[key];
  if (down) {
    const column = [...cell.closest("tbody").rows].map((row) => inputAt(row, cell.cellIndex)).filter(Boolean);
    return column[column.indexOf(target) + down];
  }
  const right = key === "ArrowRight" && target.selectionEnd === target.value.length;
  const left = key === "ArrowLeft" && target.selectionStart === 0;
  if (shiftKey || !(right || left)) return null;
  const row = [...cell.parentElement.querySelectorAll(FIELD)];
  return row[row.indexOf(target) + (right ? 1 : -1)];
}

// Excel quotes a cell that contains a line break. `lineBreak` takes the place of such breaks.
export function linesOf(text, lineBreak = " ") {
  const flat = text.replace(/(^|[\t\n])"((?:[^"\t]|"")*)"(?=[\t\r\n]|$)/g, (_all, before, cell) => before + cell.replace(/\s*\n\s*/g, "\0"));
  return flat.split(/\r?\n/).map((line) => line.split("\t").map((cell) => cell.replaceAll("\0", lineBreak).trim()));
}
