// Reads a pasted table into a full grid, and attaches caption and source paragraphs to tables and images.
import { plainText } from "../json.js";
import { newId } from "../schema.js";
import { isWithinLimits } from "../tables.js";
import { widthOf } from "./styles.js";

/** Return the cells of each row with their columns and spans, or null if the table is too large. */
function layOut(rows, isShown) {
  const freeFrom = []; // for each column, the first row that no cell covers yet
  const covered = [];
  const lines = [];
  for (const [top, row] of rows.entries()) {
    const cells = [];
    let left = 0;
    for (const element of row.cells) {
      while (freeFrom[left] > top) left += 1;
      let colspan = 1;
      while (colspan < element.colSpan && !(freeFrom[left + colspan] > top)) colspan += 1;
      if (!isWithinLimits(rows.length, left + colspan)) return null;
      const bottom = Math.min(top + (element.rowSpan || rows.length), rows.length);
      cells.push({ element, left, colspan, rowspan: isShown.slice(top, bottom).filter(Boolean).length });
      for (let step = 0; step < colspan; step += 1) freeFrom[left + step] = bottom;
    }
    lines.push(cells);
    covered.push(freeFrom.map((end) => end > top));
  }
  lines.forEach((cells, top) => {
    if (!isShown[top]) return lines[top + 1]?.push(...cells.filter(({ rowspan }) => rowspan > 0));
    freeFrom.forEach((_, left) => covered[top][left] || cells.push({ left, colspan: 1, rowspan: 1 }));
    cells.sort((a, b) => a.left - b.left);
  });
  return { lines: lines.filter((_, top) => isShown[top]), width: freeFrom.length };
}

// Without marked header rows, a first row in bold is the header.
function headerRows(elements, rows) {
  const isMarked = (row) => row.parentElement.localName === "thead" || (row.cells.length > 0 && [...row.cells].every((cell) => cell.localName === "th"));
  const runs = rows[0].cells.flatMap(({ blocks }) => blocks.flatMap((block) => block.runs ?? [])).filter(({ text }) => text?.trim());
  let count = Math.max(elements.findIndex((row) => !isMarked(row)), Number(runs.length > 0 && runs.every(({ bold }) => bold)));
  for (let top = 0; top < count; top += 1) count = Math.max(count, ...rows[top].cells.map(({ rowspan }) => top + rowspan));
  return count < rows.length ? count : 0;
}

export function readTable(reader, table, context) {
  const rowElements = [...table.rows];
  const isShown = rowElements.map((row) => !reader.isLeftOut(row, reader.styleOf(row)) && !(row.getAttribute("height") === "0" && !row.textContent.trim()));
  const grid = layOut(rowElements, isShown);
  if (!grid) reader.lose("largeTable");
  if (!grid?.width || grid.lines.length === 0) return [];
  const width = (element) => widthOf(element, reader.styleOf(element));
  const widths = [...table.querySelectorAll(":scope > colgroup > col, :scope > colgroup")].filter((element) => !element.firstElementChild).flatMap((column) => Array(column.span).fill(width(column)));
  const outer = reader.cell;
  if (outer) reader.lose("nestedTable");
  const rows = grid.lines.map((cells, top) => ({
    id: newId(),
    cells: cells.map(({ element, left, ...spans }) => {
      reader.cell = outer ?? [top + 1, left + 1];
      if (element && spans.colspan === 1) widths[left] ||= width(element);
      const inCell = element && { format: reader.inside(element.parentElement, context).format, width: width(element) || widths[left] };
      return { ...spans, blocks: element ? reader.blocksOf(element, inCell) : [] };
    }),
  }));
  reader.cell = outer;
  const caption = table.caption ? plainText(reader.blocksOf(table.caption, context), " ") : "";
  if (outer) return [...(caption ? [{ runs: [{ text: caption }] }] : []), ...rows.flatMap(({ cells }) => cells.flatMap(({ blocks }) => blocks))];
  const columns = Array.from({ length: grid.width }, (_, index) => ({ id: newId(), width: widths[index] }));
  return [{ kind: "table", caption: CAPTIONS.table.exec(caption)?.[1] ?? caption, table: { columns, rows, header_rows: headerRows(rowElements.filter((_, top) => isShown[top]), rows) } }];
}

const captionAfter = (words) => new RegExp(`^(?:${words})(?:ที่)?\\s*[\\d๐-๙]+(?:[.‑–-][\\d๐-๙]+)*[\\s.:–-]+(?![\\d๐-๙]+$)(.{1,250})$`, "i");
const CAPTIONS = { table: captionAfter("ตาราง|table"), image: captionAfter("ภาพ|รูป|รูปภาพ|แผนภาพ|แผนภูมิ|แผนที่|figure") };
const SOURCE = /^(?:ที่มา|แหล่งที่มา|แหล่งข้อมูล|source)\s*:\s*(.{1,250})$/i;

/** Captions are plain text, so a paragraph with a footnote, link or exponent stays a paragraph. */
export function attachCaptions(blocks) {
  const used = new Set();
  function take(block, pattern) {
    const isPlain = block?.kind === "paragraph" && !used.has(block) && !block.runs.some((run) => run.footnote || run.link || run.superscript || run.subscript);
    const text = isPlain && pattern.exec(plainText([block]).replace(/\s+/g, " "))?.[1];
    if (text) used.add(block);
    return text || "";
  }
  blocks.forEach((block, index) => {
    const [pattern, next] = [CAPTIONS[block.kind], () => blocks[index + (used.has(blocks[index + 1]) ? 2 : 1)]];
    if (!pattern) return;
    block.caption ||= take(blocks[index - 1], pattern) || (block.table && blocks[index + 2]?.table ? "" : take(next(), pattern));
    block.source = take(next(), SOURCE);
  });
  return blocks.filter((block) => !used.has(block));
}
