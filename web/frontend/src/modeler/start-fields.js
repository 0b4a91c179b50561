// The fields of a process that starts by itself: nothing has happened from which days could count, so it has a day or a rhythm.
import { NOTHING, inWords, withPresent } from "./pickers.js";
import { readStart, writeStart } from "./start-times.js";

const KINDS = { once: "Once, on a day", daily: "Every day", weekly: "Every week", monthly: "Every month", yearly: "Every year", other: "By an expression" };
const DAY = 86_400_000;
const THAILAND = 7 * 3_600_000;
const numbers = (count, from = 0) => Array.from({ length: count }, (_each, place) => from + place);
const TIMES = numbers(48).map((half) => `${String(half >> 1).padStart(2, "0")}:${half % 2 ? "30" : "00"}`).map((value) => ({ value, label: value }));
const named = (part, moment) => new Intl.DateTimeFormat(document.documentElement.lang, { [part]: "long", timeZone: "UTC" }).format(moment);
const daysOf = (month) => (month ? new Date(Date.UTC(2026, Number(month), 0)).getUTCDate() : 28); // those that always come

export const startOf = (timer) => readStart({ timeDate: timer.get("timeDate")?.get("body"), timeCycle: timer.get("timeCycle")?.get("body") });

/** Describe the fields; `write(services, element, property, text)` gives the timer its time. */
export function startFields(timer, kind, write, translate) {
  const tomorrow = new Date(Date.now() + THAILAND + DAY).toISOString().slice(0, 10);
  const now = () => ({ time: "08:30", date: tomorrow, weekday: "1", day: "1", month: "10", ...startOf(timer) });
  const change = (services, target, changed) => {
    const start = { ...now(), ...changed };
    if (!("day" in changed) && Number(start.day) > daysOf(start.kind === "yearly" && start.month)) start.day = "L";
    write(services, target, ...(start.kind === "other" ? ["timeCycle", "R/P7D"] : writeStart(start)));
  };
  const field = (part, label, options) => ({
    id: `start-${part}`,
    label,
    kind: options ? "select" : "date",
    get: () => now()[part],
    set: (services, target, value) => value && change(services, target, { [part]: value }),
    options: options && (() => withPresent(options, now()[part])),
  });
  const days = numbers(daysOf(kind === "yearly" && now().month), 1).map((day) => ({ value: String(day), label: String(day) }));
  const day = field("day", "Day", [...days, { value: "L", label: translate("The last day of the month") }]);
  const parts = {
    once: [field("date", "Day")],
    daily: [],
    weekly: [field("weekday", "Day of the week", numbers(7, 1).map((one) => ({ value: String(one % 7), label: named("weekday", Date.UTC(2026, 5, one)) })))],
    monthly: [day],
    yearly: [field("month", "month", numbers(12, 1).map((one) => ({ value: String(one), label: named("month", Date.UTC(2026, one - 1, 1)) }))), day],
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
