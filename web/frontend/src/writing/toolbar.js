// The toolbar and the keyboard shortcuts. The template names a tool with `data-tool`.
import { chainCommands, deleteSelection, toggleMark } from "prosemirror-commands";
import { closeHistory, redo, undo } from "prosemirror-history";
import { Selection } from "prosemirror-state";
import { deleteRow, deleteTable, isInTable, mergeCells, splitCell } from "prosemirror-tables";
import { align, enter, goToEnd, goToStart, indent, insertBlocks, isLandscapeAt, lineBreak, outdentAtStart, selectedBlocks, setStyle, toggleList, toggleOrientation } from "./commands.js";
import { editBlock, editFootnote, editLink, editNumbering, newTable } from "./dialogs.js";
import { marks, nodes } from "./schema.js";
import * as tables from "./tables.js";
import { textToTable } from "./typed-table.js";

const FORMATS = ["bold", "italic", "underline", "superscript", "subscript"];
const SIDES = ["left", "center", "right", "justify"];
const inText = ({ selection }) => selection.$to.parent.isTextblock;

function insertSwot({ view, words }) {
  insertBlocks(view, [tables.swotTable(words)]);
  const { tr, doc, selection } = view.state;
  view.dispatch(tr.setSelection(Selection.near(doc.resolve(selection.$from.after()))));
}

export function createTools(editor) {
  const action = (run, applies = () => true) => (state, dispatch) => {
    if (dispatch && applies(state)) run(editor, state.selection);
    return applies(state);
  };
  return {
    ...Object.fromEntries([...FORMATS.map((name) => [name, toggleMark(marks[name], null, { removeWhenPresent: false })]), ...SIDES.map((side) => [side, align(side)])]),
    undo,
    redo,
    bullet: toggleList(nodes.bullet),
    numbered: toggleList(nodes.numbered),
    numbering: action(editNumbering, inText),
    indent: indent(1),
    outdent: indent(-1),
    table: action(newTable),
    textToTable,
    swot: action(insertSwot),
    image: action(({ place: container }) => container.querySelector("[data-image-file]").click()),
    live: action(() => editor.changeLive(null)),
    link: action(editLink, inText),
    footnote: action(editFootnote, inText),
    landscape: toggleOrientation,
    portrait: toggleOrientation,
    edit: action((_, { from }) => editBlock(editor, from), ({ selection: { node } }) => Boolean(node?.isAtom) && node.type !== nodes.section_break),
    remove: deleteSelection,
    rowAbove: tables.insertRow("top"),
    rowBelow: tables.insertRow("bottom"),
    header: tables.toggleHeader,
    deleteRow,
    columnLeft: tables.insertColumn("left"),
    columnRight: tables.insertColumn("right"),
    selectColumn: tables.selectColumn,
    wider: tables.scaleColumns(1.25),
    narrower: tables.scaleColumns(0.8),
    even: tables.evenColumns,
    deleteColumn: tables.removeColumns,
    selectRight: tables.extendSelection(0, 1),
    selectBelow: tables.extendSelection(1, 0),
    merge: mergeCells,
    split: splitCell,
    caption: action((_, { $from }) => editBlock(editor, $from.before(1)), isInTable),
    deleteTable,
  };
}

export function shortcuts(tools, container) {
  return {
    Enter: chainCommands(tools.edit, enter),
    "Shift-Enter": lineBreak,
    Backspace: outdentAtStart,
    Tab: (state, ...rest) => (isInTable(state) ? tables.nextCell : tools.indent)(state, ...rest),
    "Shift-Tab": (state, dispatch) => (isInTable(state) ? tables.goToCell(-1) : tools.outdent)(state, dispatch),
    "Shift-Alt-ArrowRight": tools.indent,
    "Shift-Alt-ArrowLeft": tools.outdent,
    "Mod-Home": goToStart,
    "Mod-End": goToEnd,
    "Meta-ArrowUp": goToStart,
    "Meta-ArrowDown": goToEnd,
    "Mod-z": undo,
    "Mod-y": redo,
    "Shift-Mod-z": redo,
    "Mod-b": tools.bold,
    "Mod-i": tools.italic,
    "Mod-u": tools.underline,
    "Mod-e": tools.center,
    "Mod-k": tools.link,
    "Mod-Alt-f": tools.footnote,
    "Alt-F10": () => container.querySelector("[role=toolbar] summary").focus() ?? true,
  };
}

