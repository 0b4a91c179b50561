// A form that autosaves. Each save includes the original values (`base`), so that the server can merge
// concurrent edits.
import { renewToken } from "../app/sessions.js";
import { startEditor } from "./editor.js";
import { plainText } from "./json.js";
import { keep } from "./kept.js";
import { newId } from "./schema.js";

const DEBOUNCE_MS = 2000;
const MAX_SAVE_DELAY_MS = 15_000;
const STORE_DELAY = 300; // a long chapter is too large to store on every key
const RETRY_MS = 5000;
const TIMEOUT_MS = 30_000;
const NETWORK_ERROR_STATUSES = new Set([0, 502, 504]);

export const inWords = (values) =>
  Object.entries(values)
    .filter(([key, text]) => text && !key.startsWith("link."))
    .map(([key, text]) => (key === "blocks" ? plainText(JSON.parse(text)) : text))
    .join("\n");

export class Part {
  id = newId();
  unanswered = null; // an unacknowledged save, which is resent unchanged before any newer one
  isKept = true;
  hasFailed = false;
  shownBack = {};

  constructor(form, onStatusChange) {
    Object.assign(this, { form, tell: onStatusChange, to: form.getAttribute("action"), base: JSON.parse(form.elements.base.value) });
    const container = form.querySelector("[data-editor-of]");
    const editor = container && startEditor(container, () => this.changed());
    this.isPlain = Boolean(container) && !editor; // it stays a form with a button
    if (this.isPlain) return;
    this.inputs = new Map([...form.elements].map((input) => [input.name, input])); // form.elements would also match IDs
    this.fields = Object.fromEntries(Object.keys(this.base).map((key) => [key, key === "blocks" ? editor : fieldOf(this.inputs.get(key))]));
    this.hasClash = "clashing" in form.dataset;
    this.saved = { ...this.base, ...(editor && { blocks: editor.get() }) };
    form.querySelector("[data-save]").hidden = true;
    form.addEventListener("input", ({ target }) => target.name && this.changed());
    form.addEventListener("focusout", ({ target }) => this.left(target.name));
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      this.save(event.submitter?.name === "choose" ? event.submitter.value : "");
    });
  }

  get values() {
    return Object.fromEntries(Object.entries(this.fields).map(([key, field]) => [key, field.get()]));
  }

  get isChanged() {
    return this.unanswered !== null || Object.entries(this.values).some(([key, text]) => text !== this.saved[key]);
  }

  changed() {
    this.storing ??= setTimeout(() => this.store(), STORE_DELAY);
    this.since ??= Date.now();
    this.saveIn(Math.min(DEBOUNCE_MS, this.since + MAX_SAVE_DELAY_MS - Date.now()));
    this.tell();
  }

  /** Restore unsaved values from an earlier page load. Return whether this form accepted them. */
  takeUp({ to, values, base }) {
    if (to !== this.to || this.isChanged || this.hasClash || !Object.keys(values).every((key) => key in this.fields)) return false;
    for (const [key, text] of Object.entries(values)) this.fields[key].set(text);
    Object.assign(this.base, base);
    for (const key of Object.keys(values)) this.saved[key] = null;
    this.store();
    this.save();
    return true;
  }

  store() {
    clearTimeout(this.storing);
    this.storing = null;
    const unsavedEntries = Object.entries(this.values).filter(([key, text]) => text !== this.saved[key] || (this.hasClash && text !== this.base[key]));
    const base = Object.fromEntries(unsavedEntries.map(([key]) => [key, this.base[key]]));
    const record = { to: this.to, title: this.form.dataset.title, values: Object.fromEntries(unsavedEntries), base };
    this.isKept = keep(this.id, unsavedEntries.length > 0 ? record : null);
  }

  saveIn(wait) {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.save(), wait);
  }

  /** Queue a save behind any that is in progress. */
  save(choose = "") {
    clearTimeout(this.timer);
    if (this.storing) this.store();
    this.since = null;
    this.queue = Promise.resolve(this.queue).then(async () => {
      if (this.unanswered && !(await this.send(this.unanswered))) return;
      if (this.isChanged || choose) await this.send({ values: this.values, base: { ...this.base }, choose });
    });
    return this.queue.finally(() => this.tell());
  }

  async send(sent) {
    this.unanswered = sent;
    const body = new FormData();
    for (const entry of Object.entries({ ...sent.values, base: JSON.stringify(sent.base), choose: sent.choose })) body.append(...entry);
    const headers = { Accept: "application/json", "X-CSRFToken": document.querySelector('meta[name="csrf-token"]').content };
    const response = await fetch(this.to, { method: "POST", body, headers, redirect: "manual", signal: AbortSignal.timeout(TIMEOUT_MS) }).catch(() => null);
    const result = await response?.json().catch(() => null);
    this.hasFailed = !(response?.ok && result);
    if (this.hasFailed) await this.failed(response, result);
    else this.arrived(sent, result);
    this.store();
    return !this.hasFailed;
  }

  arrived(sent, result) {
    this.unanswered = null;
    for (const [key, field] of Object.entries(this.fields)) {
      const isStillEditing = field.get() !== sent.values[key] || field.isBusy();
      if (!isStillEditing) field.set(result.values[key]);
      this.base[key] = (isStillEditing ? result.behind : result.base)[key];
      this.saved[key] = isStillEditing ? sent.values[key] : field.get();
      this.shownBack[key] = isStillEditing ? { text: result.values[key], base: result.base[key] } : null;
    }
    const clashes = this.form.querySelector("[data-clashes]");
    const hadFocus = clashes.contains(document.activeElement);
    if (result.clashes !== this.clashes) clashes.innerHTML = result.clashes;
    if (hadFocus) this.form.querySelector("[name=choose], #blocks, textarea, input:not([type=hidden])").focus();
    Object.assign(this, { clashes: result.clashes, hasClash: result.clashes !== "" });
    this.form.querySelector("[data-problem]").replaceChildren();
    for (const input of document.querySelectorAll(`[data-revision-of="${this.form.dataset.part}"]`)) input.value = result.revision;
    this.tell(result.said);
  }

  async failed(response, result) {
    const status = response?.status ?? 0;
    const isOfSession = response?.type === "opaqueredirect" || response?.headers.get("X-Saanphaen-Problem") === "session";
    if (NETWORK_ERROR_STATUSES.has(status) && !isOfSession) this.form.dispatchEvent(new Event("htmx:sendError", { bubbles: true })); // line.js shows the offline notice
    if (isOfSession) await renewToken();
    const isTemporary = isOfSession || status < 400 || status >= 500 || status === 429;
    if (isTemporary) this.saveIn(RETRY_MS);
    else this.unanswered = null;
    if (!result?.title) return;
    const notice = Object.assign(document.createElement("p"), { className: "notice notice-late", role: "alert", textContent: [result.title, result.detail].join(" ") });
    const container = this.form.querySelector("[data-problem]");
    if (container.textContent !== notice.textContent) container.replaceChildren(notice);
  }

  // Handles a field losing focus. The server's version of its value is applied only now, so that typing is
  // not disturbed.
  left(key) {
    if (!(key in this.fields)) return;
    const serverValue = this.shownBack[key];
    if (this.isChanged) this.save();
    else if (serverValue) {
      this.fields[key].set(serverValue.text);
      this.base[key] = serverValue.base;
      this.saved[key] = this.fields[key].get();
    }
    this.shownBack[key] = null;
  }
}

function fieldOf(input) {
  if (input.type === "checkbox") return { get: () => (input.checked ? input.value : ""), set: (text) => (input.checked = text !== ""), isBusy: () => false };
  const set = (text) => {
    // A colleague may have chosen what this page does not offer yet; dropping it would undo their choice.
    if (input.options && ![...input.options].some(({ value }) => value === text)) input.add(new Option("…", text));
    input.value = text;
  };
  return { get: () => input.value, set, isBusy: () => input === document.activeElement };
}
