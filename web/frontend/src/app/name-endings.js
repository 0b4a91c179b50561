// @ts-check
// Similar project names often differ only at the end, by a place or a phase, so a long name is shortened in the middle.

const MAX_ENDING_LENGTH = 14;

/**
 * Divides a name into its start, which the style sheet may shorten, and its last words.
 * @param {Element} link
 */
export function keepEnding(link) {
  const name = link.textContent ?? "";
  if (name.length <= 2 * MAX_ENDING_LENGTH || !Intl.Segmenter) return;
  const words = [...new Intl.Segmenter("th", { granularity: "word" }).segment(name)];
  const lastWords = words.filter((word) => word.index >= name.length - MAX_ENDING_LENGTH);
  const first = lastWords.find((word) => word.segment === " ") ?? lastWords[0];
  if (!first) return;
  const start = document.createElement("span");
  start.append(leadingRange(link, first.index).extractContents());
  link.prepend(start);
  link.setAttribute("aria-label", name); // otherwise a screen reader finds a space between the parts
  link.classList.add("has-ending");
}

/**
 * Returns the range of an element's first characters.
 * @param {Element} element
 * @param {number} length
 */
function leadingRange(element, length) {
  const texts = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
  let offset = length;
  while (texts.nextNode()) {
    const textLength = texts.currentNode.nodeValue?.length ?? 0;
    if (offset <= textLength) break;
    offset -= textLength;
  }
  const range = new Range();
  range.setStart(element, 0);
  range.setEnd(texts.currentNode, offset);
  return range;
}
