// The field of a number: what is none stays as it was typed, is told there, and changes nothing in the diagram.
import { useEffect, useState } from "@bpmn-io/properties-panel/preact/hooks";
import { jsx, jsxs } from "@bpmn-io/properties-panel/preact/jsx-runtime";
import { useService } from "bpmn-js-properties-panel";
import { readDuration } from "./durations.js";
import { readNumber } from "./numbers.js";

const MOST_DAYS = 3650;

const COUNTED = { "working-days": "working days", "calendar-days": "calendar days" };

/** Describe a number of days. The field takes a duration in either language, and refuses the other kind of days. */
export const daysField = (areWorking) => ({ label: "Number of days", kind: "number", whole: true, min: 0, max: MOST_DAYS, units: [areWorking ? "working days" : "calendar days"] });

const inSight = (node) => node?.scrollIntoView({ block: "nearest" });
export const wrongAt = (name, words) => jsx("div", { id: `${name}-wrong`, class: "bio-properties-panel-error", role: "alert", ref: inSight, children: words }, "wrong");

/** `isOpen` lets it be left empty, or be an expression. */
export function Figure({ id, element, label, getValue, setValue, translate, units = [], whole, min, max, isOpen }) {
  const name = `bio-properties-panel-${id}`;
  const kept = String(getValue(element) ?? "");
  const limits = { units: units.flatMap((unit) => [unit, translate(unit)]).map((unit) => unit.toLowerCase()), whole, min, max };
  const durations = useService("config.durations");
  const one = units.length ? readDuration(`1 ${units[0]}`, durations) : null;
  const counted = one?.days === 1 && (one.kind || "calendar-days");
  const inDays = (text) => {
    const duration = counted && readDuration(text, durations);
    return duration && ["", counted].includes(duration.kind) ? String(duration.days) : text;
  };
  const read = (text) => (isOpen && /^\s*(=|$)/.test(text) ? text.trim() : readNumber(inDays(text), limits));
  const [typed, setTyped] = useState();
  useEffect(() => setTyped(undefined), [kept]); // undone, or changed elsewhere
  const keep = ({ target: { value } }) => {
    const number = read(value);
    setTyped(number === null ? value : undefined);
    if (number !== null && number !== kept) setValue(number);
  };
  const isWrong = typed !== undefined && read(typed) === null;
  const typedKind = isWrong && counted && readDuration(typed, durations)?.kind;
  const isOther = typedKind && typedKind !== counted;
  const words = isOther ? "Enter {unit}, not {other}. Until then, {value} is used." : whole ? "Write a whole number from {min} to {max}. Until then, {value} is used." : "Write a number, for example 7. Until then, {value} is used.";
  const input = { id: name, name: id, type: "text", class: "bio-properties-panel-input", autocomplete: "off", value: typed ?? kept, onInput: ({ target }) => setTyped(target.value), onChange: keep };
  return jsxs("div", {
    class: `bio-properties-panel-entry${isWrong ? " has-error" : ""}`,
    "data-entry-id": id,
    children: [
      jsx("label", { for: name, class: "bio-properties-panel-label", children: label }, "label"),
      jsx("input", { ...input, "aria-invalid": isWrong, "aria-describedby": isWrong ? `${name}-wrong` : undefined }, "input"),
      isWrong && wrongAt(name, translate(words, { ...(isOther && { unit: translate(COUNTED[counted]), other: translate(COUNTED[typedKind]) }), min: String(min), max: String(max), value: kept || "–" })),
    ],
  });
}
