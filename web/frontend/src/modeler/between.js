// Makes space for a shape that is dropped on a flow, and puts an appended gateway into the flow. Tasks are inserted by step-edits.js.
import { is } from "bpmn-js/lib/util/ModelUtil";
import CommandInterceptor from "diagram-js/lib/command/CommandInterceptor";
import { selfAndAllChildren } from "diagram-js/lib/util/Elements";

const GAP = 50;
const AFTER_CONNECTING = 500;
const APPENDED_TYPES = { "append.append-task": "bpmn:UserTask", "append.gateway": "bpmn:ExclusiveGateway" }; // an untyped task has no assignee

function StepsBetween(eventBus, autoPlace, canvas, commandStack, contextPad, create, elementFactory, modeling, spaceTool) {
  CommandInterceptor.call(this, eventBus);

  const stepsInSameRow = (shape) => shape.parent.children.filter((other) => other !== shape && isStep(other) && sideBySide(other, shape));
  const shift = (start, distance, fixedShape) => {
    if (!(distance > 0 && Number.isFinite(distance))) return;
    const others = selfAndAllChildren(canvas.getRootElement(), true).filter((other) => other !== fixedShape && other !== fixedShape?.label);
    const { movingShapes, resizingShapes } = spaceTool.calculateAdjustments(others, "x", distance, start);
    spaceTool.makeSpace(movingShapes, resizingShapes, { x: distance, y: 0 }, "e", start);
  };
  const makeRoom = (shape) => {
    const before = shape.incoming[0]?.source;
    const after = shape.outgoing[0]?.target;
    if (!before || !after || !sideBySide(before, shape)) return;
    if (before.x <= shape.x && before.x <= after.x) {
      const shortfall = right(before) + GAP - shape.x;
      if (shortfall > 0) modeling.moveElements([shape], { x: shortfall, y: 0 }, shape.parent);
      const start = Math.min(...stepsInSameRow(shape).filter(({ x }) => x >= right(before)).map(({ x }) => x)) - 1;
      shift(start, right(shape) + GAP - start, shape);
    }
    for (const flow of [...shape.incoming, ...shape.outgoing]) modeling.layoutConnection(flow, { waypoints: [] }); // discard the old route
  };
  this.postExecuted("shape.create", AFTER_CONNECTING, ({ shape, targetFlow }) => targetFlow && makeRoom(shape), true);

  // One command, so that a single undo reverts all moves.
  commandStack.registerHandler("steps.between", function Between() {
    this.preExecute = (context) => {
      const { source, shape } = context;
      const outgoingFlow = soleOutgoingFlow(source);
      const isBack = outgoingFlow.target.x < source.x; // the flow runs leftwards, so insert on the left
      if (isBack) shift(source.x - 1, shape.width + 2 * GAP - source.x + Math.max(...stepsInSameRow(source).map(right).filter((end) => end <= source.x)));
      const x = isBack ? source.x - GAP - shape.width / 2 : right(source) + GAP + shape.width / 2;
      modeling.createShape(shape, { x, y: source.y + source.height / 2 }, outgoingFlow);
    };
  });

  contextPad.registerProvider(500, {
    getContextPadEntries: (source) => (entries) => {
      for (const [id, type] of Object.entries(APPENDED_TYPES)) {
        if (!entries[id]) continue;
        const click = () => {
          const context = { source, shape: elementFactory.createShape({ type }) };
          if (!soleOutgoingFlow(source)) return autoPlace.append(source, context.shape);
          commandStack.execute("steps.between", context);
          return eventBus.fire("autoPlace.end", context); // selects it, and asks for its name
        };
        const dragstart = (event) => create.start(event, elementFactory.createShape({ type }), { source });
        entries[id] = { ...entries[id], action: { click, dragstart } };
      }
      if (entries["append.append-task"]) entries["append.append-task"].className = "bpmn-icon-user-task";
      if (soleOutgoingFlow(source)) delete entries["append.end-event"];
      return entries;
    },
  });
}
StepsBetween.$inject = ["eventBus", "autoPlace", "canvas", "commandStack", "contextPad", "create", "elementFactory", "modeling", "spaceTool"];
StepsBetween.prototype = Object.create(CommandInterceptor.prototype);

// Returns a step's only outgoing sequence flow, or undefined for a gateway or any other number of flows.
function soleOutgoingFlow(source) {
  const flows = is(source, "bpmn:Gateway") ? [] : (source.outgoing ?? []).filter((flow) => is(flow, "bpmn:SequenceFlow"));
  return flows.length === 1 ? flows[0] : undefined;
}

const right = ({ x, width }) => x + width;
const isStep = (shape) => is(shape, "bpmn:FlowNode") && !shape.labelTarget && !shape.host;
const sideBySide = (shape, other) => shape.y < other.y + other.height && other.y < shape.y + shape.height;

export const betweenModule = { __init__: ["stepsBetween"], stepsBetween: ["type", StepsBetween] };
