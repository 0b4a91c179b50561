// Stores form input that may not have reached the server, and restores it when the user returns from the
// browser's error page. A snapshot belongs to one tab and one user, and is deleted once the server has
// responded. A form with [data-keep-on-device] also has a copy in localStorage.

import { PREFIX, prefixOf } from "../writing/kept.js";
import { isDisconnected } from "./line.js";
import { readStored, storedKeys, writeStored } from "./stored-values.js";

const KEY = "unsent";
const KEPT_FOR = 2 * 60 * 60 * 1000;
const DEVICE = "localStorage";
const KEPT_ON_DEVICE_FOR = 7 * 24 * 60 * 60 * 1000;
export const SECRETS = "[type=password], [autocomplete$=password], [autocomplete=one-time-code]";
const TEXTS = "textarea, input:not([type=checkbox], [type=radio], [type=file], [type=hidden])";

const person = document.documentElement.dataset.person;
const currentPage = () => location.pathname + location.search;
const token = () => document.querySelector('meta[name="csrf-token"]').content;
const finishesTask = ({ to }) => /^\/tasks\/[^/]+\/complete\b/.test(to);
const isSame = (snapshot) => (other) => other.at === snapshot.at && other.to === snapshot.to;
const setDeviceCopy = (to, ...copy) => writeSnapshots([...readSnapshots(DEVICE).filter((snapshot) => snapshot.to !== to), ...copy], DEVICE);
const forget = (snapshot) => {
  writeSnapshots(readSnapshots().filter((other) => !isSame(snapshot)(other)));
  setDeviceCopy(snapshot.to);
};
const isUnread = document.querySelector("[data-unread]") !== null; // the server rejected the form as too large
const editedFields = new Map(); // by form: the names of the fields that the server may not have
let restoringSnapshot = null; // the snapshot being posted back to its task page

export function markReceived(form) {
  editedFields.delete(form);
  setDeviceCopy(form.getAttribute("action"));
}

export function startUnsent() {
  const [{ type, redirectCount } = {}] = performance.getEntriesByType("navigation");
  const wasSentAgain = person && type === "reload" && redirectCount > 0;
  const isAnswered = (snapshot) => !isUnread && !snapshot.refused && (snapshot.answeredBy || wasSentAgain);
  const isKept = (limit) => (snapshot) => Date.now() - snapshot.at < limit && (!person || snapshot.person === person);
  const snapshots = readSnapshots().filter(isKept(KEPT_FOR));
  writeSnapshots(snapshots.filter((snapshot) => !isAnswered(snapshot)));
  writeSnapshots(readSnapshots(DEVICE).filter(isKept(KEPT_ON_DEVICE_FOR)), DEVICE);
  for (const snapshot of snapshots) if (person && isAnswered(snapshot) && !snapshot.onlyHere) setDeviceCopy(snapshot.to);
  if (person && snapshots.some((snapshot) => snapshot.returned && isAnswered(snapshot) && (wasSentAgain || snapshot.answeredBy === location.pathname))) showUnsentTexts([]);

  document.addEventListener("input", ({ target }) => {
    const form = target.closest("form[method=post]");
    if (form) editedFields.set(form, (editedFields.get(form) ?? new Set()).add(target.getAttribute("name")));
    if (!form?.querySelector("[data-keep-on-device]")) return;
    const snapshot = takeSnapshot(form);
    setDeviceCopy(snapshot.to, { ...snapshot, names: snapshot.entries.map(([name]) => name), at: Date.now(), isCopy: true });
  });
  document.addEventListener("submit", (event) => {
    const { target: form, defaultPrevented } = event;
    if (defaultPrevented || !form.matches("[data-sign-out]")) return;
    // A plan's text is deleted only by its writer, and only on the sign-out page, which lists it.
    const ownText = prefixOf(form.dataset.signOut);
    if (storedKeys(ownText, DEVICE).length > 0 && !form.querySelector("unsaved-parts")) {
      event.preventDefault();
      return location.assign(form.action);
    }
    editedFields.clear();
    for (const storage of ["sessionStorage", DEVICE]) {
      for (const key of storedKeys("", storage)) if (key.startsWith(ownText) || !key.startsWith(PREFIX)) writeStored(key, null, storage);
    }
  });
  if (!person) return;

  let leftAt = 0;
  window.addEventListener("pagehide", () => {
    const unsavedForms = [...editedFields.keys()].filter((form) => form.isConnected && form.matches("[data-draft], [data-keep-unsent], [data-sent]"));
    const newSnapshots = unsavedForms.filter((form) => !form.querySelector(SECRETS)).map(takeSnapshot);
    leftAt = Date.now();
    writeSnapshots([...readSnapshots(), ...[...newSnapshots, ...(restoringSnapshot ? [restoringSnapshot] : [])].map((snapshot) => ({ ...snapshot, at: leftAt }))]);
  });
  // A page restored from the back/forward cache still has its input.
  window.addEventListener("pageshow", (event) => event.persisted && writeSnapshots(readSnapshots().filter((snapshot) => snapshot.at !== leftAt)));
  document.addEventListener("htmx:load", restoreInput); // of the page, and of a task beside the list
  document.addEventListener("htmx:load", linkToUnsentForms, { once: true });
}

