// Inserts a step or an approval beside the selected step, or changes or removes that step. The server makes the edit (workflows/processes/step_edits).
import { is } from "bpmn-js/lib/util/ModelUtil";
import { startStepDialog } from "../steps/step-dialog.js";
import { addTranslations } from "../viewer/names.js";
import { fixedNotes } from "./contract.js";
import { extensionOf } from "./extensions.js";
import { startHistory } from "./history.js";
import { postDiagram } from "./saving.js";
import { isJoin, startArrowPluses, startStepTools } from "./step-buttons.js";
import { startStepPlaces } from "./step-places.js";
import { showShape } from "./view.js";
import { flowsIn, flowsOut } from "./ways.js";

const AFTER_OTHER_PROVIDERS = 400;
const BEFORE_DEFAULT_KEYS = 2000;
const PLAN_FACTS = "saanphaen.plan_facts";
const isStep = (shape) => is(shape, "bpmn:FlowNode") && !shape.labelTarget;
const leavesGap = (shape) => is(shape, "bpmn:Activity") && flowsIn(shape).length > 0 && flowsOut(shape).length === 1;
const workOf = (shape) => extensionOf(shape, "zeebe:TaskDefinition")?.get("type");
export const isNotice = (shape) => workOf(shape) === "saanphaen.notify";
const hasDialog = (shape) => is(shape, "bpmn:UserTask") || isNotice(shape);
const lacksTotal = (flow) =>
  is(flow.source, "bpmn:ExclusiveGateway") && /\bplan_total\b/.test(flow.businessObject.conditionExpression?.body ?? "") && flowsIn(flow.source).some(({ source }) => workOf(source) !== PLAN_FACTS);

