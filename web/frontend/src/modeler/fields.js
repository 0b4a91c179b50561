// The components behind the fields of ours: what each shows and writes is told by a plain description.
import { jsx, jsxs } from "@bpmn-io/properties-panel/preact/jsx-runtime";
import { FeelTextAreaEntry, NumberFieldEntry, SelectEntry, TextAreaEntry, TextFieldEntry } from "@bpmn-io/properties-panel";
import { useService } from "bpmn-js-properties-panel";
import { Listed } from "./listed-field.js";

const BUDDHIST_ERA = 543;
const KINDS = { text: TextFieldEntry, long: TextAreaEntry, select: SelectEntry, number: NumberFieldEntry, feel: FeelTextAreaEntry, listed: Listed, date: DateParts, link: Link };

function Field({ id, element, field }) {
  const debounce = useService("debounceInput");
  const translate = useService("translate");
  const services = { modeling: useService("modeling"), bpmnFactory: useService("bpmnFactory"), replace: useService("bpmnReplace") };
  const { kind, label, said, description, get, set, options, ...more } = field;
  const shown = {
    element,
    id,
    label: said ?? translate(label),
    description: description ? translate(description) : undefined,
    getValue: () => get(element),
    setValue: (value) => set(services, element, value),
    getOptions: options ? () => options(element).map(({ value, label: words, children }) => ({ value, label: words, children })) : undefined,
    debounce,
    translate,
    ...more,
  };
  return jsx(KINDS[kind], shown, element); // begins anew with each shape
}

// The way to another page of this draft, where more is said about what the fields name.
function Link({ id, element, label, getValue }) {
  return jsx("div", { class: "bio-properties-panel-entry", "data-entry-id": id, children: jsx("a", { href: getValue(element), children: label }) });
}

// A day as people write it here: day, month by its name, year of the Buddhist era; ISO in the diagram.
function DateParts({ id, element, label, getValue, setValue, translate }) {
  const [year, month, day] = (getValue(element) || "--").split("-").map(Number);
  const name = `bio-properties-panel-${id}`;
  const months = new Intl.DateTimeFormat(document.documentElement.lang, { month: "long", timeZone: "UTC" });
  const change = ({ target }) => {
    const parts = [...target.closest("fieldset").querySelectorAll("input, select")].map(({ value }) => Number(plainDigits(value)));
    if (parts[2] > 0 && parts[2] < 100) parts[2] += 2500; // 69 is 2569
    const moment = new Date(Date.UTC(parts[2] - BUDDHIST_ERA, parts[1] - 1, parts[0]));
    if (parts[2] > 2400 && moment.getUTCDate() === parts[0]) setValue(moment.toISOString().slice(0, 10));
  };
  const part = (key, words, control) =>
    jsxs("div", { children: [jsx("label", { for: `${name}-${key}`, class: "bio-properties-panel-label", children: translate(words) }), control] }, key);
  const input = (key, value, size) =>
    jsx("input", { id: `${name}-${key}`, class: "bio-properties-panel-input", inputmode: "numeric", size, autocomplete: "off", value, onChange: change });
  const names = Array.from({ length: 12 }, (_each, number) => jsx("option", { value: number + 1, children: months.format(Date.UTC(2026, number, 1)) }, number));
  return jsx("div", {
    class: "bio-properties-panel-entry",
    "data-entry-id": id,
    children: jsxs("fieldset", {
      class: "own-date",
      children: [
        jsx("legend", { class: "bio-properties-panel-label", children: label }),
        part("day", "day", input("day", day || "", 2)),
        part("month", "month", jsx("select", { id: `${name}-month`, class: "bio-properties-panel-input", value: month || 1, onChange: change, children: names })),
        part("year", "year (B.E.)", input("year", year ? year + BUDDHIST_ERA : "", 4)),
      ],
    }),
  });
}

const plainDigits = (text) => text.trim().replace(/[๐-๙]/g, (digit) => digit.charCodeAt(0) - 0x0e50);

/** Describe a field: `{ id, kind, label, get(element), set(services, element, value), options?(element) }`. */
export function entry(element, field) {
  return { id: field.id, element, field, component: Field, isEdited: (node) => Boolean(node && (node.dataset.value ?? node.value ?? node.textContent)) };
}
