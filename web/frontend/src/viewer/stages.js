// Shows one stage of a diagram in a viewer or the editor. The server lists each stage's elements in `data-stage`.
import { splitWords } from "../compat/words.js";
import { zoomTo } from "./highlight.js";

const SMALLEST_FIT = 0.6; // A stage that needs less than this is shown in part, at a readable size.
const ROLE_OVERHANG = 40;
const ARROW_GAP = 10;
const TITLE_HEIGHT = 42; // A task this close to the top of a sub-process has its role below it.
const dataOf = (control) => JSON.parse(control.dataset.stage);

/** Connect the stage controls in `holder` to a diagram. `left` returns the width that a palette covers, and `onChange` gets the current control. */
export function startStages(viewer, holder, { smallestFit: usualFit = SMALLEST_FIT, left = () => 0, onChange = (_control) => {} } = {}) {
  const [canvas, registry] = [viewer.get("canvas"), viewer.get("elementRegistry")];
  const controls = () => [...holder.querySelectorAll("[data-stage]")];
  let current;

  function mark() {
    if (current && !current.control.isConnected) current.control = controls().find(({ id }) => id === current.control.id);
    if (!current?.control) current = undefined;
    for (const button of holder.querySelectorAll("button[data-stage]")) button.setAttribute("aria-pressed", button.id === current?.control.id);
    onChange(current?.control);
    const ids = new Set(current && dataOf(current.control).elements);
    for (const element of registry.filter(({ businessObject }) => businessObject.$instanceOf("bpmn:FlowElement"))) {
      const { id, source, target } = element.labelTarget ?? element;
      const isInside = !current || [id, source?.id, target?.id].some((key) => ids.has(key));
      canvas[isInside ? "removeMarker" : "addMarker"](element, "is-outside");
    }
  }

  function show(control, focusId, smallestFit = usualFit) {
    const shapes = shapesOf(registry, dataOf(control).elements);
    if (!shapes.length) return false;
    current = { control, focusId };
    mark();
    const focus = shapes.find(({ id }) => id === focusId) ?? shapes.find(({ type }) => type === "bpmn:UserTask") ?? shapes[0];
    zoomTo(canvas, shapes, focus, { smallestFit, largest: 1, left: left() });
    return true;
  }

  holder.addEventListener("click", ({ target }) => {
    const button = target.closest("button[data-stage]");
    if (button) show(button);
  });
  holder.addEventListener("htmx:oobAfterSwap", mark);
  return {
    mark,
    /** Show the stage of the first of these elements, preferring the main path, or else the first stage. */
    open(ids) {
      const stages = controls();
      const matches = ids.map((id) => [stages.find((control) => dataOf(control).elements.includes(id)), id]).filter(([control]) => control);
      const [control, id] = matches.find(([match]) => !match.matches(".is-alongside")) ?? matches[0] ?? [stages[0]];
      return Boolean(control) && show(control, id);
    },
    /** Fit the stage to a canvas of another size. Paper cannot scroll, so it gets the whole stage. */
    refit: (isPrinted) => current && show(current.control, current.focusId, isPrinted ? 0 : SMALLEST_FIT),
    /** Make the stage of an element the current one, without moving the view. */
    follow(id) {
      const control = controls().find((candidate) => dataOf(candidate).elements.includes(id));
      if (!current || !control || control === current.control) return;
      current = { control, focusId: id };
      mark();
    },
    leave() {
      current = undefined;
      mark();
    },
    /** Write each task's role next to it, because the names of the lanes are out of sight. */
    writeRoles() {
      for (const [id, role] of controls().flatMap((control) => Object.entries(dataOf(control).roles))) {
        if (registry.get(id)) writeRole(registry.getGraphics(id), registry.get(id), role);
      }
    },
  };
}

/** Return a stage's shapes and labels, without sub-processes that contain other stages and the end events after those. */
function shapesOf(registry, ids) {
  const isForeign = (child) => child.businessObject.$instanceOf("bpmn:FlowNode") && !ids.includes(child.businessObject.id);
  const spans = (shape) => Boolean(shape?.children?.some((child) => isForeign(child) || spans(child)));
  const isRemote = (shape) => spans(shape) || (shape.type === "bpmn:EndEvent" && spans(shape.incoming[0]?.source));
  return ids.map((id) => registry.get(id)).filter((shape) => shape?.parent && !isRemote(shape)).flatMap((shape) => [shape, ...shape.labels]);
}

const hasRoleBelow = ({ y, parent }) => parent?.type === "bpmn:SubProcess" && y - parent.y < TITLE_HEIGHT;

/** Return the place of a step's badges, which is on the side where its role is not. */
export const badgePosition = (shape) => (hasRoleBelow(shape) ? { top: -12, left: -12 } : { bottom: 10, left: -12 });

// A second line would run into other labels, so a long role is cut at a word.
function writeRole(graphics, shape, role) {
  const { width, height } = shape;
  const line = graphics.appendChild(document.createElementNS(graphics.namespaceURI, "text"));
  for (const [name, value] of Object.entries({ class: "task-role", x: width / 2, y: hasRoleBelow(shape) ? height + 25 : -6, "font-size": 12 })) line.setAttribute(name, value);
  const words = splitWords(role);
  line.textContent = role;
  while (words.length > 1 && line.getComputedTextLength() > width + ROLE_OVERHANG) {
    words.pop();
    line.textContent = `${words.join("").trimEnd()}…`;
  }
  line.setAttribute("x", roleCentre(shape, line.getComputedTextLength()) - shape.x);
}

/** Return where to centre a role: over its task, or beside the arrows on that edge if no other step needs the room. */
function roleCentre(shape, length) {
  const middle = shape.x + shape.width / 2;
  const edge = hasRoleBelow(shape) ? shape.y + shape.height : shape.y;
  const ends = [...shape.incoming.map((flow) => flow.waypoints.at(-1)), ...shape.outgoing.map((flow) => flow.waypoints[0])];
  const arrows = ends.filter(({ y }) => Math.abs(y - edge) < 2).map(({ x }) => x);
  const reach = length / 2 + ARROW_GAP;
  if (!arrows.some((x) => Math.abs(x - middle) < reach)) return middle;
  const neighbours = shape.parent.children.filter((other) => other !== shape && other.type === "bpmn:UserTask" && Math.abs(other.y - shape.y) < TITLE_HEIGHT);
  const isFree = (x) => neighbours.every((other) => Math.abs(other.x + other.width / 2 - x) > (length + other.width + ROLE_OVERHANG) / 2);
  return [Math.min(...arrows) - reach, Math.max(...arrows) + reach].find(isFree) ?? middle;
}
