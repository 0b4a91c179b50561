// Renders the custom fields of the properties panel from plain descriptor objects (see `entry`).
import { jsx, jsxs } from "@bpmn-io/properties-panel/preact/jsx-runtime";
import { FeelTextAreaEntry, SelectEntry, TextAreaEntry, TextFieldEntry } from "@bpmn-io/properties-panel";
import { useService } from "bpmn-js-properties-panel";
import { useState } from "@bpmn-io/properties-panel/preact/hooks";
import { translationOf } from "../viewer/names.js";
import { Listed } from "./listed-field.js";
import { Figure, renderFieldError } from "./number-field.js";
import { plainDigits } from "./numbers.js";
import { OfficeSearch } from "./office-field.js";

const BUDDHIST_ERA = 543;
const COMPONENTS = { text: TextFieldEntry, long: TextAreaEntry, select: SelectEntry, number: Figure, feel: FeelTextAreaEntry, listed: Listed, date: DateParts, link: Link, notes: Notes, office: OfficeSearch, summary: Summary };

function Field({ id, element, field }) {
  const debounce = useService("debounceInput");
  const translate = useService("translate");
  const services = { modeling: useService("modeling"), bpmnFactory: useService("bpmnFactory"), replace: useService("bpmnReplace") };
  const { kind, label, said: translatedLabel, description, get, set, options, ...extraProps } = field;
  const english = ["name", "documentation"].includes(id) ? translationOf(get(element)) : undefined; // the input holds the saved text
  const props = {
    element,
    id,
    label: translatedLabel ?? translate(label),
    description: description ? translate(description) : english,
    getValue: () => get(element),
    setValue: (value) => {
      // An empty text field also reports when it loses the focus. That is no edit, and would bring back the previous step's panel.
      if (["text", "long"].includes(kind) && !value && !get(element)) return;
      set(services, element, value);
    },
    getOptions: options ? () => options(element).map(({ value, label: caption, children }) => ({ value, label: caption, children })) : undefined,
    debounce,
    translate,
    ...extraProps,
  };
  return jsx(COMPONENTS[kind], props, element); // the key resets the state for each shape
}

// A link to another page of the draft, such as the editor of a step's form.
function Link({ id, element, label, getValue }) {
  return jsx("div", { class: "bio-properties-panel-entry", "data-entry-id": id, children: jsx("a", { href: getValue(element), children: label }) });
}

// A setting in words, with the button that opens the step dialog to change it.
function Summary({ id, element, label, getValue, editable }) {
  const eventBus = useService("eventBus");
  const button = jsx("button", { type: "button", class: "btn btn-sm btn-quiet", onClick: () => eventBus.fire("step.edit", { element }), children: label });
  return jsxs("div", { class: "bio-properties-panel-entry", "data-entry-id": id, children: [jsx("p", { class: "mb-1", children: getValue(element) }), editable && button] });
}

// Sentences that cannot be edited, each a statement with its reason.
function Notes({ id, element, getValue }) {
  const items = getValue(element).map(({ what, why }) => jsxs("li", { children: [jsx("strong", { children: what }), ` ${why}`] }, what));
  return jsx("div", { class: "bio-properties-panel-entry", "data-entry-id": id, children: jsx("ul", { class: "fixed-notes", children: items }) });
}

// A date entered as day, month name and Buddhist or Common Era year. The diagram stores it in ISO format.
function DateParts({ id, element, label, getValue, setValue, translate }) {
  const [year, month, day] = (getValue(element) || "--").split("-").map(Number);
  const name = `bio-properties-panel-${id}`;
  const months = new Intl.DateTimeFormat(document.documentElement.lang, { month: "long", timeZone: "UTC" });
  const eraOffset = document.documentElement.lang === "th" ? BUDDHIST_ERA : 0;
  const [invalidParts, setInvalidParts] = useState(); // the input, while it is not a valid date
  const change = ({ target }) => {
    const texts = [...target.closest("fieldset").querySelectorAll("input, select")].map(({ value }) => value);
    const parts = texts.map((text) => Number(/^(?:พ\.? ?ศ\.? ?)?([0-9]{1,4})$/.exec(plainDigits(text))?.[1]));
    if (parts[2] > 0 && parts[2] < 100) parts[2] += parts[2] < 40 ? 2000 : 2500; // 26 is 2026, and 69 is 2569
    if (parts[2] < 2200) parts[2] += BUDDHIST_ERA;
    const moment = new Date(Date.UTC(parts[2] - BUDDHIST_ERA, parts[1] - 1, parts[0]));
    const isValidDate = parts[2] > 2400 && moment.getUTCDate() === parts[0];
    setInvalidParts(isValidDate ? undefined : texts);
    if (isValidDate) setValue(moment.toISOString().slice(0, 10));
  };
  const part = (key, caption, control) =>
    jsxs("div", { children: [jsx("label", { for: `${name}-${key}`, class: "bio-properties-panel-label", children: translate(caption) }), control] }, key);
  const input = (key, value, size) =>
    jsx("input", { id: `${name}-${key}`, class: "bio-properties-panel-input", inputmode: "numeric", size, autocomplete: "off", value, onChange: change });
  const monthOptions = Array.from({ length: 12 }, (_each, number) => jsx("option", { value: number + 1, children: months.format(Date.UTC(2026, number, 1)) }, number));
  return jsx("div", {
    class: "bio-properties-panel-entry",
    "data-entry-id": id,
    children: jsxs("fieldset", {
      class: "own-date",
      children: [
        jsx("legend", { class: "bio-properties-panel-label", children: label }),
        part("day", "day", input("day", invalidParts?.[0] ?? (day || ""), 2)),
        part("month", "month", jsx("select", { id: `${name}-month`, class: "bio-properties-panel-input", value: invalidParts?.[1] ?? (month || 1), onChange: change, children: monthOptions })),
        part("year", "year (B.E. or C.E.)", input("year", invalidParts?.[2] ?? (year ? year + eraOffset : ""), 4)),
        invalidParts && renderFieldError(name, translate("This date does not exist. The previous one is used until you fix it.")),
      ],
    }),
  });
}

/** Describe a field: `{ id, kind, label, get(element), set(services, element, value), options?(element) }`. */
export function entry(element, field) {
  return { id: field.id, element, field, component: Field, isEdited: (node) => Boolean(node && (node.dataset.value ?? node.value ?? node.textContent)) };
}
