// Lanes show who does the steps: the server says whose a lane is and who stands elsewhere; a step that comes into one is offered its role.
import { getBusinessObject, is } from "bpmn-js/lib/util/ModelUtil";
import { translated } from "../viewer/names.js";
import { showShape } from "./view.js";
import { whoText, writeGroups } from "./who-fields.js";
import { forBothLevels, readWho } from "./who.js";

const depth = (lane) => (lane?.$parent ? depth(lane.$parent) + 1 : 0);

/** Return the innermost lane in which a step stands. */
export const laneOf = (shape) => [...(getBusinessObject(shape).lanes ?? [])].sort((one, other) => depth(one) - depth(other)).at(-1);

/** Make `show(lanes)`, which takes what the server has found. */
export function startLanes({ modeler, place, roles, editable, shared, levels }) {
  const [shapes, overlays, translate] = ["elementRegistry", "overlays", "translate"].map((name) => modeler.get(name));
  const [offer, list] = ["[data-lane-offer]", "[data-strays]"].map((name) => place.querySelector(name));
  const nameOf = (role) => roles.find(({ value }) => value === role)?.label ?? role;
  const standing = () => new Map(shapes.filter((shape) => is(shape, "bpmn:UserTask")).map((shape) => [shape, laneOf(shape)]));
  let owners = {};
  let stood = standing();
  let offered;

  // One step of undo, however many steps there are.
  modeler.get("commandStack").registerHandler("steps.give", function Give() {
    this.preExecute = ({ steps, who }) => {
      for (const step of steps) writeGroups({ modeling: modeler.get("modeling"), bpmnFactory: modeler.get("bpmnFactory") }, step, who);
    };
  });
  const give = (steps, { who }) => modeler.get("commandStack").execute("steps.give", { steps, who: shared ? forBothLevels(who, levels) : who });
  const ownerOf = (lane) => (Object.hasOwn(owners, lane?.name) ? owners[lane.name] : undefined);

  modeler.on("import.done", () => {
    stood = standing();
    offer.hidden = true;
  });
  modeler.on("commandStack.changed", ({ trigger }) => {
    const now = standing();
    const come = [...now].filter(([shape, lane]) => lane !== stood.get(shape) && ownerOf(lane) && ownerOf(lane).role !== readWho(whoText(shape))?.role);
    const steps = come.filter(([shape, lane]) => lane === come[0][1] && (stood.has(shape) || !whoText(shape))).map(([shape]) => shape);
    stood = now;
    offer.hidden = !(editable && trigger === "execute" && steps.length);
    if (offer.hidden) return;
    offered = [steps, ownerOf(come[0][1])];
    const step = steps.map((shape) => translated(getBusinessObject(shape).name) || translate("User task")).join("”, “");
    offer.querySelector("span").textContent = translate("“{step}” is now in the lane “{lane}”. Assign it to {role}?", { step, lane: translated(come[0][1].name), role: nameOf(offered[1].role) });
  });
  offer.querySelector("[data-yes]").addEventListener("click", () => give(...offered));
  offer.querySelector("[data-no]").addEventListener("click", () => void (offer.hidden = true));

  function button(textContent, act) {
    const made = Object.assign(document.createElement("button"), { type: "button", className: "btn btn-sm btn-quiet", textContent });
    made.addEventListener("click", act);
    return made;
  }

  function line({ id, lane, text }) {
    const [item, words] = ["li", "div"].map((tag) => document.createElement(tag));
    [item.className, words.textContent] = ["finding", text];
    item.append(words, button(translate("See it in the diagram"), () => showShape(modeler, id)));
    const owner = owners[lane];
    if (editable) item.append(button(translate("Assign to {role}", { role: nameOf(owner.role) }), () => give([shapes.get(id)].filter(Boolean), owner)));
    const html = Object.assign(document.createElement("span"), { className: "finding-badge", textContent: "↕", title: text });
    overlays.add(id, "stray", { position: { top: -10, left: -10 }, html });
    return item;
  }

  return (lanes) => {
    owners = lanes.owners;
    overlays.remove({ type: "stray" });
    list.replaceChildren(...lanes.strays.filter(({ id }) => shapes.get(id)).map(line));
  };
}

/** Describe the field that says whose a lane is: it is called by that role from then on. */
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
