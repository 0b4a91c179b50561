// diagram-js wraps labels only at spaces and hyphens, which splits Thai words. This renderer wraps between
// words, and shrinks the font down to a readable minimum until the label fits.
import TextRenderer from "bpmn-js/lib/draw/TextRenderer";
import { TEXT_ANNOTATION_PADDING } from "bpmn-js/lib/util/AnnotationUtil";
import { DEFAULT_LABEL_SIZE } from "bpmn-js/lib/util/LabelUtil";
import { splitWords } from "../compat/words.js";
import { translated } from "./names.js";

const THAI = /[\u0E00-\u0E7F]/;
const [BESIDE_ICON, MIN_FONT_SIZE] = [12, 10];
const LINE_HEIGHT = 1.4; // a tone over a vowel stays clear of the letters of the line above
const MAX_LABEL_WIDTH = 160; // of a label beside its shape
const NEVER_FIRST = /^[\s.,;:!?)\]}”’ๆฯ/%-]+$/;
const NEVER_LAST = /[([{“‘./]$/; // an abbreviation has no blanks: “ก.บ.จ.”

/** Split a text into unbreakable segments: words with their punctuation. */
export function unbroken(text) {
  const segments = [];
  for (const segment of splitWords(text)) {
    if (segments.length && (NEVER_FIRST.test(segment) || NEVER_LAST.test(segments.at(-1)))) segments.push(segments.pop() + segment);
    else segments.push(segment);
  }
  return segments;
}

function ThaiTextRenderer(config) {
  TextRenderer.call(this, { ...config, defaultStyle: { lineHeight: LINE_HEIGHT, ...config?.defaultStyle } });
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

  // Returns the wrapped text and the rendering options that make it fit its box.
  function fitLabel(text, options, defaultStyle) {
    const { box, align, padding = 0, style } = options;
    const baseStyle = { ...defaultStyle, ...style };
    const isExternal = !align;
    let [fontSize, width] = [parseInt(baseStyle.fontSize, 10), box.width - 2 * padding];
    for (;;) {
      const currentStyle = { ...baseStyle, fontSize };
      const lines = linesOf(text, width, currentStyle);
      // Other editors size external labels for a smaller font. Inside a shape, large text must leave space
      // for the icon.
      const height = isExternal ? box.height * (LINE_HEIGHT + 0.05) : fontSize > BESIDE_ICON ? box.height * 0.57 : box.height - padding;
      const hasRoom = lines.length * fontSize * baseStyle.lineHeight <= height && lines.every((line) => widthOf(line, currentStyle) <= width);
      if (hasRoom || (isExternal ? width >= MAX_LABEL_WIDTH : fontSize <= MIN_FONT_SIZE)) {
        return { text: lines.join("\n"), options: { ...options, box: { ...box, width: width + 2 * padding }, style: { ...style, fontSize } } };
      }
      if (isExternal) width += 10;
      else fontSize -= 1;
    }
  }

  const needsFitting = (text, { box } = {}) => box?.height && (THAI.test(text) || document.documentElement.lang === "en"); // a translation must fit a shape drawn for Thai
  this.createText = (source, options) => {
    const text = translated(source);
    if (!needsFitting(text, options)) return createText(text, options);
    const layout = fitLabel(text, options, this.getDefaultStyle());
    const textElement = createText(layout.text, layout.options);
    const extraWidth = layout.options.box.width - options.box.width;
    if (extraWidth) for (const line of textElement.children) line.setAttribute("x", line.getAttribute("x") - extraWidth / 2);
    return textElement;
  };
  this.getDimensions = (source, options) => {
    const text = translated(source);
    const layout = needsFitting(text, options) ? fitLabel(text, options, this.getDefaultStyle()) : { text, options };
    return getDimensions(layout.text, layout.options);
  };
  const wrapThai = (text, width, style) => (THAI.test(text ?? "") ? linesOf(text, width, style).join("\n") : text);
  this.getExternalLabelBounds = (bounds, text) =>
    getExternalLabelBounds(bounds, wrapThai(translated(text), Math.max(bounds.width, DEFAULT_LABEL_SIZE.width), this.getExternalStyle()));
  this.getTextAnnotationBounds = (bounds, text) =>
    getTextAnnotationBounds(bounds, wrapThai(text, bounds.width - 2 * TEXT_ANNOTATION_PADDING, this.getDefaultStyle()));
}
ThaiTextRenderer.$inject = ["config.textRenderer"];

export const thaiLabels = { textRenderer: ["type", ThaiTextRenderer] };
