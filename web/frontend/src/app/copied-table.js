// What Excel or Word has put on the clipboard as lines with tabs; a cell of several lines stands in quotation marks.

// Word's plain text does not tell the end of a paragraph from that of a row, its HTML does.
export function copiedTable(clipboard) {
  const page = pageOf(clipboard);
  const lines = page.querySelectorAll("td, th").length < 2 ? [] : linesOf(page.body);
  const width = lines.reduce((widest, cells) => Math.max(widest, cells.length), 1);
  // A line between tables is as wide as they are: a narrow one would be read as a paragraph of the cell above it.
  return lines.map((cells) => cells.map(quoted).join("\t") + "\t".repeat(cells.length === 1 ? width - 1 : 0)).join("\n");
}

// For a long text, where a cell has several lines: Excel's plain text has quotation marks that nobody has typed, and
// the lines of a cell would tear its row apart, so they stand side by side. Nothing where the plain text will do.
export function copiedText(clipboard) {
  const { body } = pageOf(clipboard);
  const lines = body.querySelector("table") ? linesOf(body) : [];
  if (!lines.flat().some((text) => text.includes("\n"))) return "";
  if (body.querySelectorAll("td, th").length < 2 && !clipboard.getData("text/plain").startsWith('"')) return "";
  return lines.map((cells) => (cells.length > 1 ? cells.join("\t").replaceAll("\n", " ") : cells[0])).join("\n").trimEnd();
}

function pageOf(clipboard) {
  return new DOMParser().parseFromString(clipboard.getData("text/html").replace(/<style[^]*?<\/style>|\sstyle=(?:"[^"]*"|'[^']*')/gi, ""), "text/html");
}

// Further tables, and what stands between them, are lines too: the server tells what has no place.
function linesOf(node) {
  if (node.rows) return rowsOf(node);
  if (node.querySelector?.("table")) return [...node.childNodes].flatMap(linesOf);
  const text = node.nodeType === Node.COMMENT_NODE ? "" : textOf(node);
  return text ? [[text]] : [];
}

function rowsOf(table) {
  const above = []; // by column: a cell that is merged downwards holds for each of its rows
  return [...table.rows].map((row) => {
    const own = [...row.cells];
    const cells = [];
    while (own.length > 0 || above[cells.length]?.rows > 0) {
      const merged = above[cells.length];
      if (merged?.rows > 0) {
        merged.rows -= 1;
        cells.push(merged.text);
        continue;
      }
      const cell = own.shift();
      const text = textOf(cell);
      for (let column = 0; column < cell.colSpan; column += 1) {
        above[cells.length] = { rows: cell.rowSpan - 1, text: column ? "" : text };
        cells.push(column ? "" : text);
      }
    }
    return cells;
  });
}

function quoted(text) {
  return /["\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

function textOf(cell) {
  const END = "\u0000";
  for (const end of cell.querySelectorAll?.("br, p, li, div") ?? []) end.after(END);
  return cell.textContent.split(END).map((line) => line.replace(/\s+/g, " ").trim()).join("\n").trim();
}
