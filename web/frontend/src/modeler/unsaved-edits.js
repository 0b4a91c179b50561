// @ts-check
// Keeps the edits that a save could not deliver in this browser, so that they outlast the page.
import { readStored, writeStored } from "../app/stored-values.js";

const KEPT_FOR_MS = 7 * 24 * 60 * 60 * 1000;

/**
 * @typedef {object} Edits
 * @property {string} xml the edited diagram
 * @property {string} before the diagram on which it is based, from which the server merges
 * @property {number} revision the draft's revision that had `before`
 * @property {Record<string, string>} forms the added forms, by file name
 * @property {string[]} removedForms
 */

/**
 * Return the store for the signed-in user's edits of one diagram.
 * @param {string} diagram identifies the draft and its file
 */
export function unsavedEdits(diagram) {
  const key = `diagram:${document.documentElement.dataset.person}:${diagram}`;
  /** @type {number | undefined} when the edits that this page stored or took up were stored */
  let storedAt;
  return {
    /** @param {Edits} edits */
    keep(edits) {
      storedAt = Date.now();
      writeStored(key, { ...edits, storedAt }, "localStorage");
    },
    /** @returns {Edits | null} */
    takeUp() {
      const edits = readStored(key, "localStorage");
      storedAt = edits?.storedAt;
      if (edits && Date.now() - edits.storedAt < KEPT_FOR_MS) return edits;
      this.forget();
      return null;
    },
    /** Delete this page's edits, and leave those that another tab has stored since. */
    forget() {
      if (readStored(key, "localStorage")?.storedAt === storedAt) writeStored(key, null, "localStorage");
    },
  };
}
