// @ts-check
// The dialog that adds or edits a step, on the canvas and in the list. The server draws its fields and writes its sentences.
import { reportEndedSession } from "../app/sessions.js";
import { askBeforeLeaving } from "../compat/leaving.js";
import { storeDialog, takeStoredDialog } from "./kept-dialog.js";
import { adaptToPlace } from "./other-place.js";

/** @typedef {Record<string, string | string[]>} Fields */
/** @typedef {{ field?: string, message?: string }} InputError */
/** @typedef {InputError & { html?: string, sentences?: string[], impact?: string, url?: string, more_errors?: InputError[] }} Reply */
/** @typedef {{ act: string, step: string }} Place */
/** @typedef {{ nodes: Node[], place: Place, initialValues: string }} Entries The fields of a dialog that was closed unsaved. */

const PREVIEW_DELAY_MS = 300;
const CONTROLS = "input, select, textarea";

/** @type {(parent: ParentNode, selector: string) => HTMLInputElement[]} */
const findAll = (parent, selector) => /** @type {HTMLInputElement[]} */ (Array.from(parent.querySelectorAll(selector)));
/** @type {(template: Element) => DocumentFragment} */
const copyOf = (template) => document.importNode(/** @type {HTMLTemplateElement} */ (template).content, true);

/**
 * Return the values of the inputs that are not hidden.
 * @param {HTMLElement} form
 */
function readFields(form) {
  /** @type {Record<string, string[]>} */
  const fields = {};
  for (const control of findAll(form, CONTROLS)) {
    if (!control.name || control.closest("[hidden]") || (control.type === "checkbox" && !control.checked)) continue;
    fields[control.name] = [...(fields[control.name] ?? []), control.value];
  }
  return fields;
}

/**
 * Number the inputs of repeated rows, and show only the parts that apply to the present choices.
 * @param {HTMLElement} form
 */
function arrange(form) {
  for (const setting of findAll(form, "[data-setting]")) {
    findAll(setting, ":scope > .step-row").forEach((row, number) => {
      for (const control of findAll(row, "[data-column]")) control.name = `${setting.dataset.setting}.${number}.${control.dataset.column}`;
    });
  }
  // A step without any due date cannot be late.
  const dueKinds = findAll(form, "select[name$=due_kind]");
  for (const row of findAll(form, "[data-if-due]")) row.hidden = dueKinds.every(({ value }) => !value);
  for (const part of findAll(form, "[data-if]")) {
    const fields = readFields(form);
    const chosen = (part.dataset.if ?? "").split(" ").flatMap((name) => fields[name] ?? []);
    part.hidden = !chosen.some((value) => part.dataset.is?.split(" ").includes(value));
    // A hidden option gives way to another with its value, or else to the next one, as "any" does for a notice.
    if (part.hidden && part.matches("option:checked")) {
      const twin = findAll(part.parentElement ?? part, "option").find((option) => option !== part && option.value === part.value);
      Object.assign(twin ?? part.nextElementSibling ?? {}, { selected: true });
    }
  }
  for (const days of findAll(form, "[data-step-days]")) {
    days.hidden = !/-days$|^months$/.test(/** @type {HTMLSelectElement} */ (days.nextElementSibling).value);
  }
}

/**
 * Add or remove an entry of a list, and keep the focus nearby.
 * @param {Element} button
 */
function changeList(button) {
  const template = button.previousElementSibling;
  if (button.matches("[data-step-add]") && template) {
    const entry = copyOf(template);
    const [control] = findAll(entry, CONTROLS);
    template.before(entry);
    control.focus();
    return;
  }
  const entry = button.closest("[data-step-entry]");
  if (!entry?.parentElement) return;
  findAll(entry.parentElement, ":scope > [data-step-add]")[0].focus();
  entry.remove();
}

/**
 * Start the dialog.
 * @param {string} file The name of the diagram.
 * @param {(fields: Fields) => unknown} onSubmit Makes the edit.
 */
