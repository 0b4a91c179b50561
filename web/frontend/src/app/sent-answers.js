// @ts-check
// Keeps the answers of the tab's last sent form, and shows them again after Back to its page. The browser does not
// restore an input with autocomplete="off", so the form would be sent with other answers and count a second time.

import { readStored, writeStored } from "./stored-values.js";
import { fill, SECRETS } from "./unsent.js";

const KEY = "saanphaen-sent-answers";
const TRANSIENT_FIELDS = ["csrf_token", "form_token", "proof_from"];

/** @typedef {{ person: string, formToken?: string, to: string | null, entries: [string, FormDataEntryValue][], names: string[] }} SentAnswers */

/** @param {HTMLFormElement} form */
function fieldsOf(form) {
  return /** @type {HTMLInputElement[]} */ ([...form.elements]);
}

export function startSentAnswers() {
  const person = document.documentElement.dataset.person;
  if (!person) return;

  document.addEventListener("submit", ({ target, defaultPrevented }) => {
    const form = /** @type {HTMLFormElement} */ (target);
    if (defaultPrevented || !isRestorable(form)) return;
    const entries = [...new FormData(form)].filter(([name, value]) => !TRANSIENT_FIELDS.includes(name) && typeof value === "string");
    const names = fieldsOf(form).filter((field) => field.name && !field.disabled).map(({ name }) => name);
    writeStored(KEY, { person, formToken: window.history.state?.formToken, to: form.getAttribute("action"), entries, names });
  });

  /** @type {SentAnswers | null} */
  const sent = readStored(KEY);
  const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  if (navigation?.type !== "back_forward" || sent?.person !== person) return;
  if (sent.formToken !== window.history.state?.formToken) return; // It was sent from another page.
  const forms = [...document.forms].filter((form) => isRestorable(form) && isSameForm(form, sent));
  if (forms.length === 1) fill(forms[0], sent, { isEdit: false });
}

// An edit form has autocomplete="off" itself, because it must show the stored values.
/** @param {HTMLFormElement} form */
function isRestorable(form) {
  return form.matches("[method=post]:not([autocomplete=off], [hx-post], [data-sign-out])") && !form.querySelector(SECRETS);
}

// Old answers must not be sent with a newer hidden version, or without a row that the page no longer has.
/**
 * @param {HTMLFormElement} form
 * @param {SentAnswers} sent
 */
function isSameForm(form, { to, entries }) {
  const hiddenFields = fieldsOf(form).filter((field) => field.type === "hidden" && field.name && !TRANSIENT_FIELDS.includes(field.name));
  return (
    form.getAttribute("action") === to &&
    hiddenFields.every((field) => entries.some(([name, value]) => name === field.name && value === field.value)) &&
    entries.every(([name]) => form.elements.namedItem(name))
  );
}
