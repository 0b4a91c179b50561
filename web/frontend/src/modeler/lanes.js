// Keeps lanes and assignees consistent. Lists the tasks that the server finds in another role's lane, and
// offers to reassign a task that is moved into a lane.
import { getBusinessObject, is } from "bpmn-js/lib/util/ModelUtil";
import { translated } from "../viewer/names.js";
import { showShape } from "./view.js";
import { assigneeExpression, writeGroups } from "./who-fields.js";
import { forBothLevels, readWho } from "./who.js";

const depth = (lane) => (lane?.$parent ? depth(lane.$parent) + 1 : 0);

/** Return the innermost lane that contains a step. */
export const laneOf = (shape) => [...(getBusinessObject(shape).lanes ?? [])].sort((first, second) => depth(first) - depth(second)).at(-1);

/** Return `show(lanes)`, which marks the mismatches that the server reports and returns their list items. */
export function startLanes({ modeler, place: container, roles, editable, shared, levels }) {
  const [shapes, overlays, translate] = ["elementRegistry", "overlays", "translate"].map((name) => modeler.get(name));
  const offer = container.querySelector("[data-lane-offer]");
  const nameOf = (role) => roles.find(({ value }) => value === role)?.label ?? role;
  const lanesByTask = () => new Map(shapes.filter((shape) => is(shape, "bpmn:UserTask")).map((shape) => [shape, laneOf(shape)]));
  let owners = {};
  let previousLanes = lanesByTask();
  let offered;

  // One step of undo, however many steps there are.
  modeler.get("commandStack").registerHandler("steps.give", function AssignHandler() {
    this.preExecute = ({ steps, who }) => {
      for (const step of steps) writeGroups({ modeling: modeler.get("modeling"), bpmnFactory: modeler.get("bpmnFactory") }, step, who);
    };
  });
  const assignSteps = (steps, { who }) => modeler.get("commandStack").execute("steps.give", { steps, who: shared ? forBothLevels(who, levels) : who });
  const ownerOf = (lane) => (Object.hasOwn(owners, lane?.name) ? owners[lane.name] : undefined);

  modeler.on("import.done", () => {
    previousLanes = lanesByTask();
    offer.hidden = true;
  });
  modeler.on("commandStack.changed", ({ trigger }) => {
    const currentLanes = lanesByTask();
    const movedTasks = [...currentLanes].filter(([shape, lane]) => lane !== previousLanes.get(shape) && ownerOf(lane) && ownerOf(lane).role !== readWho(assigneeExpression(shape))?.role);
    const steps = movedTasks.filter(([shape, lane]) => lane === movedTasks[0][1] && (previousLanes.has(shape) || !assigneeExpression(shape))).map(([shape]) => shape);
    previousLanes = currentLanes;
    offer.hidden = !(editable && trigger === "execute" && steps.length);
    if (offer.hidden) return;
    offered = [steps, ownerOf(movedTasks[0][1])];
    const step = steps.map((shape) => translated(getBusinessObject(shape).name) || translate("User task")).join("”, “");
    offer.querySelector("span").textContent = translate("“{step}” is now in the lane “{lane}”. Assign it to {role}?", { step, lane: translated(movedTasks[0][1].name), role: nameOf(offered[1].role) });
  });
  offer.querySelector("[data-yes]").addEventListener("click", () => assignSteps(...offered));
  offer.querySelector("[data-no]").addEventListener("click", () => void (offer.hidden = true));

  function button(textContent, onClick) {
    const element = Object.assign(document.createElement("button"), { type: "button", className: "btn btn-sm btn-quiet", textContent });
    element.addEventListener("click", onClick);
    return element;
  }

  function renderMismatch({ id, lane, text }) {
    const [item, message] = ["li", "div"].map((tag) => document.createElement(tag));
    [item.className, message.textContent] = ["finding", text];
    item.dataset.stray = id;
    item.append(message, button(translate("See it in the diagram"), () => showShape(modeler, id)));
    const owner = owners[lane];
    if (editable) item.append(button(translate("Assign to {role}", { role: nameOf(owner.role) }), () => assignSteps([shapes.get(id)].filter(Boolean), owner)));
    const html = Object.assign(document.createElement("span"), { className: "finding-badge", textContent: "↕", title: text });
    overlays.add(id, "stray", { position: { top: -10, left: -10 }, html });
    return item;
  }

  return (lanes) => {
    owners = lanes.owners;
    overlays.remove({ type: "stray" });
    return lanes.strays.filter(({ id }) => shapes.get(id)).map(renderMismatch);
  };
}

/** Describe the field for a lane's owner. Choosing a role renames the lane after it. */
export function laneField(roles) {
  return {
    id: "lane-role",
    label: "Lane owner",
    kind: "select",
    get: (lane) => roles.find(({ label }) => label === translated(getBusinessObject(lane).name))?.value ?? "",
    set: ({ modeling }, lane, role) => role && modeling.updateProperties(lane, { name: roles.find(({ value }) => value === role).label }),
    options: () => [{ value: "", label: "–" }, ...roles],
  };
}
