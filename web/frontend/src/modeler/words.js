// All words of the editor come with the page, in its language; what has none is remembered, so that a test finds it.
import { translated } from "../viewer/names.js";

export const untranslated = new Set();

// The libraries write the same name in several ways: "Message Start Event (Non Interrupting)", "Message start event (non-interrupting)".
const plain = (text) => text.toLowerCase().replaceAll("-", " ");

export function wordsModule(words) {
  const known = new Map(Object.entries(words).map(([text, said]) => [plain(text), said]));
  const translate = (text, replacements = {}) => {
    const said = words[text] ?? known.get(plain(text));
    if (said === undefined) untranslated.add(text);
    return (said ?? text).replace(/{([^}]+)}/g, (_, key) => replacements[key] ?? `{${key}}`);
  };
  return { translate: ["value", translate] };
}

// What the editor of expressions writes beside what is typed: its help, and what it cannot read.
const HINTS = ".cm-completionDetail, .cm-diagnosticText, .cm-diagnosticSource";
const POPUP = ".bio-properties-panel-popup";

/** Say in the language of the page what the panel's libraries write past `translate`: titles of buttons, hints at expressions. */
export function translateRest(place, words) {
  const say = () => {
    for (const part of [place, ...document.querySelectorAll(POPUP)]) {
      for (const element of part.querySelectorAll("[title]")) element.title = words[element.title] ?? element.title;
      for (const element of part.querySelectorAll(".cm-tooltip [aria-label]")) element.ariaLabel = words[element.ariaLabel] ?? element.ariaLabel;
      for (const element of part.querySelectorAll(HINTS)) {
        const said = words[element.textContent.replace(/ ?<[^>]*>/g, "")]; // the grammar's own names say nothing to anybody
        if (said) element.textContent = said;
      }
      for (const element of part.querySelectorAll(".cm-content:not([aria-label])")) element.ariaLabel = part.ariaLabel; // of the large editor
      const [title] = part.querySelector(".bio-properties-panel-popup__title")?.childNodes ?? [];
      if (title) title.data = title.data.replace(/^\w+:\w+ \/ /, ""); // the kind of the step, as files have it
      observer.observe(part, { subtree: true, childList: true });
    }
  };
  const observer = new MutationObserver(say);
  observer.observe(document.body, { childList: true }); // where a larger editor of expressions opens
  say();
}

/** Translate the step name in the panel's heading. The panel reads it from the model and has no hook for this. */
export function translateHeading(place) {
  const observer = new MutationObserver(() => {
    const name = place.querySelector(".bio-properties-panel-header-label")?.firstChild;
    if (name && translated(name.data) !== name.data) name.data = translated(name.data);
    observer.takeRecords(); // do not react to our own change
  });
  observer.observe(place, { subtree: true, childList: true, characterData: true });
}
