// diagram-js breaks labels at blanks and hyphens only, so Thai words were cut in half. Here lines are broken between
// words, and a label fits its shape: its letters are made smaller, down to what can still be read.
import TextRenderer from "bpmn-js/lib/draw/TextRenderer";
import { TEXT_ANNOTATION_PADDING } from "bpmn-js/lib/util/AnnotationUtil";
import { DEFAULT_LABEL_SIZE } from "bpmn-js/lib/util/LabelUtil";
import { translated } from "./names.js";

const THAI = /[\u0E00-\u0E7F]/;
const [BESIDE_ICON, SMALLEST] = [12, 10];
const LINE = 1.4; // a tone over a vowel stays clear of the letters of the line above
const WIDEST = 160; // of a label beside its shape
const NEVER_FIRST = /^[\s.,;:!?)\]}”’ๆฯ/%-]+$/;
const NEVER_LAST = /[([{“‘./]$/; // an abbreviation has no blanks: “ก.บ.จ.”
const words = new Intl.Segmenter("th", { granularity: "word" });

/** Divide a text into what is never broken: words with the signs that belong to them. */
export function unbroken(text) {
  const found = [];
  for (const { segment } of words.segment(text)) {
    if (found.length && (NEVER_FIRST.test(segment) || NEVER_LAST.test(found.at(-1)))) found.push(found.pop() + segment);
    else found.push(segment);
  }
  return found;
}

function ThaiTextRenderer(config) {
  TextRenderer.call(this, { ...config, defaultStyle: { lineHeight: LINE, ...config?.defaultStyle } });
  const { createText, getDimensions, getExternalLabelBounds, getTextAnnotationBounds } = this;
  const widthOf = (line, style) => getDimensions(line, { box: { width: 100_000, height: 0 }, padding: 0, style }).width;

  function linesOf(text, width, style) {
    return text.split(/\r?\n/).flatMap((paragraph) => {
      const lines = [];
      let line = "";
      for (const piece of unbroken(paragraph)) {
        if (line && widthOf((line + piece).trimEnd(), style) > width) {
          lines.push(line.trimEnd());
          line = "";
        }
        line += piece;
      }
      return [...lines, line.trimEnd()];
    });
  }

  // Breaks the text for its box, and says how it is drawn so that it has room there.
  function fitted(text, options, defaultStyle) {
    const { box, align, padding = 0, style } = options;
    const full = { ...defaultStyle, ...style };
    const isBeside = !align;
    let [fontSize, width] = [parseInt(full.fontSize, 10), box.width - 2 * padding];
    for (;;) {
      const now = { ...full, fontSize };
      const lines = linesOf(text, width, now);
      // Other editors draw what stands beside a shape with smaller letters; inside, large ones leave the upper corner to the icon.
      const height = isBeside ? box.height * (LINE + 0.05) : fontSize > BESIDE_ICON ? box.height * 0.57 : box.height - padding;
      const hasRoom = lines.length * fontSize * full.lineHeight <= height && lines.every((line) => widthOf(line, now) <= width);
      if (hasRoom || (isBeside ? width >= WIDEST : fontSize <= SMALLEST)) {
        return { text: lines.join("\n"), options: { ...options, box: { ...box, width: width + 2 * padding }, style: { ...style, fontSize } } };
      }
      if (isBeside) width += 10;
      else fontSize -= 1;
    }
  }

  const isOurs = (text, { box } = {}) => box?.height && (THAI.test(text) || document.documentElement.lang === "en"); // a translation must fit a shape drawn for Thai
  this.createText = (source, options) => {
    const text = translated(source);
    if (!isOurs(text, options)) return createText(text, options);
    const made = fitted(text, options, this.getDefaultStyle());
    const drawn = createText(made.text, made.options);
    const wider = made.options.box.width - options.box.width;
    if (wider) for (const line of drawn.children) line.setAttribute("x", line.getAttribute("x") - wider / 2);
    return drawn;
  };
  this.getDimensions = (text, options) => {
    const made = isOurs(text, options) ? fitted(text, options, this.getDefaultStyle()) : { text, options };
    return getDimensions(made.text, made.options);
  };
  const broken = (text, width, style) => (THAI.test(text ?? "") ? linesOf(text, width, style).join("\n") : text);
  this.getExternalLabelBounds = (bounds, text) =>
    getExternalLabelBounds(bounds, broken(translated(text), Math.max(bounds.width, DEFAULT_LABEL_SIZE.width), this.getExternalStyle()));
  this.getTextAnnotationBounds = (bounds, text) =>
    getTextAnnotationBounds(bounds, broken(text, bounds.width - 2 * TEXT_ANNOTATION_PADDING, this.getDefaultStyle()));
}
ThaiTextRenderer.$inject = ["config.textRenderer"];

export const thaiLabels = { textRenderer: ["type", ThaiTextRenderer] };
