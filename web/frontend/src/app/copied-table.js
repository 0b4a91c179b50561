// What Excel or Word has put on the clipboard as lines with tabs; a cell of several lines stands in quotation marks.

// Word's plain text does not tell the end of a paragraph from that of a row, its HTML does.
export function copiedTable(clipboard) {
  const page = new DOMParser().parseFromString(clipboard.getData("text/html").replace(/<style[^]*?<\/style>|\sstyle=(?:"[^"]*"|'[^']*')/gi, ""), "text/html");
  const table = page.querySelector("table");
  if (!table || table.querySelectorAll("td, th").length < 2) return "";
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
    return cells.map((text) => (/["\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text)).join("\t");
  }).join("\n");
}

function textOf(cell) {
  const END = "\u0000";
  for (const end of cell.querySelectorAll("br, p, li, div")) end.after(END);
  return cell.textContent.split(END).map((line) => line.replace(/\s+/g, " ").trim()).join("\n").trim();
}
