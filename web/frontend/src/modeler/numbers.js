// Numbers as people type them: digits of both kinds, blanks, commas between thousands, a unit behind. Nothing is guessed.
const NUMBER = /^([-+−]?)((?:[0-9]{1,3}(?:[, ][0-9]{3})+|[0-9]+)(?:\.[0-9]+)?|\.[0-9]+)(.*)$/;

export const plainDigits = (text) => text.replace(/[๐-๙]/g, (digit) => digit.charCodeAt(0) - 0x0e50).replace(/[\u200b-\u200d\ufeff]/g, "").replace(/\s+/g, " ").trim();

/** Read a number as diagrams write it, where one of `units` may stand behind it; null where it is none, or not within the limits. */
export function readNumber(typed, { units = [], whole = false, min = -Infinity, max = Infinity } = {}) {
  const [, sign, digits, rest] = NUMBER.exec(plainDigits(typed).replace(/^([-+−]) /, "$1")) ?? [];
  if (!digits || (rest.trim() && !units.includes(rest.trim().toLowerCase()))) return null;
  const [before, after = ""] = digits.replace(/[, ]/g, "").split(".");
  const part = after.replace(/0+$/, "");
  const text = `${sign && sign !== "+" ? "-" : ""}${before.replace(/^0+/, "") || "0"}${part && `.${part}`}`.replace(/^-0$/, "0");
  return (whole && part) || Number(text) < min || Number(text) > max ? null : text;
}
