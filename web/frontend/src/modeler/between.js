// Makes space for a shape that is dropped on a flow, and puts an appended gateway into the flow. Tasks are inserted by step-edits.js.
import { is } from "bpmn-js/lib/util/ModelUtil";
import CommandInterceptor from "diagram-js/lib/command/CommandInterceptor";
import { selfAndAllChildren } from "diagram-js/lib/util/Elements";

const GAP = 50;
const AFTER_CONNECTING = 500;
const BEHIND = { "append.append-task": "bpmn:UserTask", "append.gateway": "bpmn:ExclusiveGateway" }; // a task without a kind would be nobody's

function StepsBetween(eventBus, autoPlace, canvas, commandStack, contextPad, create, elementFactory, modeling, spaceTool) {
  CommandInterceptor.call(this, eventBus);

  const steps = (beside) => beside.parent.children.filter((other) => other !== beside && isStep(other) && sideBySide(other, beside));
  const shift = (start, by, staying) => {
    if (!(by > 0 && Number.isFinite(by))) return;
    const others = selfAndAllChildren(canvas.getRootElement(), true).filter((other) => other !== staying && other !== staying?.label);
    const { movingShapes, resizingShapes } = spaceTool.calculateAdjustments(others, "x", by, start);
    spaceTool.makeSpace(movingShapes, resizingShapes, { x: by, y: 0 }, "e", start);
  };
  const makeRoom = (shape) => {
    const before = shape.incoming[0]?.source;
    const after = shape.outgoing[0]?.target;
    if (!before || !after || !sideBySide(before, shape)) return;
    if (before.x <= shape.x && before.x <= after.x) {
      const short = right(before) + GAP - shape.x;
      if (short > 0) modeling.moveElements([shape], { x: short, y: 0 }, shape.parent);
      const start = Math.min(...steps(shape).filter(({ x }) => x >= right(before)).map(({ x }) => x)) - 1;
      shift(start, right(shape) + GAP - start, shape);
    }
    for (const flow of [...shape.incoming, ...shape.outgoing]) modeling.layoutConnection(flow, { waypoints: [] }); // anew, not as it went before
  };
  this.postExecuted("shape.create", AFTER_CONNECTING, ({ shape, targetFlow }) => targetFlow && makeRoom(shape), true);

  // One step of undo, however much moves.
  commandStack.registerHandler("steps.between", function Between() {
    this.preExecute = (context) => {
      const { source, shape } = context;
      const way = wayOn(source);
      const isBack = way.target.x < source.x; // then it comes on the side to which the way leads
      if (isBack) shift(source.x - 1, shape.width + 2 * GAP - source.x + Math.max(...steps(source).map(right).filter((end) => end <= source.x)));
      const x = isBack ? source.x - GAP - shape.width / 2 : right(source) + GAP + shape.width / 2;
      modeling.createShape(shape, { x, y: source.y + source.height / 2 }, way);
    };
  });

  contextPad.registerProvider(500, {
    getContextPadEntries: (source) => (entries) => {
      for (const [id, type] of Object.entries(BEHIND)) {
        if (!entries[id]) continue;
        const click = () => {
          const context = { source, shape: elementFactory.createShape({ type }) };
          if (!wayOn(source)) return autoPlace.append(source, context.shape);
          commandStack.execute("steps.between", context);
          return eventBus.fire("autoPlace.end", context); // selects it, and asks for its name
        };
        const dragstart = (event) => create.start(event, elementFactory.createShape({ type }), { source });
        entries[id] = { ...entries[id], action: { click, dragstart } };
      }
      if (entries["append.append-task"]) entries["append.append-task"].className = "bpmn-icon-user-task";
      if (wayOn(source)) delete entries["append.end-event"];
      return entries;
    },
  });
}
StepsBetween.$inject = ["eventBus", "autoPlace", "canvas", "commandStack", "contextPad", "create", "elementFactory", "modeling", "spaceTool"];
StepsBetween.prototype = Object.create(CommandInterceptor.prototype);

// The one way on from a step; a gateway is there to have several.
function wayOn(source) {
  const ways = is(source, "bpmn:Gateway") ? [] : (source.outgoing ?? []).filter((flow) => is(flow, "bpmn:SequenceFlow"));
  return ways.length === 1 ? ways[0] : undefined;
}

const right = ({ x, width }) => x + width;
const isStep = (shape) => is(shape, "bpmn:FlowNode") && !shape.labelTarget && !shape.host;
const sideBySide = (one, other) => one.y < other.y + other.height && other.y < one.y + one.height;

export const betweenModule = { __init__: ["stepsBetween"], stepsBetween: ["type", StepsBetween] };
