// What comes from Word, a sheet or a page is made fit for a chapter: no styles, rows as lines, ำ as one letter.
import { isWordsListItem } from "./schema.js";

export const cleanText = (text) => text.replace(/\u0e4d([\u0e48-\u0e4b]?)\u0e32/g, "$1\u0e33").replace(/[\u200b\u00ad\ufeff]/g, "");

export function cleanHtml(html, onTable) {
  // Styles are put aside before anything parses them: the content policy would refuse each.
  const inert = html.replace(/<style[\s\S]*?<\/style>/gi, "").replace(/<[a-z][^>]*>/gi, (tag) => tag.replace(/(\s)style=/gi, "$1data-look="));
  const { body } = new DOMParser().parseFromString(inert, "text/html");
  const line = (text) => Object.assign(body.ownerDocument.createElement("p"), { textContent: text });
  for (const end of body.querySelectorAll("td br, th br")) end.replaceWith(" ");
  for (const part of body.querySelectorAll("td :is(p, div, li), th :is(p, div, li)")) part.append(" ");
  for (const table of [...body.querySelectorAll("table")].reverse()) {
    const rows = [...table.rows].map((row) => line([...row.cells].map((cell) => cell.textContent.trim()).join(" | ")));
    table.replaceWith(...(table.caption ? [line(table.caption.textContent)] : []), ...rows);
    onTable();
  }
  for (const inner of body.querySelectorAll("li > p")) inner.replaceWith(...inner.childNodes, " ");
  for (const item of [...body.querySelectorAll("p")].filter(isWordsListItem)) {
    const marker = item.querySelector('[data-look*="Ignore"]');
    item.className = /[\d๐-๙]/.test(marker?.textContent ?? "") ? "is-numbered" : "is-bullet";
    marker?.remove();
  }
  return cleanText(body.innerHTML);
}