export function startStepDialog(file, onSubmit) {
  const dialog = /** @type {HTMLDialogElement} */ (document.getElementById("step-dialog"));
  const [form] = findAll(dialog, "form");
  const [error] = findAll(dialog, "#step-error");
  const [body] = findAll(dialog, "[data-step-fields]");
  const url = dialog.dataset.url ?? "";
  /** @type {Map<string, Entries>} The key is the request that opened the dialog. */
  const keptEntries = new Map();
  /** @type {Place} */
  let place = { act: "", step: "" };
  let openedAs = "";
  let initialValues = "";
  let hasEntries = false;
  let previewTimer = 0;
  let isStored = false;
  const storageKey = `step-dialog:${document.documentElement.dataset.person}:${url}:${file}`;
  const left = takeStoredDialog(storageKey);
  if (left) keptEntries.set(`${left.place.act}:${left.place.step}`, left);
  /** The dialog that the user left for the step's form, if they have come back from there. */
  const leftAt = left?.place.step === new URLSearchParams(location.search).get("step") ? left.place : undefined;

  /** @type {(request: Promise<Response>) => Promise<Reply>} */
  const readReply = async (request) => {
    const response = await request.catch(() => null);
    if (response && reportEndedSession(response)) return { message: dialog.dataset.signedOut };
    const reply = (await response?.json().catch(() => null)) ?? {};
    return ["html", "sentences", "url"].some((key) => key in reply) ? reply : { ...reply, message: reply.message ?? dialog.dataset.failed };
  };

  /** @param {Fields} fields */
  function post(fields) {
    const pairs = Object.entries({ file, ...fields }).flatMap(([name, values]) => [values].flat().map((value) => [name, value]));
    const token = document.querySelector('meta[name="csrf-token"]')?.getAttribute("content") ?? "";
    return readReply(fetch(url, { method: "POST", headers: { "X-CSRFToken": token }, body: new URLSearchParams(pairs) }));
  }

  async function preview() {
    const timer = previewTimer;
    if (!dialog.open) return;
    const { sentences, impact, message } = await post({ ...readFields(form), ...place, preview: "1" });
    if (timer !== previewTimer) return; // The user has changed something since.
    const paragraphs = (sentences ?? [message]).map((textContent) => Object.assign(document.createElement("p"), { textContent }));
    findAll(form, "[data-step-sentences]")[0].replaceChildren(...paragraphs);
    findAll(form, "[data-step-impact]")[0].innerHTML = impact ?? "";
    findAll(form, ".step-outcome")[0].removeAttribute("aria-busy");
  }

  function clearError() {
    error.hidden = true;
    body.after(error);
    for (const copy of findAll(form, ".step-error:not(#step-error)")) copy.remove();
    for (const control of findAll(form, ".is-invalid")) {
      control.classList.remove("is-invalid");
      control.removeAttribute("aria-invalid");
      control.removeAttribute("aria-describedby");
    }
  }

  /**
   * Show a message at its input, and return that input.
   * @param {HTMLElement} notice
   * @param {InputError} inputError
   */
  function markInput(notice, { field, message }) {
    const controls = findAll(form, CONTROLS).filter((control) => control.name === field && !control.closest("[hidden]"));
    const control = controls.find(({ value }) => !value) ?? controls[0];
    findAll(notice, "p")[0].textContent = message ?? "";
    notice.hidden = false;
    if (control) {
      control.closest(".step-line")?.append(notice);
      control.classList.add("is-invalid");
      control.setAttribute("aria-invalid", "true");
      control.setAttribute("aria-describedby", notice.id);
    }
    return control;
  }

  /** @param {Reply} reply */
  function showError(reply) {
    clearError();
    markInput(error, reply)?.focus();
    reply.more_errors?.forEach((inputError, number) => {
      const notice = /** @type {HTMLElement} */ (error.cloneNode(true));
      notice.id = `${error.id}-${number}`;
      body.after(notice);
      markInput(notice, inputError);
    });
    error.scrollIntoView({ block: "center" });
  }

  function onChanged() {
    hasEntries = true;
    clearError();
    arrange(form);
    findAll(form, ".step-outcome")[0].setAttribute("aria-busy", "true");
    clearTimeout(previewTimer);
    previewTimer = window.setTimeout(preview, PREVIEW_DELAY_MS);
  }

  /** @type {(request: Place) => Promise<Reply>} */
  const fetchFields = (request) => readReply(fetch(`${url}?${new URLSearchParams({ file, editor: dialog.dataset.openedIn ?? "", ...request })}`));

  /** Keep what was entered until the same dialog is opened again. */
  function keepEntries() {
    clearError();
    if (hasEntries) keptEntries.set(openedAs, { nodes: [...body.childNodes], place, initialValues });
  }

  /**
   * Replace the fresh fields with those that were kept, unless they would undo a later change of the step.
   * @param {Entries} entries
   * @param {string} html The fresh fields.
   */
  function restoreEntries(entries, html) {
    const isNew = place.act !== "change";
    if (!isNew && entries.initialValues !== initialValues) return;
    const formLink = body.querySelector("[data-form-link]"); // The step may have got a form since.
    body.replaceChildren(...entries.nodes);
    if (formLink) body.querySelector("[data-form-link]")?.replaceWith(formLink);
    if (isNew) adaptToPlace(body, html);
    onChanged();
  }

  /**
   * Open the dialog, or return the reason why the step allows no such edit.
   * @param {Place} request
   * @param {boolean} isMove Whether the open dialog only moves its new step to another place.
   */
  async function open(request, isMove = false) {
    const key = `${request.act}:${request.step}`;
    const entries = isMove ? undefined : keptEntries.get(key);
    let target = entries?.place ?? request;
    let reply = await fetchFields(target);
    if (reply.message && entries) {
      target = request; // The place that the user had chosen may have been removed since.
      reply = await fetchFields(target);
    }
    if (reply.message) return reply.message;
    place = target;
    if (isMove) {
      adaptToPlace(body, reply.html ?? "");
      onChanged();
      return "";
    }
    previewTimer = 0;
    clearError();
    body.innerHTML = reply.html ?? "";
    const [submit] = findAll(form, "[type=submit]");
    submit.textContent = submit.dataset[request.act === "change" ? "changeLabel" : "insertLabel"] ?? "";
    arrange(form);
    openedAs = key;
    initialValues = JSON.stringify(readFields(form));
    hasEntries = false;
    keptEntries.delete(key);
    if (entries) restoreEntries(entries, reply.html ?? "");
    if (!dialog.open) dialog.showModal();
    findAll(form, "[name=name]")[0]?.focus();
    return "";
  }

  form.addEventListener("input", (event) => {
    const control = /** @type {HTMLInputElement} */ (event.target);
    if (control.name === "return_to") control.dataset.chosen = "true";
    if (control.dataset.column === "subject") {
      const templates = findAll(form, "[data-subject]").filter(({ dataset }) => dataset.subject === control.value);
      control.nextElementSibling?.replaceChildren(...templates.map(copyOf));
    }
    onChanged();
  });
  form.addEventListener("click", (event) => {
    const button = /** @type {Element} */ (event.target).closest("[data-step-add], [data-step-remove]");
    if (!button) return;
    changeList(button);
    onChanged();
  });
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    event.stopPropagation();
    const [submit] = findAll(form, "[type=submit]");
    if (submit.hasAttribute("aria-busy")) return;
    const label = submit.textContent;
    submit.textContent = submit.dataset.busyLabel ?? label;
    submit.setAttribute("aria-busy", "true");
    try {
      await onSubmit({ ...readFields(form), ...place });
    } finally {
      if (submit.textContent === submit.dataset.busyLabel) submit.textContent = label;
      submit.removeAttribute("aria-busy");
    }
  });
  // A click beside the dialog must not discard what was entered.
  dialog.addEventListener("click", (event) => {
    if (event.target === dialog) event.stopPropagation();
  });
  dialog.addEventListener("cancel", keepEntries);
  form.addEventListener("click", (event) => {
    const opensAnotherTab = event.ctrlKey || event.metaKey || event.shiftKey;
    if (opensAnotherTab || !(/** @type {Element} */ (event.target).closest("[data-form-link]"))) return;
    clearError();
    storeDialog(storageKey, body, { place, initialValues });
    isStored = true;
  });
  window.addEventListener("beforeunload", (event) => {
    if (dialog.open && hasEntries && !isStored) askBeforeLeaving(event);
  });
  // The browser's Back may bring the page as it was left, with the dialog still open.
  window.addEventListener("pageshow", ({ persisted }) => {
    if (persisted) takeStoredDialog(storageKey);
    isStored = false;
  });
  return { dialog, open, currentPlace: () => place, keepEntries, leftAt, post, readReply, showError };
}
