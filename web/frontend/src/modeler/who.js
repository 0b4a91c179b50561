// Converts between assignee expressions and the role and unit edited in the panel. Mirrors written.py.
const OWN_UNIT = /^="([A-Za-z0-9_]+)@" \+ (?:unit|(starting_office))$/;
/** A placeholder unit that means the office for which the case was started. */
export const OFFICE = "starting_office";
const NAMED_UNIT = /^(?:="([A-Za-z0-9_]+)@([A-Za-z0-9_-]+)"|([A-Za-z0-9_]+)@([A-Za-z0-9_-]+))$/;
const AT_LEVEL = /^=if level = "(?:province|cluster)" then "(\w+)@" \+ unit else secretariat$/;

/**
 * Parse an assignee into `{ role, unit }`, or null for any other expression. An empty unit means the
 * plan's own.
 */
export function readWho(text) {
  const expression = (text ?? "").trim();
  const ownUnitMatch = OWN_UNIT.exec(expression) ?? AT_LEVEL.exec(expression);
  if (ownUnitMatch) return { role: ownUnitMatch[1], unit: ownUnitMatch[2] ?? "" };
  const namedUnitMatch = NAMED_UNIT.exec(expression);
  return namedUnitMatch ? { role: namedUnitMatch[1] ?? namedUnitMatch[3], unit: namedUnitMatch[2] ?? namedUnitMatch[4] } : null;
}

export function writeWho({ role, unit }) {
  if (!role) return "";
  return unit && unit !== OFFICE ? `="${role}@${unit}"` : `="${role}@" + ${unit || "unit"}`;
}

/** Rewrite a role of the case's own unit for a process that provinces and clusters share, as `for_both_levels` does. */
export function forBothLevels(text, levels) {
  const assignee = readWho(text);
  const level = assignee && !assignee.unit ? levels[assignee.role] : "";
  return ["province", "cluster"].includes(level) ? `=if level = "${level}" then "${assignee.role}@" + unit else secretariat` : text;
}

const ASSIGNEE = String.raw`null|"\w+@" \+ (?:unit|starting_office)|"\w+@[\w-]+"`;
const CASE = new RegExp(String.raw`^if (\S+) = ("(?:[^"\\]|\\["\\])*"|true|false) then (${ASSIGNEE}) else `);
const toExpression = (assignee) => (assignee === "null" ? "" : `=${assignee}`);

/**
 * Parse an assignee that depends on a result into `{ value, cases, otherwise }`, or return null. Mirrors
 * result_roles.py.
 */
export function readByResult(text) {
  let rest = (text ?? "").trim().replace(/^=/, "");
  const [values, cases] = [new Set(), new Map()];
  for (let match = CASE.exec(rest); match; match = CASE.exec(rest)) {
    values.add(match[1]);
    if (!cases.has(match[2])) cases.set(match[2], toExpression(match[3]));
    rest = rest.slice(match[0].length);
  }
  return values.size === 1 && new RegExp(`^(?:${ASSIGNEE})$`).test(rest) ? { value: [...values][0], cases, otherwise: toExpression(rest) } : null;
}

export function writeByResult({ value, cases, otherwise }) {
  return `=${[...cases].map(([answer, assignee]) => `if ${value} = ${answer} then ${assignee.slice(1) || "null"} else `).join("")}${otherwise.slice(1) || "null"}`;
}
