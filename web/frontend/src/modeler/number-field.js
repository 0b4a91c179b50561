// A number field. Invalid input stays in the field with an error message and does not change the diagram.
import { useEffect, useState } from "@bpmn-io/properties-panel/preact/hooks";
import { jsx, jsxs } from "@bpmn-io/properties-panel/preact/jsx-runtime";
import { useService } from "bpmn-js-properties-panel";
import { readDuration } from "./durations.js";
import { readNumber } from "./numbers.js";

const MAX_DAYS = 3650;

const DAY_KIND_LABELS = { "working-days": "working days", "calendar-days": "calendar days" };

/** Describe a number of days. The field takes a duration in either language, and refuses the other kind of days. */
export const daysField = (areWorking) => ({ label: "Number of days", kind: "number", whole: true, min: 0, max: MAX_DAYS, units: [areWorking ? "working days" : "calendar days"] });

const scrollIntoView = (node) => node?.scrollIntoView({ block: "nearest" });
export const renderFieldError = (name, message) => jsx("div", { id: `${name}-wrong`, class: "bio-properties-panel-error", role: "alert", ref: scrollIntoView, children: message }, "wrong");

/** Render a number field. `isOpen` also allows an empty value or an expression. */
export function Figure({ id, element, label, getValue, setValue, translate, units = [], whole, min, max, isOpen }) {
  const name = `bio-properties-panel-${id}`;
  const savedValue = String(getValue(element) ?? "");
  const limits = { units: units.flatMap((unit) => [unit, translate(unit)]).map((unit) => unit.toLowerCase()), whole, min, max };
  const durations = useService("config.durations");
  const unitDuration = units.length ? readDuration(`1 ${units[0]}`, durations) : null;
  const dayKind = unitDuration?.days === 1 && (unitDuration.kind || "calendar-days");
  const inDays = (text) => {
    const duration = dayKind && readDuration(text, durations, true);
    return duration && ["", dayKind].includes(duration.kind) ? String(duration.days) : text;
  };
  const read = (text) => (isOpen && /^\s*(=|$)/.test(text) ? text.trim() : readNumber(inDays(text), limits));
  const [typed, setTyped] = useState();
  useEffect(() => setTyped(undefined), [savedValue]); // undone, or changed elsewhere
  const commit = ({ target: { value } }) => {
    const number = read(value);
    setTyped(number === null ? value : undefined);
    if (number !== null && number !== savedValue) setValue(number);
  };
  const isInvalid = typed !== undefined && read(typed) === null;
  const eventBus = useService("eventBus");
  // Invalid input is not on the command stack, so Undo discards it instead of the edit before it.
  useEffect(() => {
    if (!isInvalid) return undefined;
    const discard = () => {
      setTyped(undefined);
      return true;
    };
    eventBus.on("invalidInput.discard", discard);
    return () => eventBus.off("invalidInput.discard", discard);
  }, [eventBus, isInvalid]);
  const typedKind = isInvalid && dayKind && readDuration(typed, durations)?.kind;
  const isWrongDayKind = typedKind && typedKind !== dayKind;
  const message = isWrongDayKind ? "Enter {unit}, not {other}. Until then, {value} is used." : whole ? "Write a whole number from {min} to {max}. Until then, {value} is used." : "Write a number, for example 7. Until then, {value} is used.";
  const input = { id: name, name: id, type: "text", class: "bio-properties-panel-input", autocomplete: "off", value: typed ?? savedValue, onInput: ({ target }) => setTyped(target.value), onChange: commit };
  return jsxs("div", {
    class: `bio-properties-panel-entry${isInvalid ? " has-error" : ""}`,
    "data-entry-id": id,
    children: [
      jsx("label", { for: name, class: "bio-properties-panel-label", children: label }, "label"),
      jsx("input", { ...input, "aria-invalid": isInvalid, "aria-describedby": isInvalid ? `${name}-wrong` : undefined }, "input"),
      isInvalid && renderFieldError(name, translate(message, { ...(isWrongDayKind && { unit: translate(DAY_KIND_LABELS[dayKind]), other: translate(DAY_KIND_LABELS[typedKind]) }), min: String(min), max: String(max), value: savedValue || "–" })),
    ],
  });
}
