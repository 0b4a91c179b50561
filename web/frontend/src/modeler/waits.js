// Converts between timer expressions and the waiting time edited in the panel. Mirrors written.py.
const DAYS = /^P([0-9]+)D$/;
const period = (days) => `=add working days(today() + duration("P${days}D"), 1, unit) + duration("P1D")`;
const [PREFIX, SUFFIX] = period("|").split("|");

/**
 * Parse a timer into `{ days, whole }`, or null if it is too complex. `whole` marks a statutory period,
 * which does not end on a holiday.
 */
export function readWait(text) {
  const expression = (text ?? "").trim();
  const dayCount = expression.startsWith(PREFIX) && expression.endsWith(SUFFIX) ? expression.slice(PREFIX.length, expression.length - SUFFIX.length) : "";
  if (/^[0-9]+$/.test(dayCount)) return { days: Number(dayCount) + 1, whole: true };
  const [, days] = DAYS.exec(expression) ?? [];
  return days ? { days: Number(days), whole: false } : null;
}

export function writeWait({ days, whole }) {
  return whole && days > 0 ? period(days - 1) : `P${days}D`;
}
