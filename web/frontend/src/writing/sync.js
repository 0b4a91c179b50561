// Applies the server's merged chapter as small changes, so that the cursor and the undo history stay.
import { TextSelection } from "prosemirror-state";
import { eachSpot, spotAt } from "./decorations.js";
import { columnIds, toDocument } from "./json.js";
import { isBlank, nodes } from "./schema.js";

const idsOf = (parent) => parent.children.map(({ attrs }) => attrs.id);

// Blocks in a cell have no ids. They are matched from the end while they are equal, and otherwise by position.
function cellKeys(old, wanted) {
  let same = 0;
  while (same < Math.min(old.childCount, wanted.childCount) && old.children.at(-1 - same).content.eq(wanted.children.at(-1 - same).content)) same += 1;
  return [old, wanted].map(({ children }) => children.map((_, index) => (index < children.length - same ? index : index - children.length)));
}

function patchText(tr, start, old, wanted) {
  const from = old.findDiffStart(wanted);
  if (from === null) return;
  const { a, b } = old.findDiffEnd(wanted);
  const overlap = Math.max(from - Math.min(a, b), 0);
  tr.replaceWith(start + from, start + a + overlap, wanted.cut(from, b + overlap));
}

function patchChildren(tr, start, old, wanted, [oldKeys, wantedKeys]) {
  const indexes = new Map(oldKeys.map((key, index) => [key, index]));
  const columns = old.type === nodes.table && [columnIds(old), columnIds(wanted)];
  let [at, next] = [start, 0];
  const deleteUpTo = (end) => tr.delete(at, at + old.children.slice(next, end).reduce((size, node) => size + node.nodeSize, 0));
  wanted.forEach((node, _offset, index) => {
    const found = indexes.get(wantedKeys[index]);
    if (found >= next) {
      deleteUpTo(found);
      patch(tr, at, old.child(found), node, columns && [columns[0][found], columns[1][index]]);
      next = found + 1;
    } else tr.insert(at, node);
    at += node.nodeSize;
  });
  deleteUpTo(old.childCount);
}

function patch(tr, at, old, wanted, columns) {
  if (old.eq(wanted)) return;
  if (old.type === wanted.type) {
    for (const [key, value] of Object.entries(wanted.attrs)) if (JSON.stringify(value) !== JSON.stringify(old.attrs[key])) tr.setNodeAttribute(at, key, value);
  } else if (old.isTextblock && wanted.isTextblock) tr.setNodeMarkup(at, wanted.type, wanted.attrs);
  else return void tr.replaceWith(at, at + old.nodeSize, wanted);
  if (old.isTextblock) patchText(tr, at + 1, old.content, wanted.content);
  else if (old.type !== nodes.cell) patchChildren(tr, at + 1, old, wanted, columns || [idsOf(old), idsOf(wanted)]);
  else if (!isBlank(old) || !isBlank(wanted)) patchChildren(tr, at + 1, old, wanted, cellKeys(old, wanted));
}

export function replaceChapter(view, json) {
  const [{ doc, tr, selection, storedMarks }, wanted] = [view.state, toDocument(json)];
  if (isBlank(doc) && isBlank(wanted)) return;
  patchChildren(tr, 0, doc, wanted, [idsOf(doc), idsOf(wanted)]);
  if (!tr.docChanged) return;
  // A block or row that moved was deleted and inserted again.
  const { $head } = selection;
  const spot = spotAt($head);
  if (selection.empty && $head.parent.isTextblock && spotAt(tr.selection.$head) !== spot) {
    const offset = $head.pos - $head.before(Math.min($head.depth, 3));
    eachSpot(tr.doc, (name, node, at) => name === spot && tr.setSelection(TextSelection.near(tr.doc.resolve(at + Math.min(offset, node.nodeSize - 1)), -1)));
  }
  view.dispatch(tr.setStoredMarks(storedMarks).setMeta("addToHistory", false).setMeta("fromServer", true));
}
