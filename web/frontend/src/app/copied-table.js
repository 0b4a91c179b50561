// Returns a table copied from Excel or Word as tab-separated lines, with multi-line cells quoted. It reads
// the HTML, because Word's plain text does not distinguish the end of a paragraph from the end of a row.

// Word's plain text does not tell the end of a paragraph from that of a row, its HTML does.
export function copiedTable(clipboard) {
  const page = parseClipboardHtml(clipboard);
  const lines = page.querySelectorAll("td, th").length < 2 ? [] : linesOf(page.body);
  const width = lines.reduce((widest, cells) => Math.max(widest, cells.length), 1);
  // A line between tables is as wide as they are: a narrow one would be read as a paragraph of the cell above it.
  return lines.map((cells) => cells.map(quoted).join("\t") + "\t".repeat(cells.length === 1 ? width - 1 : 0)).join("\n");
}

// Returns copied multi-line cells as text for a textarea, without the quotation marks that Excel adds.
// Line breaks within a row become spaces. Returns "" if the clipboard's plain text is good enough.
export function copiedText(clipboard) {
  const { body } = parseClipboardHtml(clipboard);
  const lines = body.querySelector("table") ? linesOf(body) : [];
  if (!lines.flat().some((text) => text.includes("\n"))) return "";
  if (body.querySelectorAll("td, th").length < 2 && !clipboard.getData("text/plain").startsWith('"')) return "";
  return lines.map((cells) => (cells.length > 1 ? cells.join("\t").replaceAll("\n", " ") : cells[0])).join("\n").trimEnd();
}

function parseClipboardHtml(clipboard) {
  return new DOMParser().parseFromString(clipboard.getData("text/html").replace(/<style[^]*?<\/style>|\sstyle=(?:"[^"]*"|'[^']*')/gi, ""), "text/html");
}

// Returns the rows of all tables and the text between them. The server reports lines that it cannot use.
function linesOf(node) {
  if (node.rows) return rowsOf(node);
  if (node.querySelector?.("table")) return [...node.childNodes].flatMap(linesOf);
  const text = node.nodeType === Node.COMMENT_NODE ? "" : textOf(node);
  return text ? [[text]] : [];
}

function rowsOf(table) {
  const above = []; // by column: a cell that is merged downwards holds for each of its rows
  return [...table.rows].map((row) => {
    const sourceCells = [...row.cells];
    const cells = [];
    while (sourceCells.length > 0 || above[cells.length]?.rows > 0) {
      const merged = above[cells.length];
      if (merged?.rows > 0) {
        merged.rows -= 1;
        cells.push(merged.text);
        continue;
      }
      const cell = sourceCells.shift();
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
