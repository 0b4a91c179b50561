// Measures the open task page, in CSS pixels from the top of the document.
() => {
  const visible = (selector) =>
    [...document.querySelector("main").querySelectorAll(selector)].filter((each) => each.checkVisibility({ visibilityProperty: true }));
  const height = () => document.documentElement.scrollHeight;
  const FIELDS = "input, select, textarea, button";
  const starts = visible(`form[id^=task-form] :is(${FIELDS}), [data-main-action]`);
  const page = {
    start: starts.length ? Math.round(Math.min(...starts.map((each) => each.getBoundingClientRect().top)) + scrollY) : null,
    height: height(),
    controls: visible(`a[href], summary, [contenteditable], ${FIELDS}`).length,
    facts: visible("[data-facts] li").length,
    overflow: document.documentElement.scrollWidth - innerWidth,
  };
  const blocking = visible("[data-concerns] li[data-severity=blocking]");
  for (const each of blocking) each.style.setProperty("display", "none", "important");
  page.blocking = page.height - height();
  for (const each of blocking) each.style.removeProperty("display");
  return page;
}
