// The actions of a shipped process, and what is fixed about its steps (web/processes/text/fixed_steps.py).
import { getBusinessObject, is } from "bpmn-js/lib/util/ModelUtil";
import { extensionOf } from "./extensions.js";
import { withCurrentValue } from "./pickers.js";

const ACTION = "saanphaen:action";

function isBound(contract, element) {
  let node = getBusinessObject(element);
  if (element.labelTarget || !is(node, "bpmn:FlowNode")) return false;
  while (node && !is(node, "bpmn:Process")) node = node.$parent;
  return node?.id === contract.process;
}

// As `Contract.action_at`: the attribute decides, then the step's shipped ID, then its job type.
function actionOf({ actions }, element) {
  const findAction = (name) => actions.find(({ value }) => value === name);
  const attribute = getBusinessObject(element).get(ACTION);
  if (attribute !== undefined) return findAction(attribute);
  return actions.find(({ step }) => step === element.id) ?? findAction(extensionOf(element, "zeebe:TaskDefinition")?.get("type"));
}

const actionName = (contract, element) => getBusinessObject(element).get(ACTION) ?? actionOf(contract, element)?.value ?? "";

/** Return what is fixed about a step, each as `{ what, why }`. */
export function fixedNotes(contract, element) {
  if (!isBound(contract, element)) return [];
  const law = contract.laws[element.id];
  return [...(law ? [law] : []), ...(actionOf(contract, element)?.notes ?? [])];
}

/** Describe the field for a task's action. Another kind of step has the field only to remove an action. */
export function actionFields(contract, element, translate) {
  const isTask = is(element, "bpmn:UserTask");
  const actions = isTask && isBound(contract, element) ? contract.actions.filter((action) => action.is_task) : [];
  if (!actions.length && !getBusinessObject(element).get(ACTION)) return [];
  return [
    {
      id: "action",
      label: "What completing it records",
      kind: "select",
      get: (target) => actionName(contract, target),
      // An empty attribute also turns off the action that the step's ID would give it.
      set: ({ modeling }, target, value) => modeling.updateProperties(target, { [ACTION]: value || (isTask ? "" : undefined) }),
      options: (target) => [{ value: "", label: translate("Nothing: it is the office's own step") }, ...withCurrentValue(actions, actionName(contract, target))],
    },
  ];
}

/** Put a badge on every step about which something is fixed, and keep the badges current. */
export function markFixedSteps(modeler, contract) {
  const overlays = modeler.get("overlays");
  const badge = document.querySelector("[data-fixed-badge]").content.firstElementChild;
  const drawBadges = () => {
    overlays.remove({ type: "fixed" });
    for (const shape of modeler.get("elementRegistry").filter((element) => element.parent)) {
      const notes = fixedNotes(contract, shape);
      if (!notes.length) continue;
      const html = Object.assign(badge.cloneNode(true), { title: notes.map(({ what }) => what).join(" ") });
      html.dataset.fixedStep = shape.id;
      html.addEventListener("click", () => modeler.get("selection").select(shape));
      overlays.add(shape.id, "fixed", { position: { bottom: 12, left: -9 }, html });
    }
  };
  modeler.on(["import.done", "commandStack.changed"], drawBadges);
  drawBadges();
}
