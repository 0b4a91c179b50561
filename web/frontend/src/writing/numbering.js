// List labels while typing. It follows workflows/core/richtext/numbering.py, and a browser test compares the two.

const LATIN = "abcdefghijklmnopqrstuvwxyz";
const ALPHABETS = { thai_letters: "กขคงจฉชซฌญฎฏฐฑฒณดตถทธนบปผฝพฟภมยรลวศษสหฬอฮ", lower_letters: LATIN, upper_letters: LATIN.toUpperCase() };
const ROMAN = ["", "0", "00", "000", "01", "1", "10", "100", "1000", "02"];
export const THAI_DIGITS = "๐๑๒๓๔๕๖๗๘๙";

export function formatNumber(number, format) {
  if (format === "thai_digits") return String(number).replace(/\d/g, (digit) => THAI_DIGITS[digit]);
  if (format === "decimal" || number < 1 || number > 999) return String(number);
  const letters = ALPHABETS[format];
  if (letters) return letters[(number - 1) % letters.length].repeat(Math.ceil(number / letters.length));
  const roman = String(number).padStart(3, "0").replace(/\d/g, (digit, position) => ROMAN[digit].replace(/\d/g, (symbolIndex) => ["cdm", "xlc", "ivx"][position][symbolIndex]));
  return format === "upper_roman" ? roman.toUpperCase() : roman;
}

/** Return "%1.%2.%3" for level 2. */
export const outlinePattern = (level) => (level === 0 ? "" : Array.from({ length: level + 1 }, (_, index) => `%${index + 1}`).join("."));

/** Counts through the blocks of one chapter or cell. */
export class ListCounter {
  levels = [];

  nextNumber(level, continues) {
    const last = this.levels[level];
    return last && (continues || !last.isInterrupted) ? last.number + 1 : 1;
  }

  /** Return the label that an empty numbered item will get. It is not printed, so it does not count. */
  peek(attrs) {
    return Object.assign(new ListCounter(), this).count("numbered", attrs);
  }

  /** Count a block and return its label. */
  count(kind, { level = 0, number_format: format = "decimal", pattern, start, continues }) {
    if (kind !== "numbered") {
      for (const levelState of this.levels.slice(kind === "bullet" ? level : 0)) levelState.isInterrupted = true;
      return kind === "bullet" ? pattern || "•–"[level % 2] : "";
    }
    const number = start ?? this.nextNumber(level, continues);
    this.levels = [...Array.from({ length: level }, (_, index) => this.levels[index] ?? { number: 1, format }), { number, format }];
    return (pattern || `%${level + 1}.`).replace(/%([1-9])/g, (_, position) => {
      const levelState = this.levels[Math.min(position - 1, level)];
      return formatNumber(levelState.number, levelState.format);
    });
  }
}
