// @ts-check
// Keeps JSON values in the browser's storage. If the browser allows no storage, nothing is kept.

/** @typedef {"sessionStorage" | "localStorage"} StorageName */

/**
 * @param {string} key
 * @param {StorageName} storage
 * @returns {any} the stored value, or null
 */
export function readStored(key, storage = "sessionStorage") {
  try {
    return JSON.parse(window[storage].getItem(key) ?? "null");
  } catch {
    return null;
  }
}

/**
 * @param {string} key
 * @param {unknown} value null removes the key
 * @param {StorageName} storage
 */
export function writeStored(key, value, storage = "sessionStorage") {
  try {
    if (value === null) window[storage].removeItem(key);
    else window[storage].setItem(key, JSON.stringify(value));
  } catch {
    // the browser allows no storage
  }
}

/**
 * @param {string} prefix
 * @param {StorageName} storage
 */
export function storedKeys(prefix, storage) {
  try {
    return Object.keys(window[storage]).filter((key) => key.startsWith(prefix));
  } catch {
    return [];
  }
}
