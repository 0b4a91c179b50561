// Reads a typed duration like workflows/core/calendar/durations.py, which supplies the units.
import { plainDigits } from "./numbers.js";

const ISO = /^p(?:(\d+)y)?(?:(\d+)m)?(?:(\d+)w)?(?:(\d+)d)?$/;
const ISO_UNITS = ["year", "month", "week", "calendarday"];
const TERM = /(\d{1,3}(?:[, ]\d{3})+|\d+)(?:\.0+)?(\D*)/g;
const MAX_LENGTH = 80;

/** Return `{ days, kind }`, or null if the text is unreadable. `kind` is "working-days", "calendar-days" or "" (not stated). With `exact`, months and years are unreadable. */
export function readDuration(typed, units, exact = false) {
  const text = plainDigits(typed).replaceAll("−", "-").replaceAll("\u0e4d\u0e32", "\u0e33").toLowerCase();
  const sign = text.startsWith("-") ? -1 : 1;
  const terms = text.length <= MAX_LENGTH ? termsOf(text.replace(/^[-+] ?/, "")) : [];
  if (terms.length === 1 && !terms[0].unit) return { days: sign * terms[0].count, kind: "" };
  if (!terms.length || terms.some(({ unit }) => !Object.hasOwn(units, unit))) return null;
  const [lengths, kinds] = [0, 1].map((part) => terms.map(({ unit }) => units[unit][part]));
  if (new Set(lengths).size < terms.length || (kinds.includes("working-days") && terms.length > 1)) return null;
  if (exact && Math.max(...lengths) > units.week[0]) return null;
  return { days: sign * terms.reduce((sum, { count }, index) => sum + count * lengths[index], 0), kind: kinds.find(Boolean) ?? "" };
}

function termsOf(text) {
  const iso = ISO.exec(text);
  if (iso) return ISO_UNITS.flatMap((unit, index) => (iso[index + 1] ? [{ count: Number(iso[index + 1]), unit }] : []));
  const matches = /^\d/.test(text) ? [...text.matchAll(TERM)] : [];
  return matches.map(([, count, unit]) => ({ count: Number(count.replace(/[, ]/g, "")), unit: unit.replace(/([a-z])s ?$/, "$1").replace(/ |-(?=[a-z])/g, "") }));
}
