// Reads pasted list items so that each shows the label that it had in its document.
import { formatNumber, ListCounter, THAI_DIGITS } from "../numbering.js";
import { MAX_LEVEL } from "../schema.js";
import { UNKNOWN } from "./characters.js";

const DIGITS = /[0-9]+|[๐-๙]+/g;
const LETTERS = /(?<![\p{L}\p{M}])(?:[ivxlc]+|([a-zก-ฮ])\1*)(?![\p{L}\p{M}])/giu;
const TYPES = new Map(Object.entries({
  a: "lower_letters", "lower-alpha": "lower_letters", "lower-latin": "lower_letters",
  A: "upper_letters", "upper-alpha": "upper_letters", "upper-latin": "upper_letters",
  i: "lower_roman", "lower-roman": "lower_roman", I: "upper_roman", "upper-roman": "upper_roman", thai: "thai_digits",
}));
const clamp = (level) => Math.min(Math.max(level || 0, 0), MAX_LEVEL);

function readNumber(token, declared) {
  if (/[0-9๐-๙]/.test(token)) return { number_format: /\d/.test(token) ? "decimal" : "thai_digits", number: Number(token.replace(/[๐-๙]/g, (digit) => THAI_DIGITS.indexOf(digit))) };
  const isRoman = declared ? declared.includes("roman") : /^[ivx]+$/i.test(token);
  const number_format = /[ก-ฮ]/.test(token) ? "thai_letters" : `${/[a-z]/.test(token) ? "lower" : "upper"}_${isRoman ? "roman" : "letters"}`;
  for (let number = 1; number < 400; number += 1) if (formatNumber(number, number_format) === token) return { number_format, number };
  return {};
}

/** Word writes an item as a paragraph that begins with its label. */
export function wordItem(label, style, rules) {
  const [, list, depth] = /(l\d+) level(\d)/.exec(style["mso-list"]) ?? [];
  return labelledItem(label, clamp(depth - 1), rules.get(`@list ${list}:level${depth}`)?.["mso-level-number-format"]);
}

/** Return the label of each <li>. LibreOffice writes plain numbers into its HTML, and the real labels into its RTF. */
export function rtfLabels(body, rtf = "") {
  const character = (_, unicode, hex) => (unicode || hex ? String.fromCharCode(unicode ?? parseInt(hex, 16)) : "");
  const labels = [...rtf.matchAll(/\{\\listtext([^{}]{0,2000})\}/g)].map(([, text]) => text.replace(/\\u(-?\d+) ?(?:\\'..|\?)*|\\'(..)|\\[a-z]+-?\d* ?/g, character).trim().slice(0, 80)).filter(Boolean);
  const items = [...body.querySelectorAll("li")];
  return new Map(labels.length === items.length ? items.map((item, index) => [item, labels[index]]) : []);
}

function labelledItem(label, level, declared) {
  if (declared === "bullet" || !/[\p{L}\p{N}]/u.test(label) || (label === "o" && !declared)) return { kind: "bullet", level, pattern: ["o", "·", UNKNOWN, "•–"[level % 2]].includes(label) ? "" : label };
  const numberMatch = [...label.matchAll(DIGITS), ...label.matchAll(LETTERS)].sort((a, b) => a.index - b.index).at(-1);
  const parsedNumber = numberMatch && readNumber(numberMatch[0], declared);
  if (!(parsedNumber?.number < 100_000)) return { kind: "numbered", level, pattern: label };
  const [before, after] = [label.slice(0, numberMatch.index), `%${level + 1}${label.slice(numberMatch.index + numberMatch[0].length)}`];
  let parentLevel = level - (before.match(DIGITS)?.length ?? 0);
  const pattern = before.replace(DIGITS, (digits) => (++parentLevel > 0 ? `%${parentLevel}` : digits)) + after;
  return { kind: "numbered", level, ...parsedNumber, pattern: pattern === `%${level + 1}.` ? "" : pattern, label, fixedPattern: before + after };
}

export function htmlList(element, style, outer) {
  return { isOrdered: element.localName === "ol", level: (outer?.level ?? -1) + 1, next: element.start, type: style["list-style-type"] ?? element.type };
}

export function htmlItem(element, style, list = { level: 0 }, label = "") {
  const level = clamp(element.hasAttribute("aria-level") ? element.getAttribute("aria-level") - 1 : list.level);
  if (!list.isOrdered) return { kind: "bullet", level };
  const number = Math.min(Math.max(element.value || list.next, 0), 99_999);
  list.next = number + 1;
  const number_format = TYPES.get(style["list-style-type"] ?? list.type);
  return label ? labelledItem(label, level, number_format) : { kind: "numbered", level, number, number_format };
}

/** Set `continues` or `start` where plain counting would give another number. */
export function keepNumbers(blocks) {
  const counter = new ListCounter();
  for (const block of blocks) {
    if (block.number !== undefined && block.number !== counter.nextNumber(block.level, false)) {
      if (block.number === counter.nextNumber(block.level, true)) block.continues = true;
      else block.start = block.number;
    }
    // For "3.2" without its item 3, the 3 becomes fixed text.
    if (counter.count(block.kind, block) !== block.label && block.label) block.pattern = block.fixedPattern;
  }
  return blocks;
}
