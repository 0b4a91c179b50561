// Starts a list when a paragraph begins with a typed label and a space, such as "1. ", "(๑) " or "- ".
import { closeHistory } from "prosemirror-history";
import { ListCounter, THAI_DIGITS } from "./numbering.js";
import { nodes } from "./schema.js";

const LABEL = /^(?:[-*•]|[1-9๑-๙][\d๐-๙]?[.)]|\([1-9๑-๙][\d๐-๙]?\))\s$/;

function numberingOf(label, digits, $at) {
  const counter = new ListCounter();
  for (const { type, attrs } of $at.node(-1).children.slice(0, $at.index(-1))) counter.count(type.name, attrs);
  const arabic = digits.replace(/\D/g, (digit) => THAI_DIGITS.indexOf(digit));
  return {
    number_format: arabic === digits ? "decimal" : "thai_digits",
    pattern: label.endsWith(".") ? "" : label.replace(digits, "%1"),
    start: Number(arabic) === counter.nextNumber(0, false) ? null : Number(arabic),
  };
}

export function startTypedList(view, from, to, text) {
  const $at = view.state.doc.resolve(from);
  const { type, attrs: { id, align } } = $at.parent;
  // A dash or number that is centred or aligned right is a value, not a label.
  if (view.composing || type !== nodes.paragraph || to > $at.end() || ["center", "right"].includes(align)) return false;
  const typed = $at.parent.textBetween(0, $at.parentOffset, "", "\ufffc") + text;
  if (!LABEL.test(typed)) return false;
  const digits = typed.match(/[\d๐-๙]+/)?.[0];
  view.dispatch(view.state.tr.insertText(text, from, to)); // a step of its own, so that undo restores the typed label
  const tr = closeHistory(view.state.tr).delete($at.start(), from + text.length);
  view.dispatch(tr.setNodeMarkup($at.before(), digits ? nodes.numbered : nodes.bullet, { id, align, ...(digits && numberingOf(typed.trim(), digits, $at)) }));
  return true;
}
