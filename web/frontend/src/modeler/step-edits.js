// Inserts a step or an approval beside the selected step, or removes that step. The server makes the edit (workflows/processes/step_edits).
import { is, isAny } from "bpmn-js/lib/util/ModelUtil";
import { addTranslations } from "../viewer/names.js";
import { startHistory } from "./history.js";
import { postDiagram } from "./saving.js";
import { showShape } from "./view.js";
import { flowsIn, flowsOut } from "./ways.js";

const AFTER_OTHER_PROVIDERS = 400;
const BEFORE_DEFAULT_KEYS = 2000;
const isStep = (shape) => is(shape, "bpmn:FlowNode") && !shape.labelTarget;
const leavesGap = (shape) => is(shape, "bpmn:Activity") && flowsIn(shape).length > 0 && flowsOut(shape).length === 1;
const isJoin = (shape) => isAny(shape, ["bpmn:ParallelGateway", "bpmn:InclusiveGateway", "bpmn:ComplexGateway"]) && flowsIn(shape).length > 1;

export function startStepEdits({ modeler, place: container, settings, saving }) {
  const [dialog, result, error] = ["#step-dialog", "[data-step-result]", "#step-error"].map((name) => document.querySelector(name));
  const form = dialog.querySelector("form");
  const replace = startHistory(modeler, saving.changeForms);
  let pendingEdit;
  let busy = false;

  const showMessage = ({ html, message }) => {
    Object.assign(result.querySelector("[data-step-message]"), html ? { innerHTML: html } : { textContent: message ?? "" });
    result.hidden = !(html || message);
  };
  const readReply = async (request) => {
    const reply = await request.then((response) => response.json()).catch(() => ({}));
    return "html" in reply ? reply : { ...reply, message: reply.message ?? dialog.dataset.failed };
  };
  // The canvas takes no input meanwhile, because the server's answer would overwrite it.
  const exclusively = (work) => async (fields) => {
    if (busy) return;
    busy = container.inert = true;
    try {
      await saving.saved();
      await work(fields);
    } finally {
      busy = container.inert = false;
      if (!dialog.open) modeler.get("canvas").focus();
    }
  };
  const showRelevant = () => {
    for (const part of form.querySelectorAll("[data-if]")) part.hidden = !part.dataset.is.split(" ").includes(form.elements[part.dataset.if].value);
  };
  const showError = ({ field, message }) => {
    error.querySelector("p").textContent = message;
    error.hidden = false;
    for (const input of form.elements) {
      input.classList.toggle("is-invalid", input.name === field && Boolean(field));
      input.ariaInvalid = input.classList.contains("is-invalid") ? "true" : null;
    }
    form.elements[field]?.focus();
  };

  const open = exclusively(async (fields) => {
    const reply = await readReply(fetch(`${dialog.dataset.url}?${new URLSearchParams({ file: settings.file, ...fields })}`));
    if (reply.message) return showMessage(reply);
    pendingEdit = fields;
    form.querySelector("[data-step-fields]").innerHTML = reply.html;
    error.hidden = true;
    showRelevant();
    return dialog.showModal();
  });
  const edit = exclusively(async (fields) => {
    const reply = await saving.paused(async () => {
      const { xml } = await modeler.saveXML({ format: true });
      const edited = await readReply(postDiagram(dialog.dataset.url, settings.file, { xml, revision: 0, ...fields }));
      if (edited.message) return edited;
      addTranslations(edited.translations);
      Object.assign(settings.levels, edited.levels);
      await replace(edited);
      for (const list of ["roles", "forms"]) settings.choices[list].splice(0, Infinity, ...edited.choices[list]);
      return edited;
    });
    if (reply.message) return dialog.open ? showError(reply) : showMessage(reply);
    dialog.close();
    showShape(modeler, reply.step);
    saving.saved();
    return showMessage(reply);
  });
  const remove = (shape) => void edit({ act: "remove", step: shape.id });

  function insertEntry(action, shape) {
    const button = Object.assign(document.createElement("button"), { type: "button", className: "entry step-insert", textContent: `+ ${dialog.dataset[`${action}Label`]}` });
    return { group: "insert", html: button.outerHTML, title: dialog.dataset[action], action: { click: () => void open({ act: action, step: shape.id }) } };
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
    edit({ ...Object.fromEntries(new FormData(form)), ...pendingEdit });
  });
  container.querySelector("[data-canvas]").append(result);
  result.querySelector("button").addEventListener("click", () => showMessage({}));
  modeler.on("commandStack.changed", () => showMessage({}));
}
