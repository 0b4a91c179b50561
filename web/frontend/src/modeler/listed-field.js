// A radio list of long texts, shown in full. It includes the current value and lets the user enter another.
import { useState } from "@bpmn-io/properties-panel/preact/hooks";
import { jsx, jsxs } from "@bpmn-io/properties-panel/preact/jsx-runtime";

export function Listed({ id, element, label, getValue, setValue, getOptions, translate }) {
  const [isCustom, setIsCustom] = useState(false);
  const name = `bio-properties-panel-${id}`;
  const currentValue = getValue(element);
  const choose = (value) => {
    setIsCustom(false);
    if (value !== currentValue) setValue(value);
  };
  const radio = (key, caption, checked, onChange) =>
    jsxs("label", { class: "own-listed-choice", children: [jsx("input", { type: "radio", name, checked, onChange }), jsx("span", { children: caption })] }, key);
  const customInput = jsx("textarea", {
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
            jsx("summary", { id: name, class: "bio-properties-panel-input", "aria-labelledby": `${name}-label ${name}`, "data-value": currentValue, children: getOptions(element).find(({ value }) => value === currentValue)?.label || translate("Not given") }),
            radio("", translate("Not given"), !isCustom && !currentValue, () => choose("")),
            ...getOptions(element).map(({ value, label: caption }) => radio(value, caption, !isCustom && value === currentValue, () => choose(value))),
            radio("another", translate("Other (enter your own)"), isCustom, () => setIsCustom(true)),
            isCustom && customInput,
          ],
        }),
      ],
    }),
  });
}