export function startStepEdits({ modeler, place: container, settings, saving }) {
  const result = document.querySelector("[data-step-result]");
  const { dialog, open: openDialog, currentPlace, keepEntries, leftAt, readReply, showError } = startStepDialog(settings.file, (fields) => edit(fields));
  const replace = startHistory(modeler, saving.changeForms);
  const map = container.querySelector("[data-map]");
  const shapes = modeler.get("elementRegistry");
  const places = startStepPlaces(map, dialog, (request) => open(request));
  const reasonsToStay = (shape) => fixedNotes(settings.contract, shape).filter((note) => note.must_stay);
  const isRemovable = (shape) => leavesGap(shape) && !reasonsToStay(shape).length;
  // A law can change, so the expert tools still delete a step that only the law requires.
  const whyItStays = (shape) => reasonsToStay(shape).find((note) => note !== settings.contract.laws[shape.id]);
  let busy = false;
  let openRequest;

  const showMessage = ({ html, message }) => {
    Object.assign(result.querySelector("[data-step-message]"), html ? { innerHTML: html } : { textContent: message ?? "" });
    result.hidden = !(html || message);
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
      if (!dialog.open) returnFocus(fields.step);
    }
  };

  const returnFocus = (step) => {
    if (container.dataset.view !== "whole") return modeler.get("canvas").focus();
    return (map.querySelector(`[data-open-step="${CSS.escape(step)}"]`) ?? container.querySelector("h1")).focus();
  };

  const open = exclusively(async (request) => {
    dialog.dataset.openedIn = container.dataset.view;
    const message = await openDialog(request, dialog.open);
    if (!message) openRequest = currentPlace();
    if (!dialog.open) return showMessage({ message });
    places.show(openRequest);
    const isChange = openRequest.act === "change";
    dialog.querySelector("[data-show-step]").hidden = !isChange;
    dialog.querySelector("[data-remove-step]").hidden = !(isChange && isRemovable(shapes.get(openRequest.step)));
    return message ? showError({ message }) : showMessage({});
  });
  const edit = exclusively(async (fields) => {
    const reply = await saving.paused(async () => {
      const { xml } = await modeler.saveXML({ format: true });
      const edited = await readReply(postDiagram(dialog.dataset.url, settings.file, { xml, revision: 0, ...fields }));
      if (edited.message) return edited;
      addTranslations(edited.translations);
      Object.assign(settings.levels, edited.levels);
      Object.assign(settings.summaries, edited.summaries);
      await replace(edited);
      for (const list of ["roles", "forms"]) settings.choices[list].splice(0, Infinity, ...edited.choices[list]);
      return edited;
    });
    if (reply.message) return dialog.open ? showError(reply) : showMessage(reply);
    dialog.close();
    showShape(modeler, reply.step, false);
    const saved = saving.saved();
    if (container.dataset.view === "whole") await saved; // which brings the new view of the whole process
    fields.step = reply.step;
    return showMessage(reply);
  });
  const remove = (shape) => void edit({ act: "remove", step: shape.id });

  function insertEntry(action, shape) {
    const button = Object.assign(document.createElement("button"), { type: "button", className: "entry step-insert", textContent: action === "change" ? dialog.dataset.change : `+ ${dialog.dataset[`${action}Label`]}` });
    return { group: "insert", html: button.outerHTML, title: dialog.dataset[action], action: { click: () => void open({ act: action, step: shape.id }) } };
  }
  modeler.get("contextPad").registerProvider(AFTER_OTHER_PROVIDERS, {
    getContextPadEntries: (shape) => (entries) => {
      if (!isStep(shape)) return entries;
      const inserts = {};
      if (hasDialog(shape)) inserts["step.change"] = insertEntry("change", shape);
      if (flowsIn(shape).length && !isJoin(shape)) inserts["insert.before"] = insertEntry("before", shape);
      if (entries["append.append-task"] && (isJoin(shape) || !is(shape, "bpmn:Gateway")) && flowsOut(shape).length <= 1) {
        inserts["insert.after"] = insertEntry("after", shape);
        delete entries["append.append-task"]; // it remains where it starts a new branch
      }
      if (whyItStays(shape)) delete entries.delete;
      if (entries.delete && leavesGap(shape)) Object.assign(entries.delete, { title: dialog.dataset.remove, action: { click: () => remove(shape) } });
      return { ...inserts, ...entries };
    },
  });
  modeler.get("keyboard").addListener(BEFORE_DEFAULT_KEYS, ({ keyEvent }) => {
    const selected = modeler.get("selection").get();
    if (!["Delete", "Backspace"].includes(keyEvent.key) || selected.length !== 1) return undefined;
    const note = whyItStays(selected[0]);
    if (note) showMessage({ message: `${note.what} ${note.why}` });
    else if (leavesGap(selected[0])) remove(selected[0]);
    else return undefined;
    return true;
  });

  modeler.on("step.edit", ({ element }) => void open({ act: "change", step: element.id }));
  // A condition on the plan's total needs a step that reads the total first.
  modeler.on("commandStack.element.updateModdleProperties.postExecuted", ({ context: { element } }) => {
    if (lacksTotal(element) && settings.choices.work.some(({ value }) => value === PLAN_FACTS)) setTimeout(() => edit({ act: "total", step: element.id }));
  });
  startArrowPluses(modeler, open);
  startStepTools(modeler, (shape) => ({
    change: hasDialog(shape) && (() => open({ act: "change", step: shape.id })),
    after: isStep(shape) && !is(shape, "bpmn:EndEvent") && !flowsOut(shape).length && (() => open({ act: "after", step: shape.id })),
    remove: isRemovable(shape) && (() => remove(shape)),
  }));

  // A new step goes after the selected one, or else to the likeliest place in the chosen stage or in the process.
  function placeForNewStep(button) {
    const isOnCanvas = container.dataset.view !== "whole";
    const [selected] = isOnCanvas ? modeler.get("selection").get() : [];
    if (is(selected, "bpmn:Activity") && flowsOut(selected).length <= 1) return { act: "after", step: selected.id };
    const shownStage = isOnCanvas ? container.querySelector("[data-stage][aria-pressed=true]")?.id.slice("show-".length) : undefined;
    const start = shapes.find(({ type }) => type === "bpmn:StartEvent");
    return places.suggest(button.closest("[data-map-stage]")?.dataset.mapStage ?? shownStage) ?? places.suggest() ?? { act: "after", step: start?.id ?? "" };
  }
  container.addEventListener("click", ({ target }) => {
    const button = target.closest("[data-add-step]");
    if (button) open(placeForNewStep(button));
  });
  modeler.on("map.step", ({ element }) => {
    if (!hasDialog(element)) return undefined;
    open({ act: "change", step: element.id });
    return false;
  });
  dialog.addEventListener("close", () => busy || returnFocus(openRequest.step));
  dialog.querySelector("[data-remove-step]").addEventListener("click", () => remove(shapes.get(openRequest.step)));
  dialog.querySelector("[data-show-step]").addEventListener("click", () => {
    keepEntries();
    dialog.close();
    showShape(modeler, openRequest.step);
  });
  result.querySelector("button").addEventListener("click", () => showMessage({}));
  modeler.on("commandStack.changed", () => showMessage({}));
  if (leftAt) open(leftAt);
}
