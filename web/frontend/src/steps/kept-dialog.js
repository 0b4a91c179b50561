// @ts-check
// Keeps the step dialog's entries in the browser's tab while the user edits the step's form on another page.
import { readStored, writeStored } from "../app/stored-values.js";

/** @typedef {import("./step-dialog.js").Entries} Entries */

/**
 * Write what was entered into the attributes, which are all that HTML carries.
 * @param {Element} fields
 */
function enteredHtml(fields) {
  for (const input of fields.querySelectorAll("input")) {
    input.defaultValue = input.value;
    input.defaultChecked = input.checked;
  }
  for (const area of fields.querySelectorAll("textarea")) area.defaultValue = area.value;
  for (const option of fields.querySelectorAll("option")) option.defaultSelected = option.selected;
  return fields.innerHTML;
}

/**
 * Store the open dialog, and name its step in the page's address, so that the browser's Back opens it again too.
 * @param {string} key
 * @param {Element} fields
 * @param {Omit<Entries, "nodes">} entries
 */
export function storeDialog(key, fields, entries) {
  writeStored(key, { ...entries, html: enteredHtml(fields) });
  const url = new URL(location.href);
  url.searchParams.set("step", entries.place.step);
  history.replaceState(history.state, "", url);
}

/**
 * Remove the stored dialog, and return it.
 * @param {string} key
 * @returns {Entries | undefined}
 */
export function takeStoredDialog(key) {
  const stored = readStored(key);
  writeStored(key, null);
  if (!stored) return undefined;
  const { html, ...entries } = stored;
  return { ...entries, nodes: [...document.createRange().createContextualFragment(html).childNodes] };
}
