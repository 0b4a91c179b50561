// Draws what is not stored in the text: list labels, where colleagues are writing, and the words that comments quote.
import { Plugin } from "prosemirror-state";
import { TableMap } from "prosemirror-tables";
import { Decoration, DecorationSet } from "prosemirror-view";
import { columnIds } from "./json.js";
import { ListCounter } from "./numbering.js";
import { nodes } from "./schema.js";

/** Return the name of the block or cell at a position. */
export function spotAt($at) {
  const block = $at.depth > 0 ? $at.node(1) : ($at.nodeAfter ?? $at.nodeBefore);
  if ($at.depth < 3) return `blocks:${block.attrs.id}`;
  const column = block.attrs.columns[TableMap.get(block).colCount($at.before(3) - $at.start(1))];
  return `blocks:${block.attrs.id}/${$at.node(2).attrs.id}/${column?.id}`;
}

export function eachSpot(doc, visit) {
  doc.forEach((block, pos) => {
    const name = `blocks:${block.attrs.id}`;
    visit(name, block, pos);
    if (block.type !== nodes.table) return;
    const columns = columnIds(block);
    block.forEach((row, start, rowIndex) => row.forEach((cell, offset, index) => visit(`${name}/${row.attrs.id}/${columns[rowIndex][index]}`, cell, pos + start + offset + 2)));
  });
}

const isEmptyItem = (node) => node.type === nodes.numbered && !node.children.some(({ text, attrs }) => (text ?? attrs.text)?.trim());

function draw(doc, { writers, quotes }) {
  const nodeDecorations = [];
  function drawBlocks(parent, start) {
    const counter = new ListCounter();
    parent.forEach((node, offset) => {
      const [pos, label] = [start + offset, isEmptyItem(node) ? counter.peek(node.attrs) : counter.count(node.type.name, node.attrs)];
      if (label) nodeDecorations.push(Decoration.node(pos, pos + node.nodeSize, { "data-label": label }));
      for (const quote of node.isTextblock ? quotes : []) {
        const from = node.textBetween(0, node.content.size, "", "\n").indexOf(quote);
        if (from >= 0) nodeDecorations.push(Decoration.inline(pos + 1 + from, pos + 1 + from + quote.length, { class: "is-quoted" }));
      }
    });
  }
  drawBlocks(doc, 0);
  eachSpot(doc, (name, node, pos) => {
    const writerLabels = writers.filter(({ spot }) => spot === name).map((writer) => writer.words);
    if (writerLabels.length > 0) nodeDecorations.push(Decoration.node(pos, pos + node.nodeSize, { class: "is-written-in", "data-writer": writerLabels.join(" · ") }));
    if (node.type === nodes.cell) drawBlocks(node, pos + 1);
  });
  return DecorationSet.create(doc, nodeDecorations);
}

const isTyping = ({ steps, docs, doc }) =>
  steps.every(({ from, to, slice }, index) => {
    const $from = slice && docs[index].resolve(from);
    if (!$from?.parent.isTextblock || to > $from.end() || slice.content.firstChild?.isBlock) return false;
    return isEmptyItem($from.parent) === isEmptyItem((docs[index + 1] ?? doc).resolve(from).parent);
  });

export const decorations = new Plugin({
  state: {
    init(_config, { doc }) {
      const others = { writers: [], quotes: [] };
      return { others, set: draw(doc, others) };
    },
    apply(tr, previous) {
      const others = tr.getMeta(decorations) ?? previous.others;
      return { others, set: others === previous.others && isTyping(tr) ? previous.set.map(tr.mapping, tr.doc) : draw(tr.doc, others) };
    },
  },
  props: { decorations: (state) => decorations.getState(state).set },
});
