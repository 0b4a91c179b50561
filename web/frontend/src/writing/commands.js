// Commands for paragraphs, headings and lists, and for inserting a block.
import { splitBlockAs } from "prosemirror-commands";
import { GapCursor } from "prosemirror-gapcursor";
import { NodeSelection, Selection } from "prosemirror-state";
import { outlinePattern } from "./numbering.js";
import { isItem, MAX_LEVEL, nodes } from "./schema.js";

/** Return the selected text blocks in document order. A selection of cells has several ranges. */
export function selectedBlocks({ doc, selection }) {
  const blocks = [];
  for (const { $from, $to } of selection.ranges) doc.nodesBetween($from.pos, $to.pos, (node, pos) => !(node.isTextblock && blocks.push({ node, at: pos })));
  return blocks.sort((a, b) => a.at - b.at);
}

const changeBlocks = (applies, change) => (state, dispatch) => {
  const blocks = selectedBlocks(state).filter(({ node, at: pos }) => applies(node, pos, state.doc));
  if (dispatch && blocks.length > 0) {
    const { tr } = state;
    for (const { node, at: pos } of blocks) change(tr, node, pos);
    dispatch(tr);
  }
  return blocks.length > 0;
};

// A list item takes the numbering of the previous item of its level, or else follows its parent: ๑. gives ๑.๑.
function listStyle($at, type, level) {
  const listItem = $at.nodeAfter;
  let { number_format } = listItem.attrs;
  for (let index = $at.index() - 1; index >= 0 && isItem($at.parent.child(index)); index -= 1) {
    const { type: other, attrs } = $at.parent.child(index);
    if (other === type && attrs.level === level) return { number_format: attrs.number_format, pattern: attrs.pattern };
    if (other === type && attrs.level < level) ({ number_format } = attrs);
  }
  return type === nodes.numbered ? { number_format, pattern: outlinePattern(level) } : {};
}

function convert(tr, { attrs: { id, align } }, pos, type, level) {
  tr.setNodeMarkup(pos, type, { id, align, level, ...(isItem({ type }) && listStyle(tr.doc.resolve(pos), type, level)) });
}

export const setStyle = (type, level = 0) =>
  changeBlocks((_node, pos, doc) => type !== nodes.heading || doc.resolve(pos).depth === 0, (tr, node, pos) => convert(tr, node, pos, type, level));

export const toggleList = (type) => (state, dispatch) => {
  if (selectedBlocks(state).every(({ node }) => node.type === type)) return setStyle(nodes.paragraph)(state, dispatch);
  return changeBlocks((node) => node.type !== type, (tr, node, pos) => convert(tr, node, pos, type, isItem(node) ? node.attrs.level : 0))(state, dispatch);
};

export const indent = (step) =>
  changeBlocks(isItem, (tr, node, pos) => {
    const level = node.attrs.level + step;
    if (level <= MAX_LEVEL) convert(tr, node, pos, level < 0 ? nodes.paragraph : node.type, Math.max(level, 0));
  });

export const align = (side) => changeBlocks(() => true, (tr, _node, pos) => tr.setNodeAttribute(pos, "align", side));

/** Give the format to the whole level of the list, and the start to the first selected item. */
export function setNumbering(view, { number_format, pattern, start, continues }) {
  if (selectedBlocks(view.state).some(({ node }) => node.type !== nodes.numbered)) toggleList(nodes.numbered)(view.state, view.dispatch);
  const [{ tr, doc }, [{ node: first, at: pos }]] = [view.state, selectedBlocks(view.state)];
  const $at = doc.resolve(pos);
  const { children } = $at.parent;
  for (let index = children.slice(0, $at.index()).findLastIndex((node) => !isItem(node)) + 1; children[index] && isItem(children[index]); index += 1) {
    const { type, attrs } = children[index];
    if (type === first.type && attrs.level === first.attrs.level) tr.setNodeMarkup($at.posAtIndex(index), type, { ...attrs, number_format, pattern });
  }
  view.dispatch(tr.setNodeAttribute(pos, "start", start).setNodeAttribute(pos, "continues", continues));
}

