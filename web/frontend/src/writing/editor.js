// The editor of a chapter's text, in the place of its plain field; each paragraph has an id of its own.
import { baseKeymap, chainCommands, setBlockType, splitBlockAs, toggleMark } from "prosemirror-commands";
import { history, redo, undo } from "prosemirror-history";
import { keymap } from "prosemirror-keymap";
import { EditorState, Plugin, TextSelection } from "prosemirror-state";
import { EditorView } from "prosemirror-view";
import { ofOthers, spotOf } from "./marks.js";
import { cleanHtml, cleanText } from "./paste.js";
import { newId, schema, toDocument, toJson } from "./schema.js";

const { nodes, marks } = schema;
const isItem = (node) => node.type === nodes.bullet || node.type === nodes.numbered;

// Of two halves of a paragraph the one with text keeps its id: Enter before it is no change of it.
const ownIds = new Plugin({
  appendTransaction(changes, _before, state) {
    if (!changes.some((one) => one.docChanged)) return null;
    const keeps = new Map();
    state.doc.forEach((node, at) => {
      if (node.attrs.id && !keeps.get(node.attrs.id)?.hasText) keeps.set(node.attrs.id, { at, hasText: node.content.size > 0 });
    });
    const { tr } = state;
    state.doc.forEach((node, at) => keeps.get(node.attrs.id)?.at === at || tr.setNodeAttribute(at, "id", newId()));
    return tr.docChanged ? tr.setStoredMarks(state.storedMarks) : null;
  },
});

const toKind = (type) => (state, dispatch) => {
  const wanted = state.selection.$from.parent.type === type ? nodes.paragraph : type;
  dispatch(state.tr.setBlockType(state.selection.from, state.selection.to, wanted, (node) => node.attrs));
  return true;
};
const leaveList = (state, dispatch) => {
  const { parent } = state.selection.$from;
  return isItem(parent) && parent.content.size === 0 && setBlockType(nodes.paragraph, parent.attrs)(state, dispatch);
};
const enter = chainCommands(leaveList, splitBlockAs((node) => (isItem(node) ? { type: node.type } : null)));
const keys = { Enter: enter, "Shift-Enter": enter, "Mod-z": undo, "Mod-y": redo, "Shift-Mod-z": redo, "Mod-b": toggleMark(marks.bold), "Mod-i": toggleMark(marks.italic) };

/** Return the field `blocks`: what it says, and how it is given another text. */
export function startEditor(place, onChange) {
  const tools = place.querySelector(".writing-tools");
  const plain = place.querySelector("textarea");
  const isTypedIn = plain.value !== plain.defaultValue; // before this script had come
  if (isTypedIn) return null;
  const tell = (what) => {
    const notice = place.querySelector(`[data-${what}-pasted]`);
    notice.hidden = false;
    // It stands below the text, which may be long; the editor scrolls to its caret first.
    if (what === "picture") requestAnimationFrame(() => notice.parentElement.scrollIntoView({ block: "nearest" }));
  };
  // A picture by itself comes as a file, without any text.
  const isOnlyFile = (data) => {
    const only = data?.files.length > 0 && !data.getData("text/html") && !data.getData("text/plain");
    if (only) tell("picture");
    return only;
  };
  const view = new EditorView((editor) => plain.after(editor), {
    state: EditorState.create({ doc: toDocument(place.dataset.editorOf), plugins: [ownIds, ofOthers, history(), keymap(keys), keymap(baseKeymap)] }),
    attributes: { id: "blocks", class: "writing-text", role: "textbox", "aria-multiline": "true", "aria-labelledby": "blocks-label" },
    transformPastedText: cleanText,
    transformPastedHTML: (html) => cleanHtml(html, tell),
    handlePaste: (_view, event) => isOnlyFile(event.clipboardData),
    handleDrop: (_view, event) => isOnlyFile(event.dataTransfer),
    dispatchTransaction(change) {
      view.updateState(view.state.apply(change));
      showTools(view.state, tools);
      if (change.docChanged && change.getMeta("addToHistory") !== false) onChange();
    },
  });
  for (const part of place.querySelectorAll("[data-plain]")) part.remove();
  tools.hidden = false;
  tools.addEventListener("mousedown", (event) => event.preventDefault());
  tools.addEventListener("click", ({ target }) => {
    const { tool } = target.dataset;
    if (!tool) return;
    (tool in marks ? toggleMark(marks[tool]) : toKind(nodes[tool]))(view.state, view.dispatch);
    view.focus();
  });
  return {
    get: () => toJson(view.state.doc),
    set: (json) => replaceText(view, json),
    isBusy: () => view.composing,
    spot: () => spotOf(view.state.selection.$head.parent),
    mark: (writers, quotes) => view.composing || view.dispatch(view.state.tr.setMeta(ofOthers, { writers, quotes })),
  };
}

function showTools(state, tools) {
  const { $from, $to, empty } = state.selection;
  for (const button of tools.children) {
    const { tool } = button.dataset;
    const hasMark = (mark) => (empty ? mark.isInSet(state.storedMarks ?? $from.marks()) : state.doc.rangeHasMark($from.pos, $to.pos, mark));
    button.ariaPressed = String(Boolean(tool in marks ? hasMark(marks[tool]) : $from.parent.type === nodes[tool]));
  }
}

// Only paragraphs that differ are exchanged, so that the caret and what can be undone stay.
function replaceText(view, json) {
  const [{ doc, tr, selection }, wanted] = [view.state, toDocument(json)];
  if (toJson(doc) === toJson(wanted)) return;
  let at = 0;
  wanted.forEach((node, _offset, index) => {
    const ahead = tr.doc.children.slice(index);
    const found = ahead.findIndex((one) => one.attrs.id === node.attrs.id);
    const passed = ahead.slice(0, Math.max(found, 0)).reduce((size, one) => size + one.nodeSize, 0);
    if (found >= 0 && node.eq(ahead[found])) tr.delete(at, at + passed);
    else tr.replaceWith(at, at + passed + (ahead[found]?.nodeSize ?? 0), node);
    at += node.nodeSize;
  });
  tr.delete(at, tr.doc.content.size);
  const { parent, parentOffset } = selection.$head;
  tr.doc.forEach((node, offset) => {
    if (node.attrs.id !== parent.attrs.id || node.eq(parent)) return;
    tr.setSelection(TextSelection.create(tr.doc, offset + 1 + Math.min(parentOffset, node.content.size)));
  });
  view.dispatch(tr.setMeta("addToHistory", false));
}
