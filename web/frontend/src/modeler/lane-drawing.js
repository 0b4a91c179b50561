// Adding lanes: the first comes around all that is drawn, with the pool that carries the name of the process; others come below.
import { getChildLanes } from "bpmn-js/lib/features/modeling/util/LaneUtil";
import { getBusinessObject, is } from "bpmn-js/lib/util/ModelUtil";
import { getBBox } from "diagram-js/lib/util/Elements";

const HEADS = 60; // of pool and lane, where their names stand
const AROUND = 50;
const LEAST = { width: 700, height: 180 };

function LaneDrawing(canvas, commandStack, elementFactory, eventBus, modeling, selection) {
  const isPool = (shape) => is(shape, "bpmn:Participant") && getBusinessObject(shape).processRef;

  function poolAround(root) {
    const drawn = root.children.length ? getBBox(root.children) : { x: 200, y: 160, width: 0, height: 0 };
    const [width, height] = [Math.max(LEAST.width, drawn.width + HEADS + 2 * AROUND), Math.max(LEAST.height, drawn.height + 2 * AROUND)];
    const pool = elementFactory.createParticipantShape();
    getBusinessObject(pool).name = getBusinessObject(root).name;
    return modeling.createShape(pool, { x: drawn.x - HEADS - AROUND, y: Math.round(drawn.y + (drawn.height - height) / 2), width, height }, root);
  }

  // Of several pools the one in which something is selected.
  function poolIn(root) {
    let [shape] = selection.get();
    while (shape && !isPool(shape)) shape = shape.parent;
    return shape ?? root.children.find(isPool);
  }

  // One step of undo, however much is drawn for it.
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

  // The pool is where the name of its process is read and changed.
  eventBus.on(["commandStack.element.updateLabel.postExecute", "commandStack.element.updateProperties.postExecute"], ({ context: { element, properties } }) => {
    const { name, processRef } = getBusinessObject(element);
    if (processRef && name && name !== processRef.name && (!properties || "name" in properties)) modeling.updateModdleProperties(element, processRef, { name });
  });

  /** Add a lane, also from inside a folded sub-process, and tell of it by `lanes.added`. */
  this.add = () => {
    const root = [canvas.getRootElement(), ...canvas.getRootElements()].find((one) => is(one, "bpmn:Process") || one.children?.some(isPool));
    if (!root) return;
    canvas.setRootElement(root);
    const context = { root };
    commandStack.execute("lanes.add", context);
    eventBus.fire("lanes.added", { lane: context.lane });
  };
}
LaneDrawing.$inject = ["canvas", "commandStack", "elementFactory", "eventBus", "modeling", "selection"];

export const laneDrawingModule = { __init__: ["laneDrawing"], laneDrawing: ["type", LaneDrawing] };
