// What was typed and is not known to have arrived outlives the browser's error page, and is there again after Back.
// It stays in this tab only, for who typed it, and is forgotten as soon as the next page shows that the server was there.
// A form with [data-keep-on-device] also has a copy that outlives the tab.

import { isCut } from "./line.js";

const KEY = "unsent";
const KEPT_FOR = 2 * 60 * 60 * 1000;
const DEVICE = "localStorage";
const KEPT_ON_DEVICE_FOR = 7 * 24 * 60 * 60 * 1000;
const SECRETS = "[type=password], [autocomplete$=password], [autocomplete=one-time-code]";
const TEXTS = "textarea, input:not([type=checkbox], [type=radio], [type=file], [type=hidden])";

const person = document.documentElement.dataset.person;
const here = () => location.pathname + location.search;
const token = () => document.querySelector('meta[name="csrf-token"]').content;
const finishesTask = ({ to }) => /^\/tasks\/[^/]+\/complete\b/.test(to);
const isSame = (one) => (other) => other.at === one.at && other.to === one.to;
const setCopy = (to, ...copy) => write([...read(DEVICE).filter((one) => one.to !== to), ...copy], DEVICE);
const forget = (one) => {
  write(read().filter((other) => !isSame(one)(other)));
  setCopy(one.to);
};
const isUnread = document.querySelector("[data-unread]") !== null; // the server was there, but took nothing of a form so large
const typed = new Map(); // by form: the names of the fields that the server may not have
let returned = null; // what is on its way back into the page of its task

export function hasArrived(form) {
  typed.delete(form);
  setCopy(form.getAttribute("action"));
}

export function startUnsent() {
  const [{ type, redirectCount } = {}] = performance.getEntriesByType("navigation");
  const wasSentAgain = person && type === "reload" && redirectCount > 0;
  const isAnswered = (one) => !isUnread && !one.refused && (one.answeredBy || wasSentAgain);
  const isKept = (limit) => (one) => Date.now() - one.at < limit && (!person || one.person === person);
  const all = read().filter(isKept(KEPT_FOR));
  write(all.filter((one) => !isAnswered(one)));
  write(read(DEVICE).filter(isKept(KEPT_ON_DEVICE_FOR)), DEVICE);
  for (const one of all) if (person && isAnswered(one) && !one.onlyHere) setCopy(one.to);
  if (person && all.some((one) => one.returned && isAnswered(one) && (wasSentAgain || one.answeredBy === location.pathname))) tell([]);

  document.addEventListener("input", ({ target }) => {
    const form = target.closest("form[method=post]");
    if (form) typed.set(form, (typed.get(form) ?? new Set()).add(target.getAttribute("name")));
    if (!form?.querySelector("[data-keep-on-device]")) return;
    const one = describe(form);
    setCopy(one.to, { ...one, names: one.entries.map(([name]) => name), at: Date.now(), isCopy: true });
  });
  document.addEventListener(
    "submit",
    ({ target }) => {
      if (!target.matches("[data-sign-out]")) return;
      typed.clear();
      write([]);
      write([], DEVICE);
    },
    true,
  );
  if (!person) return;

  let left = 0;
  window.addEventListener("pagehide", () => {
    const open = [...typed.keys()].filter((form) => form.isConnected && form.matches("[data-draft], [data-keep-unsent], [data-sent]"));
    const kept = open.filter((form) => !form.querySelector(SECRETS)).map(describe);
    left = Date.now();
    write([...read(), ...[...kept, ...(returned ? [returned] : [])].map((one) => ({ ...one, at: left }))]);
  });
  // A page that the browser has kept whole has its text.
  window.addEventListener("pageshow", (event) => event.persisted && write(read().filter((one) => one.at !== left)));
  document.addEventListener("htmx:load", bringBack); // of the page, and of a task beside the list
  document.addEventListener("htmx:load", leadThere, { once: true });
}

// The error page takes the place of a form that is sent to its own address: Back leads past it, to the page before.
function leadThere() {
  const place = document.querySelector("#offline-notice");
  const ofNoTask = read().filter((one) => !one.entries.some(([name]) => name === "draft_version"));
  for (const [page, title] of new Map(ofNoTask.map((one) => [one.page, one.title]))) {
    const textContent = [place.dataset.elsewhere, title].filter(Boolean).join(": ");
    const notice = Object.assign(document.createElement("p"), { className: "notice notice-due", role: "alert" });
    notice.append(Object.assign(document.createElement("a"), { href: location.origin + page, textContent }));
    place.after(notice);
  }
}

