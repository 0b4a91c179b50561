// When a process starts by itself as people choose it, and as diagrams write it: a moment of Thailand, or cron.
const MOMENT = /^(\d{4}-\d\d-\d\d)T(\d\d:\d\d):00\+07:00$/;
const CRON = /^0 ([1-5]?\d) (1?\d|2[0-3]) (\*|L|[1-9]|[12]\d|3[01]) (\*|[1-9]|1[0-2]) (\*|[0-6])$/;
const BY_PARTS = { "": "daily", weekday: "weekly", day: "monthly", "day month": "yearly" };

/** Read `{ kind, time }` with `date`, `weekday`, `day` or `month` as the kind has them. Null where it says more. */
export function readStart({ timeDate, timeCycle }) {
  const [, date, at] = MOMENT.exec(timeDate?.trim() ?? "") ?? [];
  if (date) return { kind: "once", date, time: at };
  const [, minute, hour, day, month, weekday] = CRON.exec(timeCycle?.trim() ?? "") ?? [];
  if (!minute) return null;
  const parts = Object.fromEntries(Object.entries({ day, month, weekday }).filter(([, value]) => value !== "*"));
  const kind = BY_PARTS[Object.keys(parts).join(" ")];
  return kind ? { kind, time: `${hour.padStart(2, "0")}:${minute.padStart(2, "0")}`, ...parts } : null;
}

/** Return the property of the timer that says it, and its text. */
export function writeStart({ kind, time, date, weekday, day, month }) {
  if (kind === "once") return ["timeDate", `${date}T${time}:00+07:00`];
  const [hour, minute] = time.split(":").map(Number);
  const days = { daily: "* * *", weekly: `* * ${weekday}`, monthly: `${day} * *`, yearly: `${day} ${month} *` };
  return ["timeCycle", `0 ${minute} ${hour} ${days[kind]}`];
}
