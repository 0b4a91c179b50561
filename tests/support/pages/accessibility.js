// Lets axe look at a page. What a bar lies over may be scrolled free, so bars stand aside.
async ([src, rules, inFull]) => {
  if (!window.axe) {
    await new Promise((onload, fail) => {
      const onerror = () => fail(new Error(`Expected axe at ${src}, but it did not come; serve the page by served().`));
      document.head.append(Object.assign(document.createElement("script"), { src, onload, onerror }));
    });
    axe.configure({ noHtml: true }); // else it writes out, for each rule, a sample of what has passed
  }

  // Of these it matters whether they say something, not what.
  const OWN_WORDS = /^(id|href|for|name|value|title|datetime|d|x|y|width|height|transform|data-(?!state).*|aria-(label|labelledby|describedby|controls))$/;
  const met = new Map();
  const repeats = [];

  // Collects the rows, items and shapes in which each element is of a kind that has stood twice in such a place.
  const bringsNews = (element, place) => {
    const said = [...element.attributes].map(({ name, value }) => `${name}=${OWN_WORDS.test(name) ? !!value.trim() : value}`);
    const hasText = [...element.childNodes].some((node) => node.nodeType === Node.TEXT_NODE && node.data.trim());
    const key = `${place} ${element.localName} ${said} ${hasText} ${element.checkVisibility()}`;
    if (!met.has(key)) met.set(key, { number: met.size, times: 0 });
    const kind = met.get(key);
    let isNews = ++kind.times <= 2 || element === document.activeElement;
    for (const child of element.children) isNews = bringsNews(child, kind.number) || isNews;
    if (!isNews && element.matches("tbody > tr, li, .djs-group") && !element.style.visibility) repeats.push(element);
    return isNews;
  };
  if (!inFull) bringsNews(document.body, "");

  const bars = [...document.querySelectorAll(".rail, .topbar, .is-compact .outcome")].filter((bar) => ["fixed", "sticky"].includes(getComputedStyle(bar).position));
  for (const bar of bars) bar.style.setProperty("position", "static");
  for (const row of repeats) row.style.setProperty("visibility", "hidden"); // it keeps its room
  // To know what lies over what, axe walks the body and asks for the styles of each element, also of the hidden ones.
  const hidden = new Set(repeats);
  const unlessHidden = (element) => (hidden.has(element) ? NodeFilter.FILTER_REJECT : NodeFilter.FILTER_ACCEPT);
  document.createTreeWalker = (root, shown, filter) =>
    Document.prototype.createTreeWalker.call(document, root, shown, root === document.body && shown === NodeFilter.SHOW_ELEMENT ? unlessHidden : filter);
  // As it begins, axe copies the tree for all its rules. It gets these without their content, unless others may refer to that.
  const emptied = repeats.filter((row) => !row.querySelector("[id]")).flatMap((row) => (row.cells ? [...row.cells] : [row]));
  try {
    for (const element of emptied) Object.defineProperty(element, "childNodes", { value: [], configurable: true });
    // Of the style sheets, which it would read beforehand, only an experimental rule asks.
    const looking = axe.run(document, { runOnly: rules, resultTypes: ["violations"], selectors: false, elementRef: true, preload: { assets: ["media"] } });
    for (const element of emptied) delete element.childNodes;
    const { violations, incomplete } = await looking;
    for (const { id, error } of incomplete) if (error) throw new Error(`Expected axe to finish ${id}, but: ${error.message}`);
    return violations.map(({ id, help, nodes }) => `${id}: ${help}: ${nodes.slice(0, 3).map(({ element }) => element?.outerHTML.slice(0, 160))}`);
  } finally {
    delete document.createTreeWalker;
    for (const bar of bars) bar.style.removeProperty("position");
    for (const row of repeats) row.style.removeProperty("visibility");
  }
}
