// Helpers that build field descriptors for attributes, extension elements and lists of choices.
import { getBusinessObject } from "bpmn-js/lib/util/ModelUtil";
import { extensionOf, writeExtension } from "./extensions.js";

export const NOTHING = { value: "", label: "–" };

/** Return the choices, with the diagram's current value appended if it is missing. */
export const withCurrentValue = (choices, currentValue) =>
  !currentValue || choices.some(({ value, children }) => value === currentValue || children?.some((child) => child.value === currentValue))
    ? choices
    : [...choices, { value: currentValue, label: currentValue }];

/** Convert a map of values to labels into translated choices. */
export const inWords = (labels, translate) => Object.entries(labels).map(([value, label]) => ({ value, label: translate(label) }));

export const attribute = (id, name, label, overrides = {}) => ({
  id,
  label,
  kind: "text",
  get: (element) => getBusinessObject(element).get(name) ?? "",
  set: ({ modeling }, element, value) => modeling.updateProperties(element, { [name]: value || undefined }),
  ...overrides,
});

export const setting = (id, type, name, label, overrides = {}) => ({
  id,
  label,
  kind: "text",
  get: (element) => extensionOf(element, type)?.get(name) ?? "",
  set: (services, element, value) => writeExtension(services, element, type, { [name]: value || undefined }),
  ...overrides,
});

/** Turn a field into a select with an empty option. */
export const pick = (field, choices) => ({
  ...field,
  kind: "select",
  options: (element) => [NOTHING, ...withCurrentValue(choices, field.get(element))],
});
