// Keeps unsaved text in localStorage, per user, until the server has saved it or the user signs out.
import { readStored, storedKeys } from "../app/stored-values.js";

export const PREFIX = "writing:";
export const prefixOf = (person = document.documentElement.dataset.person) => `${PREFIX}${person}:`;

/** Store a record, or delete it if `record` is null. Return whether that succeeded. */
export function keep(id, record) {
  try {
    if (record) localStorage.setItem(prefixOf() + id, JSON.stringify(record));
    else localStorage.removeItem(prefixOf() + id);
    return true;
  } catch {
    return false; // the browser allows no storage, or it is full
  }
}

export function readUnsavedRecords(person) {
  const prefix = prefixOf(person);
  return storedKeys(prefix, "localStorage").map((key) => ({ ...readStored(key, "localStorage"), id: key.slice(prefix.length) }));
}
