// A choice of long texts: each is read in full, what the diagram says is always among them, and another can be written.
import { useState } from "@bpmn-io/properties-panel/preact/hooks";
import { jsx, jsxs } from "@bpmn-io/properties-panel/preact/jsx-runtime";

export function Listed({ id, element, label, getValue, setValue, getOptions, translate }) {
  const [writes, setWrites] = useState(false);
  const name = `bio-properties-panel-${id}`;
  const present = getValue(element);
  const choose = (value) => {
    setWrites(false);
    if (value !== present) setValue(value);
  };
  const radio = (key, words, checked, onChange) =>
    jsxs("label", { class: "own-listed-choice", children: [jsx("input", { type: "radio", name, checked, onChange }), jsx("span", { children: words })] }, key);
  const own = jsx("textarea", {
    class: "bio-properties-panel-input",
    "aria-label": translate("Write it here"),
    rows: 4,
    maxlength: 1000,
    onChange: ({ target }) => target.value.trim() && choose(target.value.trim()),
  });
  return jsx("div", {
    class: "bio-properties-panel-entry",
    "data-entry-id": id,
    children: jsxs("fieldset", {
      class: "own-listed",
      children: [
        jsx("legend", { id: `${name}-label`, class: "bio-properties-panel-label", children: label }),
        jsxs("details", {
          children: [
            jsx("summary", { id: name, class: "bio-properties-panel-input", "aria-labelledby": `${name}-label ${name}`, "data-value": present, children: getOptions(element).find(({ value }) => value === present)?.label || translate("Not given") }),
            radio("", translate("Not given"), !writes && !present, () => choose("")),
            ...getOptions(element).map(({ value, label: words }) => radio(value, words, !writes && value === present, () => choose(value))),
            radio("another", translate("Other (enter your own)"), writes, () => setWrites(true)),
            writes && own,
          ],
        }),
      ],
    }),
  });
}
