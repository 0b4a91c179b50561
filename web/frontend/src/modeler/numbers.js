// Parses typed numbers: Thai or Arabic digits, spaces or commas between thousands, and an optional unit.
const NUMBER = /^([-+−]?)((?:[0-9]{1,3}(?:[, ][0-9]{3})+|[0-9]+)(?:\.[0-9]+)?|\.[0-9]+)(.*)$/;

export const plainDigits = (text) => text.replace(/[๐-๙]/g, (digit) => digit.charCodeAt(0) - 0x0e50).replace(/[\u200b-\u200d\ufeff]/g, "").replace(/\s+/g, " ").trim();

/**
 * Return a number as normalised text, or null if it is invalid or out of range. One of `units` may follow
 * it.
 */
export function readNumber(typed, { units = [], whole = false, min = -Infinity, max = Infinity } = {}) {
  const [, sign, digits, suffix] = NUMBER.exec(plainDigits(typed).replace(/^([-+−]) /, "$1")) ?? [];
  if (!digits || (suffix.trim() && !units.includes(suffix.trim().toLowerCase()))) return null;
  const [integerDigits, fractionDigits = ""] = digits.replace(/[, ]/g, "").split(".");
  const fraction = fractionDigits.replace(/0+$/, "");
  const text = `${sign && sign !== "+" ? "-" : ""}${integerDigits.replace(/^0+/, "") || "0"}${fraction && `.${fraction}`}`.replace(/^-0$/, "0");
  return (whole && fraction) || Number(text) < min || Number(text) > max ? null : text;
}
