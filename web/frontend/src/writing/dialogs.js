// The editor's dialogs: new table, caption, image, link, footnote and numbering.
import { NodeSelection } from "prosemirror-state";
import { insertBlocks, selectedBlocks, setNumbering } from "./commands.js";
import { outlinePattern } from "./numbering.js";
import { isItem, isSafeLink, marks, nodes, schema } from "./schema.js";
import { emptyTable } from "./tables.js";

function valueOf(input) {
  if (input.type === "checkbox") return input.checked;
  if (input.type === "number") return input.value === "" ? null : input.valueAsNumber;
  return input.value.trim();
}

/** Show the fields named in `values`, and call `apply` unless the user cancels. `problems` returns messages by field. */
function showDialog({ dialog, view, words }, title, values, apply, problems = () => ({})) {
  const inputs = [...dialog.querySelectorAll("[data-field]")].filter((input) => !(input.parentElement.hidden = !(input.dataset.field in values)));
  for (const input of inputs) {
    input[input.type === "checkbox" ? "checked" : "value"] = values[input.dataset.field] ?? "";
    input.required = typeof values[input.dataset.field] === "number" && input.dataset.field !== "start";
  }
  function confirm() {
    const entered = Object.fromEntries(inputs.map((input) => [input.dataset.field, valueOf(input)]));
    for (const input of inputs) input.setCustomValidity(problems(entered)[input.dataset.field] || "");
    if (!inputs.every((input) => input.reportValidity())) return;
    dialog.close();
    view.focus();
    apply(entered);
  }
  dialog.querySelector("h2").textContent = words.titles[title];
  dialog.querySelector("[data-confirm]").onclick = confirm;
  dialog.onkeydown = (event) => {
    if (event.key !== "Enter" || event.isComposing || event.target.matches("button, select")) return;
    event.preventDefault();
    confirm();
  };
  dialog.showModal();
}

export const newTable = (editor) => showDialog(editor, "table", { rows: 4, columns: 3, caption: "", source: "" }, (entered) => insertBlocks(editor.view, [emptyTable(entered)]));

/** Open the dialog of the table, image, live block or footnote at a position. */
export function editBlock(editor, pos) {
  const { view } = editor;
  const { type, attrs: { caption, source, image } } = view.state.doc.nodeAt(pos);
  if (type === nodes.live) return void editor.changeLive(pos);
  if (type === nodes.footnote) {
    view.dispatch(view.state.tr.setSelection(NodeSelection.create(view.state.doc, pos)));
    return editFootnote(editor);
  }
  const position = editor.track(pos);
  showDialog(editor, image ? "image" : "caption", { caption, source, ...(image && { alt: image.alt, width: image.width ?? 100 }) }, ({ alt, width, ...texts }) => {
    const { tr, doc } = view.state;
    const node = doc.nodeAt(position.at);
    if (node?.type !== type) return;
    for (const entry of Object.entries({ ...texts, ...(image && { image: { ...node.attrs.image, alt, width } }) })) tr.setNodeAttribute(position.at, ...entry);
    view.dispatch(tr);
  });
}

export function editFootnote(editor) {
  const { view } = editor;
  const oldNote = view.state.selection.node?.attrs.text;
  showDialog(editor, "footnote", { note: oldNote }, ({ note }) => {
    const { tr, selection: { from, to } } = view.state;
    view.dispatch(tr.replaceWith(oldNote ? from : to, to, note ? nodes.footnote.create({ text: note }) : []));
  });
}

function fullAddress(typed) {
  if (/^[a-z]+:(?!\d)/i.test(typed)) return typed;
  return /^[^/]+@/.test(typed) ? `mailto:${typed}` : `https://${typed}`;
}

/** Return the selection, or the whole link around the cursor. */
function linkRange({ $from, from, to }) {
  const links = [];
  $from.parent.forEach((node, offset) => {
    const [href, pos, last] = [marks.link.isInSet(node.marks)?.attrs.href, $from.start() + offset, links.at(-1)];
    if (last?.to === pos && last.href === href) last.to += node.nodeSize;
    else if (href) links.push({ href, from: pos, to: pos + node.nodeSize });
  });
  return links.find((link) => link.from <= from && to <= link.to) ?? { from, to };
}

export function editLink(editor) {
  const { view, words } = editor;
  function apply({ address }) {
    const [{ tr }, { from, to }] = [view.state, linkRange(view.state.selection)];
    const link = marks.link.create({ href: fullAddress(address) });
    if (!address) tr.removeMark(from, to, marks.link);
    else if (from === to) tr.insert(from, schema.text(address, [link]));
    else tr.addMark(from, to, link);
    view.dispatch(tr);
  }
  showDialog(editor, "link", { address: linkRange(view.state.selection).href }, apply, ({ address }) => ({ address: address && !isSafeLink(fullAddress(address)) && words.badLink }));
}

export function editNumbering(editor) {
  const [{ node }] = selectedBlocks(editor.view.state);
  const { number_format, start, continues } = node.attrs;
  const level = isItem(node) ? node.attrs.level : 0;
  const current = node.type === nodes.numbered ? node.attrs.pattern : "";
  const patterns = { stop: "", bracket: `%${level + 1})`, brackets: `(%${level + 1})`, outline: outlinePattern(level), current };
  const shape = Object.keys(patterns).find((key) => patterns[key] === current);
  editor.dialog.querySelector("[value=current]").hidden = shape !== "current";
  showDialog(editor, "numbering", { number_format, shape, start, continues }, (entered) => setNumbering(editor.view, { ...entered, pattern: patterns[entered.shape] }));
}
