// Converts between the panel's start schedule and a timer expression: a timestamp in Thai time, or cron.
const MOMENT = /^(\d{4}-\d\d-\d\d)T(\d\d:\d\d):00\+07:00$/;
const CRON = /^0 ([1-5]?\d) (1?\d|2[0-3]) (\*|L|[1-9]|[12]\d|3[01]) (\*|[1-9]|1[0-2]) (\*|[0-6])$/;
const BY_PARTS = { "": "daily", weekday: "weekly", day: "monthly", "day month": "yearly" };

/**
 * Parse a timer into `{ kind, time }` plus `date`, `weekday`, `day` or `month`. Return null for any other
 * expression.
 */
export function readStart({ timeDate, timeCycle }) {
  const [, date, startTime] = MOMENT.exec(timeDate?.trim() ?? "") ?? [];
  if (date) return { kind: "once", date, time: startTime };
  const [, minute, hour, day, month, weekday] = CRON.exec(timeCycle?.trim() ?? "") ?? [];
  if (!minute) return null;
  const parts = Object.fromEntries(Object.entries({ day, month, weekday }).filter(([, value]) => value !== "*"));
  const kind = BY_PARTS[Object.keys(parts).join(" ")];
  return kind ? { kind, time: `${hour.padStart(2, "0")}:${minute.padStart(2, "0")}`, ...parts } : null;
}

/** Return the timer's property name and expression for a schedule. */
export function writeStart({ kind, time, date, weekday, day, month }) {
  if (kind === "once") return ["timeDate", `${date}T${time}:00+07:00`];
  const [hour, minute] = time.split(":").map(Number);
  const days = { daily: "* * *", weekly: `* * ${weekday}`, monthly: `${day} * *`, yearly: `${day} ${month} *` };
  return ["timeCycle", `0 ${minute} ${hour} ${days[kind]}`];
}
