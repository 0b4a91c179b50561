// The panel fields of a timer start event: a single date or a recurring schedule.
import { NOTHING, inWords, withCurrentValue } from "./pickers.js";
import { readStart, writeStart } from "./start-times.js";

const KINDS = { once: "Once, on a day", daily: "Every day", weekly: "Every week", monthly: "Every month", yearly: "Every year", other: "By an expression" };
const DAY = 86_400_000;
const THAI_UTC_OFFSET_MS = 7 * 3_600_000;
const range = (count, from = 0) => Array.from({ length: count }, (_each, index) => from + index);
const TIMES = range(48).map((halfHour) => `${String(halfHour >> 1).padStart(2, "0")}:${halfHour % 2 ? "30" : "00"}`).map((value) => ({ value, label: value }));
const datePartName = (part, moment) => new Intl.DateTimeFormat(document.documentElement.lang, { [part]: "long", timeZone: "UTC" }).format(moment);
const daysOf = (month) => (month ? new Date(Date.UTC(2026, Number(month), 0)).getUTCDate() : 28); // days that exist in every year or month

export const startOf = (timer) => readStart({ timeDate: timer.get("timeDate")?.get("body"), timeCycle: timer.get("timeCycle")?.get("body") });

/** Describe the schedule fields. `write(services, element, property, text)` stores the timer's expression. */
export function startFields(timer, kind, write, translate) {
  const tomorrow = new Date(Date.now() + THAI_UTC_OFFSET_MS + DAY).toISOString().slice(0, 10);
  const currentSchedule = () => ({ time: "08:30", date: tomorrow, weekday: "1", day: "1", month: "10", ...startOf(timer) });
  const change = (services, target, changed) => {
    const start = { ...currentSchedule(), ...changed };
    if (!("day" in changed) && Number(start.day) > daysOf(start.kind === "yearly" && start.month)) start.day = "L";
    write(services, target, ...(start.kind === "other" ? ["timeCycle", "R/P7D"] : writeStart(start)));
  };
  const field = (part, label, options) => ({
    id: `start-${part}`,
    label,
    kind: options ? "select" : "date",
    get: () => currentSchedule()[part],
    set: (services, target, value) => value && change(services, target, { [part]: value }),
    options: options && (() => withCurrentValue(options, currentSchedule()[part])),
  });
  const days = range(daysOf(kind === "yearly" && currentSchedule().month), 1).map((day) => ({ value: String(day), label: String(day) }));
  const day = field("day", "Day", [...days, { value: "L", label: translate("The last day of the month") }]);
  const parts = {
    once: [field("date", "Day")],
    daily: [],
    weekly: [field("weekday", "Day of the week", range(7, 1).map((number) => ({ value: String(number % 7), label: datePartName("weekday", Date.UTC(2026, 5, number)) })))],
    monthly: [day],
    yearly: [field("month", "month", range(12, 1).map((number) => ({ value: String(number), label: datePartName("month", Date.UTC(2026, number - 1, 1)) }))), day],
  };
  const choice = {
    ...field("kind", "When", []),
    id: "wait-kind",
    get: () => kind,
    options: () => [...(kind ? [] : [NOTHING]), ...inWords(KINDS, translate)],
  };
  const time = { ...field("time", "At what time", TIMES), description: "A process that starts automatically has no unit. Choose the unit for each task." };
  return parts[kind] ? [choice, ...parts[kind], time] : [choice];
}
