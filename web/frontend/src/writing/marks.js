// What the editor shows of others: the paragraphs in which they write, and the words that their comments are about.
import { Plugin } from "prosemirror-state";
import { Decoration, DecorationSet } from "prosemirror-view";

export const spotOf = (node) => `blocks:${node.attrs.id}`;

export const ofOthers = new Plugin({
  state: { init: () => ({ writers: [], quotes: [] }), apply: (change, known) => change.getMeta(ofOthers) ?? known },
  props: {
    decorations(state) {
      const { writers, quotes } = ofOthers.getState(state);
      const found = [];
      state.doc.forEach((node, at) => {
        const words = writers.filter(({ spot }) => spot === spotOf(node)).map((one) => one.words);
        if (words.length > 0) found.push(Decoration.node(at, at + node.nodeSize, { class: "is-written-in", "data-writer": words.join(" · ") }));
        for (const quote of quotes) {
          const from = node.textContent.indexOf(quote);
          if (from >= 0) found.push(Decoration.inline(at + 1 + from, at + 1 + from + quote.length, { class: "is-quoted" }));
        }
      });
      return DecorationSet.create(state.doc, found);
    },
  },
});
