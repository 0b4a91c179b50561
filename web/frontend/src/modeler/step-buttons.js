// @ts-check
// The buttons on the canvas that need no knowledge of BPMN: a plus on an arrow, and the tools of the selected step.
import { is, isAny } from "bpmn-js/lib/util/ModelUtil";
import { getBBox } from "diagram-js/lib/util/Elements";
import { flowsIn, flowsOut } from "./ways.js";

/** @typedef {{ act: string, step: string }} Request */

const PLUS_RADIUS = 12;
const SMALLEST_ZOOM = 0.6;
/** @type {(shape: any) => boolean} */
const isPeoplesStep = (shape) => isAny(shape, ["bpmn:UserTask", "bpmn:CallActivity"]);
/** @type {(shape: any) => boolean} */
export const isJoin = (shape) => isAny(shape, ["bpmn:ParallelGateway", "bpmn:InclusiveGateway", "bpmn:ComplexGateway"]) && flowsIn(shape).length > 1;
/** @type {(selector: string) => HTMLElement} */
const copyOf = (selector) => /** @type {HTMLElement} */ (/** @type {HTMLTemplateElement} */ (document.querySelector(selector)).content.firstElementChild?.cloneNode(true));

/**
 * Return the edit that puts a step on an arrow. There is none between a decision and its gateway, or on a return.
 * @param {any} flow
 * @returns {Request | undefined}
 */
function insertionOn({ source, target, businessObject }) {
  if (isPeoplesStep(target) && flowsIn(target).length === 1) return { act: "before", step: target.id };
  const leadsOn = flowsOut(source).length === 1 && !isAny(target, ["bpmn:Gateway", "bpmn:ServiceTask"]);
  if (leadsOn && (isPeoplesStep(source) || is(source, "bpmn:StartEvent"))) return { act: "after", step: source.id };
  if (isJoin(source) && flowsOut(source).length === 1) return { act: "after", step: source.id };
  if (isPeoplesStep(target) && source.businessObject.default === businessObject) return { act: "before", step: target.id };
  return undefined;
}

/**
 * Return the middle of an arrow's longest segment.
 * @param {{ x: number, y: number }[]} points
 */
function middleOf(points) {
  const segments = points.slice(1).map((end, index) => {
    const start = points[index];
    return { x: (start.x + end.x) / 2, y: (start.y + end.y) / 2, length: Math.hypot(end.x - start.x, end.y - start.y) };
  });
  return segments.sort((first, second) => second.length - first.length)[0];
}

/**
 * Put a plus on each arrow that can take a step.
 * @param {any} modeler
 * @param {(request: Request) => unknown} open Opens the step dialog.
 */
export function startArrowPluses(modeler, open) {
  const overlays = modeler.get("overlays");
  function draw() {
    overlays.remove({ type: "plus" });
    for (const flow of modeler.get("elementRegistry").filter((/** @type {any} */ shape) => shape.type === "bpmn:SequenceFlow")) {
      const request = flow.source && flow.target && insertionOn(flow);
      if (!request) continue;
      const html = copyOf("[data-arrow-plus]");
      html.addEventListener("click", () => open(request));
      const middle = middleOf(flow.waypoints);
      const box = getBBox(flow);
      const position = { left: middle.x - box.x - PLUS_RADIUS, top: middle.y - box.y - PLUS_RADIUS };
      overlays.add(flow, "plus", { position, html, show: { minZoom: SMALLEST_ZOOM } });
    }
  }
  modeler.on(["import.done", "commandStack.changed"], draw);
  draw();
}

/**
 * Show buttons above the selected element.
 * @param {any} modeler
 * @param {(shape: any) => Record<string, false | (() => unknown)>} actionsOf Returns the edits that a shape allows.
 */
export function startStepTools(modeler, actionsOf) {
  const overlays = modeler.get("overlays");
  function draw() {
    overlays.remove({ type: "tools" });
    const [shape, ...others] = modeler.get("selection").get();
    if (!shape?.parent || others.length || modeler.get("elementRegistry").get(shape.id) !== shape) return;
    /** @type {ReturnType<typeof actionsOf>} */
    const actions = { ...actionsOf(shape), tools: () => modeler.get("eventBus").fire("editor.reveal", { tools: true }) };
    const html = copyOf("[data-step-tools]");
    for (const button of html.querySelectorAll("button")) {
      const action = actions[button.dataset.stepAct ?? ""];
      if (action) button.addEventListener("click", action);
      else button.remove();
    }
    overlays.add(shape, "tools", { position: { top: -12, left: 0 }, html, scale: false });
  }
  modeler.on("selection.changed", draw);
}