function moveFocus(bar, event) {
  const { key, target } = event;
  const menu = target.closest("details");
  const across = { ArrowLeft: -1, ArrowRight: 1 }[key];
  const step = across ?? (menu && { ArrowUp: -1, ArrowDown: 1 }[key]);
  if (!step) return;
  event.preventDefault();
  if (menu) menu.open = !across;
  const controls = across ? bar.querySelectorAll("summary, select, button:not(.menu-item)") : menu.querySelectorAll("summary, button");
  const stops = [...controls].filter((control) => !control.disabled && control.offsetParent);
  stops.at((stops.indexOf(across && menu ? menu.firstElementChild : target) + step) % stops.length).focus();
}

/** Connect the toolbar, and return the function that shows the editor's state in it. */
export function startToolbar({ place: container, view }, tools) {
  const bar = container.querySelector("[role=toolbar]");
  const style = bar.querySelector("select");
  const dispatch = (tr) => view.dispatch(closeHistory(tr));
  function backToText() {
    for (const menu of bar.querySelectorAll("[open]")) menu.open = false;
    view.focus();
  }
  bar.hidden = false;
  bar.addEventListener("mousedown", (event) => event.target.closest("select") || event.preventDefault());
  bar.addEventListener("keydown", (event) => (event.key === "Escape" ? backToText() : moveFocus(bar, event)));
  bar.addEventListener("click", ({ target }) => {
    const button = target.closest("[data-tool]");
    if (!button) return;
    if (!("repeats" in button.dataset)) backToText();
    tools[button.dataset.tool](view.state, dispatch, view);
  });
  bar.querySelector("[data-wide]").addEventListener("click", ({ currentTarget }) => currentTarget.setAttribute("aria-pressed", container.closest(".writing").classList.toggle("is-wide")));
  let byKey = false;
  for (const type of ["keydown", "pointerdown"]) style.addEventListener(type, () => (byKey = type === "keydown"));
  style.addEventListener("change", () => {
    setStyle(style.value ? nodes.heading : nodes.paragraph, Number(style.value))(view.state, dispatch);
    if (!byKey) view.focus();
  });

  return () => {
    const { state } = view;
    const { $from, from, to, empty, node: selected } = state.selection;
    const block = selectedBlocks(state)[0]?.node;
    const hasMark = (mark) => (empty ? mark.isInSet(state.storedMarks ?? $from.marks()) : state.doc.rangeHasMark(from, to, mark));
    const pressed = [...FORMATS.filter((name) => hasMark(marks[name])), block?.type.name, block?.attrs.align, $from.node(2)?.attrs.header && "header"];
    const contexts = [selected ? "object" : isInTable(state) && "table", isLandscapeAt($from) ? "landscape" : "portrait"];
    for (const group of bar.querySelectorAll("[data-context]")) group.toggleAttribute("hidden", !contexts.includes(group.dataset.context));
    for (const button of bar.querySelectorAll("[data-tool]")) {
      button.toggleAttribute("disabled", !tools[button.dataset.tool](state));
      if (button.hasAttribute("aria-pressed")) button.setAttribute("aria-pressed", pressed.includes(button.dataset.tool));
    }
    style.value = block?.type === nodes.heading ? Math.min(block.attrs.level, style.length - 2) : "";
    style.disabled = !block || isInTable(state);
    // The formats scroll on a phone, so they need a tab stop of their own while the list of styles is disabled.
    style.parentElement.tabIndex = style.disabled ? 0 : -1;
  };
}
