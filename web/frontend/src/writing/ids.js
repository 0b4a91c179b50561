// Gives every block, row and column a unique id. The server merges and compares by these ids.
import { isHistoryTransaction } from "prosemirror-history";
import { Plugin } from "prosemirror-state";
import { TableMap } from "prosemirror-tables";
import { newId, nodes } from "./schema.js";

export function newColumn(columns) {
  return { id: newId(), width: Math.round(columns.reduce((sum, { width }) => sum + width, 0) / columns.length) || 0 };
}

// When a paragraph is split, the first half that has text keeps the id.
function identifyChildren(tr, parent, start) {
  const owners = new Map();
  parent.forEach(({ attrs, childCount, isAtom }, offset) => {
    if (attrs.id && !owners.get(attrs.id)?.hasContent) owners.set(attrs.id, { offset, hasContent: isAtom || childCount > 0 });
  });
  parent.forEach(({ attrs }, offset) => owners.get(attrs.id)?.offset === offset || tr.setNodeAttribute(start + offset, "id", newId()));
}

function completeTable(tr, table, pos) {
  const [{ width }, { columns }] = [TableMap.get(table), table.attrs];
  if (columns.length !== width) tr.setNodeAttribute(pos, "columns", Array.from({ length: width }, (_, index) => columns[index] ?? newColumn(columns)));
  identifyChildren(tr, table, pos + 1);
  const lastHeader = table.children.findLastIndex((row) => row.attrs.header);
  table.forEach((row, offset, index) => index < lastHeader && !row.attrs.header && tr.setNodeAttribute(pos + 1 + offset, "header", true));
}

const isRagged = (node) => node.type === nodes.table && (TableMap.get(node).problems || TableMap.get(node).width !== node.attrs.columns.length);

export const uniqueIds = new Plugin({
  // Undoing a new column after a colleague added a row would shift that row's values into other columns.
  filterTransaction: (tr) => !isHistoryTransaction(tr) || !tr.doc.children.some(isRagged),
  appendTransaction(changes, before, { doc, tr, storedMarks }) {
    if (!changes.some((transaction) => transaction.docChanged)) return null;
    const unchanged = new Set(before.doc.children);
    identifyChildren(tr, doc, 0);
    doc.forEach((node, pos) => node.type === nodes.table && !unchanged.has(node) && completeTable(tr, node, pos));
    return tr.docChanged ? tr.setStoredMarks(storedMarks) : null;
  },
});
