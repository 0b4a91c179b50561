// Converts between condition expressions and the clauses edited in the panel. Mirrors conditions.py.
const THAI_MARKS = "\\u0e31\\u0e34-\\u0e3a\\u0e47-\\u0e4e"; // combining vowels and tone marks, which are not Unicode letters
const NAME_CHARACTER = `[\\p{L}\\p{N}_${THAI_MARKS}]`;
const WORD = `[\\p{L}_]${NAME_CHARACTER}*`;
const NAME = `(?!(?:true|false|null)(?!${NAME_CHARACTER}))${WORD}(?:\\.${WORD})*`;
const TEXT = '"(?:[^"\\\\\\x00-\\x1f]|\\\\["\\\\/bfnrt]|\\\\u[0-9a-fA-F]{4})*"';
const DAY = "[0-9]{4}-[0-9]{2}-[0-9]{2}";
const DATE = `(?:date\\(\\s*"${DAY}"\\s*\\)|@"${DAY}")`;
const DIGITS = "-?[0-9]+(?:\\.[0-9]+)?";
const VALUE = `${TEXT}|${DATE}|${DIGITS}|(?:true|false|null)(?!${NAME_CHARACTER})`;
const CLAUSE = new RegExp(`not\\(\\s*(?<denied>${NAME})\\s*\\)|(?<name>${NAME})(?:\\s*(?<sign><=|>=|!=|=|<|>)\\s*(?<value>${VALUE}))?`, "uy");
const JOINT = /\s+(and|or)\s+/uy;

/**
 * Parse a condition into `{ joint, clauses: [{ variable, comparison, value, kind }] }`, or null if it is
 * too complex for the panel.
 */
export function readCondition(text) {
  const expression = (text ?? "").trim();
  if (!expression.startsWith("=")) return null;
  const clauses = [];
  const joints = new Set();
  let position = expression.length - expression.slice(1).trimStart().length;
  for (;;) {
    CLAUSE.lastIndex = position;
    const match = CLAUSE.exec(expression);
    const clause = match && clauseOf(match.groups);
    if (!clause) return null;
    clauses.push(clause);
    JOINT.lastIndex = CLAUSE.lastIndex;
    const joint = JOINT.exec(expression);
    if (!joint) return CLAUSE.lastIndex === expression.length ? { joint: [...joints][0] ?? "and", clauses } : null;
    joints.add(joint[1]);
    if (joints.size > 1) return null;
    position = JOINT.lastIndex;
  }
}

/** Format clauses as an expression, or return "" if there are none. */
export function writeCondition({ joint, clauses }) {
  return clauses.length ? `=${clauses.map(formatClause).join(` ${joint} `)}` : "";
}

/** Guess the kind of a value entered for a variable of unknown type. */
export function guessed(value) {
  if (value === "true" || value === "false") return "yes-no";
  return new RegExp(`^${DIGITS}$`).test(value) ? "number" : "text";
}

function clauseOf({ denied: negated, name, sign, value }) {
  if (negated) return { variable: negated, comparison: "=", value: "false", kind: "yes-no" };
  if (!sign) return { variable: name, comparison: "=", value: "true", kind: "yes-no" };
  if (value === "null") {
    const comparison = { "=": "empty", "!=": "filled" }[sign];
    return comparison ? { variable: name, comparison, value: "", kind: "text" } : null;
  }
  if (value.startsWith('"')) return { variable: name, comparison: sign, value: JSON.parse(value), kind: "text" };
  const day = new RegExp(DAY).exec(value);
  if (day) return { variable: name, comparison: sign, value: day[0], kind: "date" };
  return { variable: name, comparison: sign, value, kind: guessed(value) };
}

function formatClause({ variable, comparison, value, kind }) {
  if (comparison === "empty" || comparison === "filled") return `${variable} ${comparison === "empty" ? "=" : "!="} null`;
  const plain = kind === "number" || kind === "yes-no";
  return `${variable} ${comparison} ${plain ? value : kind === "date" ? `date("${value}")` : JSON.stringify(value)}`;
}
