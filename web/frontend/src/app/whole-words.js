// Prevents line breaks inside year ranges and in terms that browsers' Thai dictionaries split wrongly
// (การก|ลาง, รอก|ลั่น), without adding characters.

const TERMS = /(บูรณาการ(?:กลาง)?|(?:การ|รอ|ผล)?กลั่นกรอง|แผนกลุ่ม|แผนกลับ|ยุทธศาสตร์ฯ?|\d{4}–\d{4})/;
const CONTAINERS = ".capacity, h1, h2, summary, .crumbs, .page-head, .chip, .timeline, .task-rows, .table";
const EXCLUDED = "whole-words, .typed, [data-own-width], textarea, select, svg";

export function startWholeWords() {
  keepWhole();
  document.addEventListener("htmx:afterSettle", keepWhole);
}

function keepWhole() {
  for (const container of document.querySelectorAll(CONTAINERS)) {
    const walker = document.createTreeWalker(container, NodeFilter.SHOW_TEXT);
    const texts = [];
    while (walker.nextNode()) texts.push(walker.currentNode);
    for (const text of texts) {
      if (TERMS.test(text.data) && !text.parentElement.closest(EXCLUDED)) text.replaceWith(wrapTerms(text.data));
    }
  }
}

// A single wrapper keeps the text one flex item. Custom tag names avoid the CSS rules for spans.
function wrapTerms(text) {
  const wrapper = document.createElement("whole-words");
  const parts = text.split(TERMS);
  wrapper.append(...parts.map((part, index) => (index % 2 ? Object.assign(document.createElement("whole-word"), { textContent: part }) : part)));
  return wrapper;
}
