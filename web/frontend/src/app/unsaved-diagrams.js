// @ts-check
// Keeps the edits of a diagram in this browser until they are saved, so that they outlast the page.
import { readStored, storedKeys, writeStored } from "./stored-values.js";

const KEPT_FOR_MS = 7 * 24 * 60 * 60 * 1000;
const PREFIX = "diagram:";
const { person } = document.documentElement.dataset;
const OWN_PREFIX = `${PREFIX}${person}:`;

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
  const key = OWN_PREFIX + diagram;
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
      return edits;
    },
    /** Delete this page's edits, and leave those that another tab has stored since. */
    forget() {
      if (readStored(key, "localStorage")?.storedAt === storedAt) writeStored(key, null, "localStorage");
    },
  };
}

/** Delete the edits that have expired or are another person's. */
export function startUnsavedDiagrams() {
  /** @param {(key: string) => boolean} isUnwanted */
  const discard = (isUnwanted) => {
    for (const key of storedKeys(PREFIX, "localStorage").filter(isUnwanted)) writeStored(key, null, "localStorage");
  };
  discard((key) => Date.now() - readStored(key, "localStorage")?.storedAt > KEPT_FOR_MS);
  if (person) discard((key) => !key.startsWith(OWN_PREFIX));
}