// Links to pages with unsent input. When a form posts to its own URL, the error page replaces it in the
// history, so Back skips it.
function linkToUnsentForms() {
  const offlineNotice = document.querySelector("#offline-notice");
  const nonTaskSnapshots = readSnapshots().filter((snapshot) => !snapshot.entries.some(([name]) => name === "draft_version"));
  for (const [page, title] of new Map(nonTaskSnapshots.map((snapshot) => [snapshot.page, snapshot.title]))) {
    const textContent = [offlineNotice.dataset.elsewhere, title].filter(Boolean).join(": ");
    const notice = Object.assign(document.createElement("p"), { className: "notice notice-due", role: "alert" });
    notice.append(Object.assign(document.createElement("a"), { href: location.origin + page, textContent }));
    offlineNotice.after(notice);
  }
}

function takeSnapshot(form) {
  const entries = [...new FormData(form)].filter(([name, value]) => name !== "csrf_token" && typeof value === "string");
  const names = [...editedFields.get(form)];
  const texts = [...form.querySelectorAll(TEXTS)].filter((field) => field.value && names.includes(field.name));
  const title = document.title.replace(/ · [^·]*$/, ""); // without the name of the product
  const refused = !form.dataset.sent && form.querySelector("[data-draft-refused]") !== null; // a colleague has the task
  const onlyHere = !form.dataset.sent && (isDisconnected() || form.matches("[data-keep-unsent]")); // so a reload must keep it
  return { person, refused, onlyHere, page: currentPage(), title, to: form.getAttribute("action"), entries, names, texts: texts.map(({ value }) => value) };
}

function restoreInput() {
  const inTab = [...readSnapshots().map(({ to }) => to), ...[...editedFields.keys()].map((form) => form.getAttribute("action"))];
  for (const snapshot of [...readSnapshots(), ...readSnapshots(DEVICE).filter(({ to }) => !isUnread && !inTab.includes(to))]) {
    const hasSameAction = (form) => [snapshot.to, snapshot.to ?? snapshot.page].includes(form.getAttribute("action"));
    const forms = [...document.querySelectorAll("form[method=post]")].filter(hasSameAction);
    const isTask = forms.some((form) => form.matches("[data-draft]") && form.elements.namedItem("draft_version"));
    if (restoringSnapshot || (!isTask && !isUnread && snapshot.page !== currentPage() && !(snapshot.isCopy && forms.length))) continue;
    if (!isTask && !isUnread && finishesTask(snapshot)) {
      showUnlessReceived(snapshot);
      continue;
    }
    forget(snapshot);
    if (isTask) {
      showInTask(snapshot);
      continue;
    }
    if (forms.length === 1) fill(forms[0], snapshot);
    const visibleFields = [...document.querySelectorAll(`[data-keep-unsent] :is(${TEXTS})`)].filter((field) => !field.closest("details:not([open])"));
    showUnsentTexts(snapshot.texts.filter((text) => !visibleFields.some(({ value }) => value === text)));
  }
}

// Shows the input of a task whose form is gone, unless the server confirms that it arrived and only the
// response was lost.
async function showUnlessReceived(snapshot) {
  const body = new URLSearchParams([["csrf_token", token()], ["draft_keep", "ask"], ...snapshot.entries]);
  const response = await fetch(snapshot.to, { method: "POST", body, redirect: "manual" }).catch(() => null);
  if (![...readSnapshots(), ...readSnapshots(DEVICE)].some(isSame(snapshot))) return; // another call has handled it
  forget(snapshot);
  if (response?.status !== 204) showUnsentTexts(snapshot.texts);
}

// Has the server render the task's form with the stored input. `draft_keep=look` does not complete the task.
function showInTask(snapshot) {
  const form = Object.assign(document.createElement("form"), { method: "post", action: snapshot.to, hidden: true });
  for (const [name, value] of [["csrf_token", token()], ["draft_keep", "look"], ...snapshot.entries]) {
    form.append(Object.assign(document.createElement("input"), { type: "hidden", name, value }));
  }
  restoringSnapshot = { ...snapshot, returned: true, refused: false };
  document.body.append(form);
  form.submit();
}

export function fill(form, { entries, names }, { isEdit = true } = {}) {
  const remainingEntries = [...entries];
  for (const field of form.querySelectorAll("textarea, select, input:not([type=hidden], [type=file])")) {
    if (!names.includes(field.name)) continue;
    const isSent = ({ value }) => entries.some((entry) => entry[0] === field.name && entry[1] === value);
    if (field.matches("select")) for (const option of field.options) option.selected = isSent(option);
    else if (!field.matches(TEXTS)) field.checked = isSent(field);
    else {
      const index = remainingEntries.findIndex(([name]) => name === field.name);
      if (index >= 0) field.value = remainingEntries.splice(index, 1)[0][1];
    }
    if (isEdit) field.dispatchEvent(new Event("input", { bubbles: true }));
  }
}

// The texts are shown too: their fields may be folded away, or gone.
function showUnsentTexts(texts) {
  const offlineNotice = document.querySelector("#offline-notice");
  const notice = Object.assign(document.createElement("div"), { className: "notice notice-due d-block", role: "alert" });
  const message = Object.assign(document.createElement("p"), { textContent: offlineNotice.dataset.unsent });
  const copy = Object.assign(document.createElement("textarea"), { className: "form-control mt-2", readOnly: true, value: texts.join("\n\n") });
  copy.setAttribute("aria-label", offlineNotice.dataset.unsent);
  notice.append(message, ...(copy.value ? [copy] : []));
  notice.dataset.broughtBack = "";
  offlineNotice.after(notice);
}

function readSnapshots(storage = "sessionStorage") {
  return readStored(KEY, storage) ?? [];
}

function writeSnapshots(snapshots, storage = "sessionStorage") {
  writeStored(KEY, snapshots.length > 0 ? snapshots : null, storage);
}
