// English names for display in the editor. The model, and so the saved diagram, keeps the Thai names.
const key = (text) => text.trim().replace(/\s+/g, " ");
const names = new Map();

/** Add translations, given as `{ "Thai text": "English text" }`. */
export function addTranslations(translations) {
  for (const [source, english] of Object.entries(translations)) names.set(key(source), english);
}

/** Return the translation of a name, or `undefined`. */
export const translationOf = (text) => names.get(key(text ?? ""));

/** Return a name as the reader sees it. */
export const translated = (text) => translationOf(text) ?? text;
