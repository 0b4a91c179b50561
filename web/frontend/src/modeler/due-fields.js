// The panel fields of a due date, counted from the task's creation or from a date in the cycle's calendar.
import { readDue, writeDue } from "./due.js";
import { extensionOf, writeExtension } from "./extensions.js";
import { daysField } from "./number-field.js";
import { inWords, withCurrentValue } from "./pickers.js";

const KINDS = { "": "No due date", "working-days": "Working days after the task opens", "calendar-days": "Calendar days after the task opens", cycle: "A step of the cycle's calendar", other: "By an expression" };
const SIDES = { "": "on the day itself", "before:working-days": "working days before it", "after:working-days": "working days after it", "before:calendar-days": "calendar days before it", "after:calendar-days": "calendar days after it" };

export function dueFields(element, translate, choices) {
  const read = (target) => readDue(extensionOf(target, "zeebe:TaskSchedule")?.get("dueDate"));
  const change = (toChanges) => (services, target, value) =>
    writeExtension(services, target, "zeebe:TaskSchedule", { dueDate: writeDue({ ...read(target), ...toChanges(value, read(target)) }) || undefined });
  const defaults = { "working-days": "5", "calendar-days": "30", cycle: choices.steps[0]?.value ?? "", other: "" };
  const fields = [
    {
      id: "due-kind",
      label: "Due",
      kind: "select",
      get: (target) => read(target).kind,
      set: change((kind) => ({ kind, value: defaults[kind], whose: "", distance: "" })),
      options: () => inWords(KINDS, translate).filter((option) => option.value !== "cycle" || choices.steps.length || read(element).kind === "cycle"),
    },
  ];
  const { kind, value, whose: holidayArea, distance } = read(element);
  const days = daysField(`${kind}${distance}`.includes("working"));
  if (kind === "working-days" || kind === "calendar-days") {
    const areas = ["nation", "region", "province"].flatMap((unit) => choices[`unit-${unit}`]);
    fields.push(
      { id: "due-days", ...days, get: (target) => read(target).value, set: change((number) => ({ value: number })) },
      {
        id: "due-whose",
        label: "Use the holidays of",
        kind: "select",
        get: (target) => read(target).whose,
        set: change((area) => ({ whose: area })),
        options: () => [{ value: "", label: translate("The unit whose plan it is") }, ...withCurrentValue(areas, holidayArea)],
      },
    );
  } else if (kind === "cycle" && choices.steps.length) {
    const [unit, number] = distance.split(":");
    const side = distance ? `${number.startsWith("-") ? "before" : "after"}:${unit}` : "";
    const toDistance = (direction, dayCount) => ({ distance: direction ? `${direction.split(":")[1]}:${direction.startsWith("before") ? "-" : ""}${dayCount}` : "" });
    const dayCount = (number ?? "5").replace("-", "");
    fields.push(
      { id: "due-step", label: "Step of the calendar", kind: "select", get: (target) => read(target).value, set: change((step) => ({ value: step })), options: () => withCurrentValue(choices.steps, value) },
      { id: "due-side", label: "Before or after that step", kind: "select", get: () => side, set: change((direction) => toDistance(direction, dayCount)), options: () => inWords(SIDES, translate) },
    );
    if (side) fields.push({ id: "due-far", ...days, get: () => dayCount, set: change((typed) => toDistance(side, typed)) });
  } else if (kind === "other") {
    fields.push({ id: "due-expression", label: "Expression", kind: "feel", feel: "required", get: (target) => read(target).value, set: change((text) => ({ value: text ?? "" })) });
  }
  return fields;
}
