// The chapter editor, which replaces the plain text field.
import { baseKeymap } from "prosemirror-commands";
import { gapCursor } from "prosemirror-gapcursor";
import { history } from "prosemirror-history";
import { keymap } from "prosemirror-keymap";
import { EditorState, Selection } from "prosemirror-state";
import { tableEditing } from "prosemirror-tables";
import { EditorView } from "prosemirror-view";
import { clickBelowEnd, insertBlocks, typeBelowFigure } from "./commands.js";
import { decorations, eachSpot, spotAt } from "./decorations.js";
import { editBlock } from "./dialogs.js";
import { uniqueIds } from "./ids.js";
import { Uploads } from "./images.js";
import { toBlock, toDocument, toJson, toNode } from "./json.js";
import { pickLive } from "./live.js";
import { pasting } from "./paste/index.js";
import { startReport } from "./report.js";
import { nodes } from "./schema.js";
import { replaceChapter } from "./sync.js";
import { createTools, shortcuts, startToolbar } from "./toolbar.js";
import { startTypedList } from "./typed-list.js";
import { nodeViews } from "./views.js";

const COLUMNS_BESIDE_FINDINGS = 5;
const COLUMNS_BESIDE_OUTLINE = 7;
const SCROLL_MARGINS = { top: 170, bottom: 90, left: 10, right: 10 };

/** The form field `blocks`. */
class Editor {
  tracked = { at: 0 };

  constructor(container, onChange) {
    Object.assign(this, { place: container, onChange, words: JSON.parse(container.dataset.words) });
    this.dialog = document.body.appendChild(container.querySelector("[data-editor-dialog]")); // its fields are not part of the form
    this.report = startReport(this);
    this.uploads = new Uploads(this);
    const tools = createTools(this);
    const plugins = [pasting(this), decorations, history(), keymap(shortcuts(tools, container)), gapCursor(), tableEditing(), keymap(baseKeymap), uniqueIds];
    const edit = (at) => editBlock(this, at) ?? true;
    this.view = new EditorView((element) => container.querySelector("textarea[data-plain]").after(element), {
      state: EditorState.create({ doc: toDocument(container.dataset.editorOf), plugins }),
      attributes: ({ doc }) => ({
        id: "blocks", class: "editor-text", role: "textbox", "aria-multiline": "true", "aria-labelledby": "blocks-label", "aria-describedby": "blocks-keys",
        ...(!doc.lastChild.isTextblock && { "data-end-hint": this.words.writeBelow }),
      }),
      nodeViews: nodeViews(this),
      scrollMargin: SCROLL_MARGINS,
      scrollThreshold: SCROLL_MARGINS,
      handleTextInput: (...input) => typeBelowFigure(...input) || startTypedList(...input),
      handleClickOn: (_view, _pos, node, at) => node.type === nodes.footnote && edit(at),
      handleDoubleClickOn: (_view, _pos, node, at) => node.type === nodes.image && edit(at),
      handleDOMEvents: { keydown: (_view, event) => this.leavesByTab(event), mousedown: clickBelowEnd },
      dispatchTransaction: (tr) => this.apply(tr),
    });
    const [tables, figures, footnotes] = JSON.parse(container.dataset.numbersBefore);
    container.style.counterReset = `table ${tables} figure ${figures} footnote ${footnotes}`;
    for (const part of container.querySelectorAll("[data-plain]")) part.remove();
    container.querySelector("#blocks-keys").hidden = false;
    container.querySelector("[data-image-file]").addEventListener("change", ({ target }) => {
      this.uploads.insert(target.files, { asksForCaption: target.files.length === 1 });
      target.value = "";
    });
    this.showTools = startToolbar(this, tools);
    this.showTools();
    this.fitTables();
    this.goToAnchor();
    window.addEventListener("hashchange", () => this.goToAnchor());
  }

  /** Put the cursor into the cell or on the figure that a comment links to. */
  goToAnchor() {
    const { view } = this;
    if (!location.hash.startsWith("#at-")) return;
    const anchorName = `blocks:${location.hash.slice("#at-".length).replace(/%2F/gi, "/")}`;
    eachSpot(view.state.doc, (name, _node, at) => {
      if (name !== anchorName) return;
      view.dispatch(view.state.tr.setSelection(Selection.near(view.state.doc.resolve(at))));
      view.focus();
      view.nodeDOM(at).scrollIntoView({ block: "center", inline: "center" });
    });
  }

  /** Return the key of the selected cell or figure, for a new comment. */
  anchor() {
    const { $from, node } = this.view.state.selection;
    return $from.depth >= 3 || (node && "caption" in node.attrs) ? this.spot().slice("blocks:".length) : "";
  }

  apply(tr) {
    this.view.updateState(this.view.state.apply(tr));
    this.tracked.at = tr.mapping.map(this.tracked.at);
    this.showTools();
    if (tr.docChanged) this.fitTables();
    if (!tr.docChanged || tr.getMeta("fromServer")) return;
    if (tr.steps.some(({ slice }) => slice?.content.firstChild?.isBlock)) this.uploads.run();
    this.onChange();
  }

  /** Give a wide table the space of the findings, and then of the outline. Both move below the chapter. */
  fitTables() {
    const columns = this.view.state.doc.children.reduce((most, { attrs }) => Math.max(most, attrs.columns?.length ?? 0), 0);
    const { classList } = this.place.closest(".writing");
    classList.toggle("has-wide-table", columns > COLUMNS_BESIDE_FINDINGS);
    classList.toggle("has-full-width-table", columns > COLUMNS_BESIDE_OUTLINE);
  }

  /** Follow a position through the changes that arrive while a dialog is open. */
  track(at) {
    return (this.tracked = { at });
  }

  // Tables and lists use Tab, so Escape followed by Tab moves the focus instead.
  leavesByTab({ key }) {
    const leaves = key === "Tab" && this.lastKey === "Escape";
    if (key !== "Shift") this.lastKey = key;
    return leaves;
  }

  /** Choose the data of the live block at a position, or of a new one if `at` is null. */
  async changeLive(at) {
    const [{ view }, position] = [this, this.track(at ?? 0)];
    const old = at === null ? null : toBlock(view.state.doc.nodeAt(at));
    const block = await pickLive(this.place, old);
    view.focus();
    if (!block) return;
    const node = toNode({ ...block, kind: "live", id: old?.id });
    if (old && view.state.doc.nodeAt(position.at)?.attrs.id === old.id) view.dispatch(view.state.tr.replaceWith(position.at, position.at + 1, node));
    else insertBlocks(view, [node]);
  }

  get() {
    return toJson(this.view.state.doc);
  }

  set(json) {
    replaceChapter(this.view, json);
  }

  isBusy() {
    return this.view.composing || this.uploads.isBusy || this.dialog.open;
  }

  spot() {
    return spotAt(this.view.state.selection.$from);
  }

  mark(writers, quotes) {
    if (!this.view.composing) this.view.dispatch(this.view.state.tr.setMeta(decorations, { writers, quotes }));
  }
}

/** Return null if the user typed in the plain field before this script loaded. */
export function startEditor(container, onChange) {
  const textarea = container.querySelector("textarea[data-plain]");
  return textarea.value === textarea.defaultValue ? new Editor(container, onChange) : null;
}
