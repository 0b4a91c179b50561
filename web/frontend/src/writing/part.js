// One form that saves itself. With its texts it sends those that it began with, so that the server can merge.
import { startEditor } from "./editor.js";
import { plainText } from "./json.js";
import { keep } from "./kept.js";
import { newId } from "./schema.js";

const AFTER_LAST_KEY = 2000;
const AT_THE_LATEST = 15_000;
const STORE_DELAY = 300; // a long chapter is too large to store on every key
const TRIES_AGAIN = 5000;
const LONGEST_WAIT = 30_000;
const OF_THE_LINE = new Set([0, 502, 504]);

export const inWords = (values) =>
  Object.entries(values)
    .filter(([key, text]) => text && !key.startsWith("link."))
    .map(([key, text]) => (key === "blocks" ? plainText(JSON.parse(text)) : text))
    .join("\n");

export class Part {
  id = newId();
  unanswered = null; // a save that may have arrived: it goes again as it was, before anything newer
  isKept = true;
  hasFailed = false;
  shownBack = {};

  constructor(form, tell) {
    Object.assign(this, { form, tell, to: form.getAttribute("action"), base: JSON.parse(form.elements.base.value) });
    const place = form.querySelector("[data-editor-of]");
    const editor = place && startEditor(place, () => this.changed());
    this.isPlain = Boolean(place) && !editor; // it stays a form with a button
    if (this.isPlain) return;
    this.inputs = new Map([...form.elements].map((input) => [input.name, input])); // a form's own lookup takes ids for names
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
    this.saveIn(Math.min(AFTER_LAST_KEY, this.since + AT_THE_LATEST - Date.now()));
    this.tell();
  }

  /** Go on with what an earlier page has not sent; tells whether this form has its fields. */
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
    const open = Object.entries(this.values).filter(([key, text]) => text !== this.saved[key] || (this.hasClash && text !== this.base[key]));
    const base = Object.fromEntries(open.map(([key]) => [key, this.base[key]]));
    const record = { to: this.to, title: this.form.dataset.title, values: Object.fromEntries(open), base };
    this.isKept = keep(this.id, open.length > 0 ? record : null);
  }

  saveIn(wait) {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.save(), wait);
  }

  /** Save after what is on its way. */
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
    const answer = await fetch(this.to, { method: "POST", body, headers, redirect: "manual", signal: AbortSignal.timeout(LONGEST_WAIT) }).catch(() => null);
    const said = await answer?.json().catch(() => null);
    this.hasFailed = !(answer?.ok && said);
    if (this.hasFailed) await this.failed(answer, said);
    else this.arrived(sent, said);
    this.store();
    return !this.hasFailed;
  }

  arrived(sent, said) {
    this.unanswered = null;
    for (const [key, field] of Object.entries(this.fields)) {
      const goesOn = field.get() !== sent.values[key] || field.isBusy();
      if (!goesOn) field.set(said.values[key]);
      this.base[key] = (goesOn ? said.behind : said.base)[key];
      this.saved[key] = goesOn ? sent.values[key] : field.get();
      this.shownBack[key] = goesOn ? { text: said.values[key], base: said.base[key] } : null;
    }
    const clashes = this.form.querySelector("[data-clashes]");
    const hadFocus = clashes.contains(document.activeElement);
    if (said.clashes !== this.clashes) clashes.innerHTML = said.clashes;
    if (hadFocus) this.form.querySelector("[name=choose], #blocks, textarea, input:not([type=hidden])").focus();
    Object.assign(this, { clashes: said.clashes, hasClash: said.clashes !== "" });
    this.form.querySelector("[data-problem]").replaceChildren();
    for (const input of document.querySelectorAll(`[data-revision-of="${this.form.dataset.part}"]`)) input.value = said.revision;
    this.tell(said.said);
  }

  async failed(answer, said) {
    const status = answer?.status ?? 0;
    const isOfSession = answer?.type === "opaqueredirect" || answer?.headers.get("X-Saanphaen-Problem") === "session";
    if (OF_THE_LINE.has(status) && !isOfSession) document.dispatchEvent(new Event("htmx:sendError")); // line.js says so
    if (isOfSession) await renewToken();
    const mayPass = isOfSession || status < 400 || status >= 500 || status === 429;
    if (mayPass) this.saveIn(TRIES_AGAIN);
    else this.unanswered = null;
    if (!said?.title) return;
    const notice = Object.assign(document.createElement("p"), { className: "notice notice-late", role: "alert", textContent: [said.title, said.detail].join(" ") });
    const place = this.form.querySelector("[data-problem]");
    if (place.textContent !== notice.textContent) place.replaceChildren(notice);
  }

  // Nothing is written into a field under somebody's hands: how it was read is shown once they leave it.
  left(key) {
    if (!(key in this.fields)) return;
    const back = this.shownBack[key];
    if (this.isChanged) this.save();
    else if (back) {
      this.fields[key].set(back.text);
      this.base[key] = back.base;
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

async function renewToken() {
  const answer = await fetch(document.documentElement.dataset.tokenUrl, { redirect: "manual", cache: "no-store" }).catch(() => null);
  const token = answer?.ok && (await answer.json().catch(() => null))?.token;
  if (!token) return;
  document.querySelector('meta[name="csrf-token"]').content = token;
  for (const input of document.querySelectorAll('input[name="csrf_token"]')) input.value = token;
}
