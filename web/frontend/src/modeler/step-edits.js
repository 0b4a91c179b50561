// Inserts a step or an approval beside the selected step, or removes that step. The server makes the edit (workflows/processes/step_edits).
import { is, isAny } from "bpmn-js/lib/util/ModelUtil";
import { addTranslations } from "../viewer/names.js";
import { startHistory } from "./history.js";
import { sendDrawn } from "./saving.js";
import { showShape } from "./view.js";
import { flowsIn, flowsOut } from "./ways.js";

const AFTER_OTHER_PROVIDERS = 400;
const BEFORE_DEFAULT_KEYS = 2000;
const isStep = (shape) => is(shape, "bpmn:FlowNode") && !shape.labelTarget;
const leavesGap = (shape) => is(shape, "bpmn:Activity") && flowsIn(shape).length > 0 && flowsOut(shape).length === 1;
const isJoin = (shape) => isAny(shape, ["bpmn:ParallelGateway", "bpmn:InclusiveGateway", "bpmn:ComplexGateway"]) && flowsIn(shape).length > 1;

export function startStepEdits({ modeler, place, settings, saving }) {
  const [dialog, result, error] = ["#step-dialog", "[data-step-result]", "#step-error"].map((name) => document.querySelector(name));
  const form = dialog.querySelector("form");
  const replace = startHistory(modeler, saving.changeForms);
  let chosen;
  let busy = false;

  const tell = ({ html, message }) => {
    Object.assign(result.querySelector("[data-step-message]"), html ? { innerHTML: html } : { textContent: message ?? "" });
    result.hidden = !(html || message);
  };
  const answerOf = async (request) => {
    const answer = await request.then((response) => response.json()).catch(() => ({}));
    return "html" in answer ? answer : { ...answer, message: answer.message ?? dialog.dataset.failed };
  };
  // The canvas takes no input meanwhile, because the server's answer would overwrite it.
  const exclusively = (work) => async (fields) => {
    if (busy) return;
    busy = place.inert = true;
    try {
      await saving.saved();
      await work(fields);
    } finally {
      busy = place.inert = false;
      if (!dialog.open) modeler.get("canvas").focus();
    }
  };
  const showRelevant = () => {
    for (const part of form.querySelectorAll("[data-if]")) part.hidden = !part.dataset.is.split(" ").includes(form.elements[part.dataset.if].value);
  };
  const showError = ({ field, message }) => {
    Object.assign(error, { textContent: message, hidden: false });
    for (const input of form.elements) {
      input.classList.toggle("is-invalid", input.name === field && Boolean(field));
      input.ariaInvalid = input.classList.contains("is-invalid") ? "true" : null;
    }
    form.elements[field]?.focus();
  };

  const open = exclusively(async (fields) => {
    const answer = await answerOf(fetch(`${dialog.dataset.url}?${new URLSearchParams({ file: settings.file, ...fields })}`));
    if (answer.message) return tell(answer);
    chosen = fields;
    form.querySelector("[data-step-fields]").innerHTML = answer.html;
    error.hidden = true;
    showRelevant();
    return dialog.showModal();
  });
  const edit = exclusively(async (fields) => {
    const answer = await saving.paused(async () => {
      const { xml } = await modeler.saveXML({ format: true });
      const edited = await answerOf(sendDrawn(dialog.dataset.url, settings.file, { xml, revision: 0, ...fields }));
      if (edited.message) return edited;
      addTranslations(edited.translations);
      Object.assign(settings.levels, edited.levels);
      await replace(edited);
      for (const list of ["roles", "forms"]) settings.choices[list].splice(0, Infinity, ...edited.choices[list]);
      return edited;
    });
    if (answer.message) return dialog.open ? showError(answer) : tell(answer);
    dialog.close();
    showShape(modeler, answer.step);
    saving.saved();
    return tell(answer);
  });
  const remove = (shape) => void edit({ act: "remove", step: shape.id });

  function insertEntry(act, shape) {
    const button = Object.assign(document.createElement("button"), { type: "button", className: "entry step-insert", textContent: `+ ${dialog.dataset[`${act}Label`]}` });
    return { group: "insert", html: button.outerHTML, title: dialog.dataset[act], action: { click: () => void open({ act, step: shape.id }) } };
  }
  modeler.get("contextPad").registerProvider(AFTER_OTHER_PROVIDERS, {
    getContextPadEntries: (shape) => (entries) => {
      if (!isStep(shape)) return entries;
      const inserts = {};
      if (flowsIn(shape).length && !isJoin(shape)) inserts["insert.before"] = insertEntry("before", shape);
      if (entries["append.append-task"] && !is(shape, "bpmn:Gateway") && flowsOut(shape).length <= 1) {
        inserts["insert.after"] = insertEntry("after", shape);
        delete entries["append.append-task"]; // it remains where it starts a new branch
      }
      if (entries.delete && leavesGap(shape)) Object.assign(entries.delete, { title: dialog.dataset.remove, action: { click: () => remove(shape) } });
      return { ...inserts, ...entries };
    },
  });
  modeler.get("keyboard").addListener(BEFORE_DEFAULT_KEYS, ({ keyEvent }) => {
    const selected = modeler.get("selection").get();
    if (!["Delete", "Backspace"].includes(keyEvent.key) || selected.length !== 1 || !leavesGap(selected[0])) return undefined;
    remove(selected[0]);
    return true;
  });

  form.addEventListener("change", showRelevant);
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    event.stopPropagation();
    edit({ ...Object.fromEntries(new FormData(form)), ...chosen });
  });
  place.querySelector("[data-canvas]").append(result);
  result.querySelector("button").addEventListener("click", () => tell({}));
  modeler.on("commandStack.changed", () => tell({}));
}
