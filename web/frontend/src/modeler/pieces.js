// Inserts pieces, which are ready-made BPMN fragments defined on the server, into the diagram.
import { is } from "bpmn-js/lib/util/ModelUtil";

/** Make the menu's buttons insert pieces. `addForms` receives the forms that belong to a piece. */
export function startPieces(modeler, container, pieces, addForms) {
  modeler.on("pieces.formNeeded", ({ file }) => addForms({ [file]: Object.values(pieces).find(({ forms }) => file in forms).forms[file] }));
  for (const button of container.querySelectorAll("[data-piece]")) {
    button.addEventListener("click", async (event) => {
      const { xml, forms } = pieces[button.dataset.piece];
      const piece = await shapesOf(xml, modeler);
      const before = findPredecessor(modeler);
      button.closest("details").open = false;
      const bus = modeler.get("eventBus");
      bus.fire("editor.reveal");
      const onPlaced = () => {
        if (before) connectPiece(modeler.get("modeling"), before, piece);
        addForms(forms);
      };
      bus.once("commandStack.elements.create.postExecute", onPlaced); // so that all is one step of undo
      bus.once("create.cleanup", () => bus.off("commandStack.elements.create.postExecute", onPlaced));
      modeler.get("create").start(event, piece.elements);
    });
  }
}

// Returns the step that a piece will follow: the selected one, or else a start event with no outgoing flow.
function findPredecessor(modeler) {
  const [selected, ...more] = modeler.get("selection").get();
  const canHaveSuccessor = (shape) => is(shape, "bpmn:FlowNode") && !shape.labelTarget && !is(shape, "bpmn:EndEvent");
  if (selected) return !more.length && canHaveSuccessor(selected) ? selected : undefined;
  return modeler.get("elementRegistry").find((shape) => is(shape, "bpmn:StartEvent") && !shape.labelTarget && !shape.outgoing.length);
}

function connectPiece(modeling, before, { first, next }) {
  const [outgoingFlow, ...others] = before.outgoing.filter((flow) => is(flow, "bpmn:SequenceFlow"));
  if (!outgoingFlow || others.length) {
    modeling.connect(before, first);
    return;
  }
  const after = outgoingFlow.target;
  modeling.reconnectEnd(outgoingFlow, first, middle(first));
  for (const flow of [...next.incoming]) modeling.reconnectEnd(flow, after, middle(after));
  modeling.removeShape(next);
}

const middle = ({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 });

async function shapesOf(xml, modeler) {
  const [moddle, factory] = [modeler.get("moddle"), modeler.get("elementFactory")];
  const { rootElement } = await moddle.fromXML(xml);
  const diagramElements = rootElement.diagrams[0].plane.planeElement;
  const shapes = new Map();
  const endpoints = {};
  for (const { bpmnElement: step, bounds } of diagramElements.filter((di) => is(di, "bpmndi:BPMNShape"))) {
    if (is(step, "bpmn:StartEvent")) continue; // the diagram has its own
    if (step.id === "next") endpoints.next = step;
    assignNewIds(step, moddle.ids);
    const { x, y, width, height } = bounds;
    shapes.set(step, factory.createShape({ type: step.$type, businessObject: step, id: step.id, x, y, width, height }));
  }
  const connections = [];
  for (const { bpmnElement: flow, waypoint } of diagramElements.filter((di) => is(di, "bpmndi:BPMNEdge"))) {
    const [source, target] = [shapes.get(flow.sourceRef), shapes.get(flow.targetRef)];
    if (is(flow.sourceRef, "bpmn:StartEvent")) endpoints.first = flow.targetRef;
    if (!source || !target) continue;
    assignNewIds(flow, moddle.ids);
    flow.set("sourceRef", undefined); // the editor connects both ends anew, and lists the flow in them
    flow.set("targetRef", undefined);
    const waypoints = waypoint.map(({ x, y }) => ({ x, y }));
    connections.push(factory.createConnection({ type: flow.$type, businessObject: flow, id: flow.id, source, target, waypoints }));
  }
  return { elements: [...shapes.values(), ...connections], first: shapes.get(endpoints.first), next: shapes.get(endpoints.next) };
}

function assignNewIds(element, ids) {
  element.id = ids.nextPrefixed(`${element.id}_`, element);
  for (const event of element.eventDefinitions ?? []) event.id = ids.nextPrefixed(`${event.id}_`, event);
}
