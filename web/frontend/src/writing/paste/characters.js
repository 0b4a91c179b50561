// Converts pasted characters to ordinary Unicode.

// Old Thai fonts put shifted vowels and tone marks at U+F700 and after.
const THAI_VARIANTS = "\u0e10\u0e34\u0e35\u0e36\u0e37\u0e48\u0e49\u0e4a\u0e4b\u0e4c\u0e48\u0e49\u0e4a\u0e4b\u0e4c\u0e0d\u0e31\u0e4d\u0e47\u0e48\u0e49\u0e4a\u0e4b\u0e4c\u0e38\u0e39\u0e3a";

export const cleanText = (text) =>
  text
    .replace(/[\uf700-\uf71a]/g, (character) => THAI_VARIANTS[character.charCodeAt(0) - 0xf700])
    .replace(/\u0e4d([\u0e48-\u0e4b]?)\u0e32/g, "$1\u0e33")
    .replace(/[\u200b\u00ad\ufeff]/g, "");

const byCode = (ranges) => new Map(Object.entries(ranges).flatMap(([first, characters]) => [...characters].map((character, index) => [Number(first) + index, character])));
const FONTS = new Map([
  ["symbol", byCode({
    0x20: " !∀#∃%&∋()∗+,−./0123456789:;<=>?≅ΑΒΧΔΕΦΓΗΙϑΚΛΜΝΟΠΘΡΣΤΥςΩΞΨΖ[∴]⊥_‾αβχδεφγηιϕκλμνοπθρστυϖωξψζ{|}∼",
    0xa1: "ϒ′≤⁄∞ƒ♣♦♥♠↔←↑→↓°±″≥×∝∂•÷≠≡≈…",
    0xc4: "⊗⊕∅∩∪⊃⊇⊄⊂⊆∈∉∠∇®©™∏√⋅¬∧∨⇔⇐⇑⇒⇓◊〈®©™∑",
    0xf1: "〉∫",
  })],
  ["wingdings", byCode({ 0x28: "☎", 0x6c: "●❍■□□❑❒", 0x75: "◆❖", 0x81: "①②③④⑤⑥⑦⑧⑨⑩", 0x9f: "•", 0xa1: "○", 0xa7: "▪☐", 0xab: "★", 0xd8: "➢", 0xdf: "←→↑↓", 0xe7: "←→↑↓", 0xf0: "⇨", 0xfb: "✗✓☒☑" })],
  ["wingdings 2", byCode({ 0x4f: "✗✓☒☑☒☒", 0xa3: "☐" })],
  ["wingdings 3", new Map()],
  ["webdings", byCode({ 0x61: "✓", 0x63: "☐" })],
]);
export const UNKNOWN = "\ufffd";

/** Return what a text shows in its font. A symbol without a known equivalent becomes UNKNOWN. */
export function decode(text, family = "") {
  const characters = FONTS.get(family.split(",")[0].replace(/["']/g, "").trim());
  return text.replace(characters ? /[!-\x9f\xa1-\xff\uf020-\uf0ff]/g : /[\uf020-\uf0ff]/g, (character) => characters?.get(character.charCodeAt(0) & 0xff) ?? UNKNOWN);
}
