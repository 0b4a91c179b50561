// Who does a task as people choose it, a role and its unit, and as diagrams write it; the server does the same (written.py).
const OWN = /^="([A-Za-z0-9_]+)@" \+ (?:unit|(starting_office))$/;
/** In the place of a unit: the office for which a matter is started. */
export const OFFICE = "starting_office";
const NAMED = /^(?:="([A-Za-z0-9_]+)@([A-Za-z0-9_-]+)"|([A-Za-z0-9_]+)@([A-Za-z0-9_-]+))$/;
const AT_LEVEL = /^=if level = "(?:province|cluster)" then "(\w+)@" \+ unit else secretariat$/;

/** Read `{ role, unit }`; the unit is empty for the plan's own one. Null where it says another thing. */
export function readWho(text) {
  const plain = (text ?? "").trim();
  const own = OWN.exec(plain) ?? AT_LEVEL.exec(plain);
  if (own) return { role: own[1], unit: own[2] ?? "" };
  const named = NAMED.exec(plain);
  return named ? { role: named[1] ?? named[3], unit: named[2] ?? named[4] } : null;
}

export function writeWho({ role, unit }) {
  if (!role) return "";
  return unit && unit !== OFFICE ? `="${role}@${unit}"` : `="${role}@" + ${unit || "unit"}`;
}

/** Rewrite a role of the case's own unit for a process that provinces and clusters share, as `for_both_levels` does. */
export function forBothLevels(text, levels) {
  const who = readWho(text);
  const level = who && !who.unit ? levels[who.role] : "";
  return ["province", "cluster"].includes(level) ? `=if level = "${level}" then "${who.role}@" + unit else secretariat` : text;
}

const WHO = String.raw`null|"\w+@" \+ (?:unit|starting_office)|"\w+@[\w-]+"`;
const CASE = new RegExp(String.raw`^if (\S+) = ("(?:[^"\\]|\\["\\])*"|true|false) then (${WHO}) else `);
const said = (who) => (who === "null" ? "" : `=${who}`);

/** Read `{ value, cases, otherwise }`: who does it by each answer to a value, as result_roles.py does. Null where it says another thing. */
export function readByResult(text) {
  let rest = (text ?? "").trim().replace(/^=/, "");
  const [values, cases] = [new Set(), new Map()];
  for (let found = CASE.exec(rest); found; found = CASE.exec(rest)) {
    values.add(found[1]);
    if (!cases.has(found[2])) cases.set(found[2], said(found[3]));
    rest = rest.slice(found[0].length);
  }
  return values.size === 1 && new RegExp(`^(?:${WHO})$`).test(rest) ? { value: [...values][0], cases, otherwise: said(rest) } : null;
}

export function writeByResult({ value, cases, otherwise }) {
  return `=${[...cases].map(([answer, who]) => `if ${value} = ${answer} then ${who.slice(1) || "null"} else `).join("")}${otherwise.slice(1) || "null"}`;
}
