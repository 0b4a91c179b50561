// Converts lines whose cells are separated by | or tabs into a table. Content schema 1 kept tables in that form.
import { Selection } from "prosemirror-state";
import { newId, nodes } from "./schema.js";
import { isWithinLimits } from "./tables.js";

// A tab at the start of a paragraph is an indent.
const isRow = (node) => node?.type === nodes.paragraph && /[|\t]/.test(node.textContent.trim());

function rowsOf(paragraph) {
  const text = paragraph.textBetween(0, paragraph.content.size, "", ({ type }) => (type === nodes.line_break ? "\n" : "*"));
  let next = 0;
  function cut(part) {
    const from = next + part.length - part.trimStart().length;
    next += part.length + 1;
    return part.trim() ? paragraph.content.cut(from, from + part.trim().length) : null;
  }
  return text.split("\n").map((line) => line.split(line.includes("|") ? "|" : "\t").map(cut));
}

/** Convert the paragraph at the cursor and the similar ones around it. Formats, links and footnotes are kept. */
export function textToTable({ doc, selection, tr }, dispatch) {
  let [first, end] = [selection.$from.index(0), selection.$from.index(0)];
  if (!isRow(doc.maybeChild(first))) return false;
  while (isRow(doc.maybeChild(first - 1))) first -= 1;
  while (isRow(doc.maybeChild(end))) end += 1;
  const lines = doc.children.slice(first, end).flatMap(rowsOf);
  const length = Math.max(...lines.map((cells) => cells.length));
  if (!isWithinLimits(lines.length, length)) return false;
  if (!dispatch) return true;
  const columns = Array.from({ length }, () => ({ id: newId(), width: 0 }));
  const cellsOf = (line) => columns.map((_, index) => nodes.cell.create(null, nodes.paragraph.create(null, line[index])));
  const rows = lines.map((line, index) => nodes.row.create({ header: index === 0 && lines.length > 1 }, cellsOf(line)));
  const [from, to] = [first, end].map((index) => selection.$from.posAtIndex(index, 0));
  tr.replaceWith(from, to, nodes.table.create({ columns }, rows));
  dispatch(tr.setSelection(Selection.near(tr.doc.resolve(from + 1))));
  return true;
}