export const outdentAtStart = (state, dispatch) => state.selection.$cursor?.parentOffset === 0 && indent(-1)(state, dispatch);

export function enter(state, dispatch) {
  const { parent } = state.selection.$from;
  if (!parent.isTextblock) return false;
  if (parent.childCount === 0 && outdentAtStart(state, dispatch)) return true;
  return splitBlockAs(({ type, attrs }) => (type === nodes.heading ? null : { type, attrs: { ...attrs, start: null, continues: false } }))(state, dispatch);
}

export function lineBreak(state, dispatch) {
  if (state.selection.$from.parent.isTextblock) dispatch(state.tr.replaceSelectionWith(nodes.line_break.create()).scrollIntoView());
  return true;
}

/** Typing on a selected figure starts a paragraph below it, where it would otherwise replace the figure. */
export function typeBelowFigure(view, _from, _to, text) {
  const { tr, selection: { node, to } } = view.state;
  if (!node?.isBlock || !node.isAtom) return false;
  tr.insert(to, nodes.paragraph.create());
  view.dispatch(tr.setSelection(Selection.near(tr.doc.resolve(to + 1))).insertText(text).scrollIntoView());
  return true;
}

// Beside a table or figure the cursor stays outside it, and the first key starts a paragraph there.
const goToEdge = (side) => ({ doc, tr }, dispatch) => {
  const $edge = doc.resolve(side > 0 ? doc.content.size : 0);
  dispatch(tr.setSelection(($edge.nodeBefore ?? $edge.nodeAfter).isTextblock ? Selection.near($edge, -side) : new GapCursor($edge)).scrollIntoView());
  return true;
};
export const goToStart = goToEdge(-1);
export const goToEnd = goToEdge(1);

/** A click below a final table or figure starts a paragraph there. */
export function clickBelowEnd(view, event) {
  const { lastChild, content } = view.state.doc;
  if (event.button !== 0 || lastChild.isTextblock || event.clientY <= view.nodeDOM(content.size - lastChild.nodeSize).getBoundingClientRect().bottom) return false;
  event.preventDefault();
  view.dispatch(view.state.tr.insert(content.size, nodes.paragraph.create()));
  view.focus();
  return goToEnd(view.state, view.dispatch);
}

export const fitsInCell = ({ type }) => nodes.cell.contentMatch.matchType(type) !== null;

/** Insert blocks at the cursor without replacing anything. What a cell cannot hold goes below the table. */
export function insertBlocks(view, blocks) {
  const { tr, selection: { $to } } = view.state;
  let pos = $to.pos;
  if ($to.depth > 1 && !blocks.every(fitsInCell)) pos = $to.after(1);
  else if ($to.parent.isTextblock && $to.parentOffset === 0) pos = $to.before();
  else if ($to.parent.isTextblock) {
    if (pos < $to.end()) tr.split(pos);
    pos += 1;
  }
  if (pos === tr.doc.content.size) tr.insert(pos, nodes.paragraph.create());
  tr.insert(pos, blocks);
  // The cursor goes into a new table, and after anything else, so that the next key does not replace it.
  const after = Selection.findFrom(tr.doc.resolve(pos), 1, true);
  const staysInCell = tr.doc.resolve(pos).depth === 0 || after?.from < tr.doc.resolve(pos).end();
  view.dispatch(tr.setSelection(after && staysInCell ? after : NodeSelection.create(tr.doc, pos)).scrollIntoView());
}

export const isLandscapeAt = ($at) => $at.doc.children.slice(0, $at.index(0)).findLast(({ type }) => type === nodes.section_break)?.attrs.landscape ?? false;

/** Put the selected blocks between two section breaks, on pages with the other orientation. */
export function toggleOrientation(state, dispatch) {
  const { $from, $to } = state.selection;
  const sectionBreak = (landscape) => nodes.section_break.create({ landscape });
  const [from, to] = [$from.before(1), $to.after(1)];
  const { tr } = state;
  if (to === tr.doc.content.size) tr.insert(to, nodes.paragraph.create());
  dispatch?.(tr.insert(to, sectionBreak(isLandscapeAt($to))).insert(from, sectionBreak(!isLandscapeAt($from))));
  return true;
}
