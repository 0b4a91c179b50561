// Converts between due-date expressions and the values edited in the panel. Mirrors written.py.
const PERIOD = /^="(working-days|calendar-days):([0-9]+)(?:@([A-Za-z0-9_-]+))?"$/;
const OF_CYCLE = /^="cycle:([A-Za-z0-9_]+)(?::((?:working|calendar)-days:-?[0-9]+))?"$/;

/**
 * Parse a due date. `value` is a day count or a cycle step, `whose` is the area whose holidays apply, and
 * `distance` is the offset from the step.
 */
export function readDue(text) {
  const trimmed = (text ?? "").trim();
  const expression = trimmed.startsWith("=") ? trimmed : `="${trimmed}"`; // a file may say it without an expression
  const [, kind, days, holidayArea] = PERIOD.exec(expression) ?? [];
  if (kind) return { kind, value: days, whose: holidayArea ?? "", distance: "" };
  const [, step, distance] = OF_CYCLE.exec(expression) ?? [];
  if (step) return { kind: "cycle", value: step, whose: "", distance: distance ?? "" };
  return { kind: trimmed ? "other" : "", value: trimmed, whose: "", distance: "" };
}

export function writeDue({ kind, value, whose: holidayArea, distance }) {
  if (!kind) return "";
  if (kind === "other") return `=${value.trim().replace(/^=/, "")}`;
  return `="${kind}:${value}${holidayArea ? `@${holidayArea}` : ""}${distance ? `:${distance}` : ""}"`;
}