function describe(form) {
  const entries = [...new FormData(form)].filter(([name, value]) => name !== "csrf_token" && typeof value === "string");
  const names = [...typed.get(form)];
  const texts = [...form.querySelectorAll(TEXTS)].filter((field) => field.value && names.includes(field.name));
  const title = document.title.replace(/ · [^·]*$/, ""); // without the name of the product
  const refused = !form.dataset.sent && form.querySelector("[data-draft-refused]") !== null; // a colleague has the task
  const onlyHere = !form.dataset.sent && (isCut() || form.matches("[data-keep-unsent]")); // so a reload must keep it
  return { person, refused, onlyHere, page: here(), title, to: form.getAttribute("action"), entries, names, texts: texts.map(({ value }) => value) };
}

function bringBack() {
  const inTab = [...read().map(({ to }) => to), ...[...typed.keys()].map((form) => form.getAttribute("action"))];
  for (const one of [...read(), ...read(DEVICE).filter(({ to }) => !isUnread && !inTab.includes(to))]) {
    const goesThere = (form) => [one.to, one.to ?? one.page].includes(form.getAttribute("action"));
    const forms = [...document.querySelectorAll("form[method=post]")].filter(goesThere);
    const isTask = !isUnread && forms.some((form) => form.matches("[data-draft]") && form.elements.namedItem("draft_version"));
    if (returned || (!isTask && !isUnread && one.page !== here() && !(one.isCopy && forms.length))) continue;
    if (!isTask && !isUnread && finishesTask(one)) {
      tellUnlessArrived(one);
      continue;
    }
    forget(one);
    if (isTask) {
      showInTask(one);
      continue;
    }
    if (forms.length === 1) fill(forms[0], one);
    const shown = [...document.querySelectorAll(`[data-keep-unsent] :is(${TEXTS})`)].filter((field) => !field.closest("details:not([open])"));
    tell(one.texts.filter((text) => !shown.some(({ value }) => value === text)));
  }
}

// The form of the task is gone: it may be finished with this very text, and only the answer was lost.
async function tellUnlessArrived(one) {
  const body = new URLSearchParams([["csrf_token", token()], ["draft_keep", "ask"], ...one.entries]);
  const answer = await fetch(one.to, { method: "POST", body, redirect: "manual" }).catch(() => null);
  if (![...read(), ...read(DEVICE)].some(isSame(one))) return; // it was asked twice
  forget(one);
  if (answer?.status !== 204) tell(one.texts);
}

// The server knows the rows of a task, and what was saved elsewhere meanwhile; so asked, it finishes nothing.
function showInTask(one) {
  const form = Object.assign(document.createElement("form"), { method: "post", action: one.to, hidden: true });
  for (const [name, value] of [["csrf_token", token()], ["draft_keep", "look"], ...one.entries]) {
    form.append(Object.assign(document.createElement("input"), { type: "hidden", name, value }));
  }
  returned = { ...one, returned: true, refused: false };
  document.body.append(form);
  form.submit();
}

function fill(form, { entries, names }) {
  const left = [...entries];
  for (const field of form.querySelectorAll("textarea, select, input:not([type=hidden], [type=file])")) {
    if (!names.includes(field.name)) continue;
    const isSent = ({ value }) => entries.some((entry) => entry[0] === field.name && entry[1] === value);
    if (field.matches("select")) for (const option of field.options) option.selected = isSent(option);
    else if (!field.matches(TEXTS)) field.checked = isSent(field);
    else {
      const place = left.findIndex(([name]) => name === field.name);
      if (place >= 0) field.value = left.splice(place, 1)[0][1];
    }
    field.dispatchEvent(new Event("input", { bubbles: true }));
  }
}

// The texts are shown too: their fields may be folded away, or gone.
function tell(texts) {
  const place = document.querySelector("#offline-notice");
  const notice = Object.assign(document.createElement("div"), { className: "notice notice-due d-block", role: "alert" });
  const words = Object.assign(document.createElement("p"), { textContent: place.dataset.unsent });
  const copy = { className: "form-control mt-2", readOnly: true, ariaLabel: place.dataset.unsent, value: texts.join("\n\n") };
  notice.append(words, ...(copy.value ? [Object.assign(document.createElement("textarea"), copy)] : []));
  notice.dataset.broughtBack = "";
  place.after(notice);
}

function read(storage = "sessionStorage") {
  try {
    return JSON.parse(window[storage].getItem(KEY)) ?? [];
  } catch {
    return []; // the browser allows no storage
  }
}

function write(all, storage = "sessionStorage") {
  try {
    if (all.length > 0) window[storage].setItem(KEY, JSON.stringify(all));
    else window[storage].removeItem(KEY);
  } catch {
    // the browser allows no storage
  }
}
