// Applies the server's merged chapter as small changes, so that the cursor and the undo history stay.
import { TextSelection } from "prosemirror-state";
import { eachSpot, spotAt } from "./decorations.js";
import { columnIds, toDocument } from "./json.js";
import { isBlank, nodes } from "./schema.js";

const idsOf = (parent) => parent.children.map(({ attrs }) => attrs.id);

// Blocks in a cell have no ids. They are matched from the end while they are equal, and otherwise by position.
function cellKeys(old, target) {
  let equalCount = 0;
  while (equalCount < Math.min(old.childCount, target.childCount) && old.children.at(-1 - equalCount).content.eq(target.children.at(-1 - equalCount).content)) equalCount += 1;
  return [old, target].map(({ children }) => children.map((_, index) => (index < children.length - equalCount ? index : index - children.length)));
}

function patchText(tr, start, old, target) {
  const from = old.findDiffStart(target);
  if (from === null) return;
  const { a, b } = old.findDiffEnd(target);
  const overlap = Math.max(from - Math.min(a, b), 0);
  tr.replaceWith(start + from, start + a + overlap, target.cut(from, b + overlap));
}

function patchChildren(tr, start, old, target, [oldKeys, wantedKeys]) {
  const indexes = new Map(oldKeys.map((key, index) => [key, index]));
  const columns = old.type === nodes.table && [columnIds(old), columnIds(target)];
  let [pos, next] = [start, 0];
  const deleteUpTo = (end) => tr.delete(pos, pos + old.children.slice(next, end).reduce((size, node) => size + node.nodeSize, 0));
  target.forEach((node, _offset, index) => {
    const oldIndex = indexes.get(wantedKeys[index]);
    if (oldIndex >= next) {
      deleteUpTo(oldIndex);
      patch(tr, pos, old.child(oldIndex), node, columns && [columns[0][oldIndex], columns[1][index]]);
      next = oldIndex + 1;
    } else tr.insert(pos, node);
    pos += node.nodeSize;
  });
  deleteUpTo(old.childCount);
}

function patch(tr, pos, old, target, columns) {
  if (old.eq(target)) return;
  if (old.type === target.type) {
    for (const [key, value] of Object.entries(target.attrs)) if (JSON.stringify(value) !== JSON.stringify(old.attrs[key])) tr.setNodeAttribute(pos, key, value);
  } else if (old.isTextblock && target.isTextblock) tr.setNodeMarkup(pos, target.type, target.attrs);
  else return void tr.replaceWith(pos, pos + old.nodeSize, target);
  if (old.isTextblock) patchText(tr, pos + 1, old.content, target.content);
  else if (old.type !== nodes.cell) patchChildren(tr, pos + 1, old, target, columns || [idsOf(old), idsOf(target)]);
  else if (!isBlank(old) || !isBlank(target)) patchChildren(tr, pos + 1, old, target, cellKeys(old, target));
}

export function replaceChapter(view, json) {
  const [{ doc, tr, selection, storedMarks }, target] = [view.state, toDocument(json)];
  if (isBlank(doc) && isBlank(target)) return;
  patchChildren(tr, 0, doc, target, [idsOf(doc), idsOf(target)]);
  if (!tr.docChanged) return;
  // A block or row that moved was deleted and inserted again.
  const { $head } = selection;
  const spot = spotAt($head);
  if (selection.empty && $head.parent.isTextblock && spotAt(tr.selection.$head) !== spot) {
    const offset = $head.pos - $head.before(Math.min($head.depth, 3));
    eachSpot(tr.doc, (name, node, pos) => name === spot && tr.setSelection(TextSelection.near(tr.doc.resolve(pos + Math.min(offset, node.nodeSize - 1)), -1)));
  }
  view.dispatch(tr.setStoredMarks(storedMarks).setMeta("addToHistory", false).setMeta("fromServer", true));
}
