// Adds lanes. The first wraps the whole diagram in a pool named after the process, and later ones go below
// it.
import { getChildLanes } from "bpmn-js/lib/features/modeling/util/LaneUtil";
import { getBusinessObject, is } from "bpmn-js/lib/util/ModelUtil";
import { getBBox } from "diagram-js/lib/util/Elements";

const HEADER_WIDTH = 60; // the name bands of the pool and the lane
const PADDING = 50;
const MIN_SIZE = { width: 700, height: 180 };

function LaneDrawing(canvas, commandStack, elementFactory, eventBus, modeling, selection) {
  const isPool = (shape) => is(shape, "bpmn:Participant") && getBusinessObject(shape).processRef;

  function poolAround(root) {
    const bounds = root.children.length ? getBBox(root.children) : { x: 200, y: 160, width: 0, height: 0 };
    const [width, height] = [Math.max(MIN_SIZE.width, bounds.width + HEADER_WIDTH + 2 * PADDING), Math.max(MIN_SIZE.height, bounds.height + 2 * PADDING)];
    const pool = elementFactory.createParticipantShape();
    getBusinessObject(pool).name = getBusinessObject(root).name;
    return modeling.createShape(pool, { x: bounds.x - HEADER_WIDTH - PADDING, y: Math.round(bounds.y + (bounds.height - height) / 2), width, height }, root);
  }

  // Returns the pool that contains the selection, or else the first pool.
  function poolIn(root) {
    let [shape] = selection.get();
    while (shape && !isPool(shape)) shape = shape.parent;
    return shape ?? root.children.find(isPool);
  }

  // One command, so that a single undo removes both pool and lane.
  commandStack.registerHandler("lanes.add", function Add() {
    this.preExecute = (context) => {
      const pool = is(context.root, "bpmn:Process") ? poolAround(context.root) : poolIn(context.root);
      if (getChildLanes(pool).length) context.lane = modeling.addLane(pool, "bottom");
      else {
        modeling.splitLane(pool, 1);
        [context.lane] = getChildLanes(pool);
      }
    };
  });

  // Renaming a pool also renames its process.
  eventBus.on(["commandStack.element.updateLabel.postExecute", "commandStack.element.updateProperties.postExecute"], ({ context: { element, properties } }) => {
    const { name, processRef } = getBusinessObject(element);
    if (processRef && name && name !== processRef.name && (!properties || "name" in properties)) modeling.updateModdleProperties(element, processRef, { name });
  });

  /** Add a lane, even from inside a collapsed sub-process, and fire `lanes.added`. */
  this.add = () => {
    const root = [canvas.getRootElement(), ...canvas.getRootElements()].find((candidate) => is(candidate, "bpmn:Process") || candidate.children?.some(isPool));
    if (!root) return;
    canvas.setRootElement(root);
    const context = { root };
    commandStack.execute("lanes.add", context);
    eventBus.fire("lanes.added", { lane: context.lane });
  };
}
LaneDrawing.$inject = ["canvas", "commandStack", "elementFactory", "eventBus", "modeling", "selection"];

export const laneDrawingModule = { __init__: ["laneDrawing"], laneDrawing: ["type", LaneDrawing] };
