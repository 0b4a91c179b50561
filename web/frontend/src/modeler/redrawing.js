// Fixes for validation findings that redraw the diagram. Each is one undo step and leaves no new dead end.
import { getBusinessObject, is, isAny } from "bpmn-js/lib/util/ModelUtil";
import { conditionLocation, textOf, writeText } from "./condition-fields.js";
import { writeExtension } from "./extensions.js";
import { flowsIn, flowsOut, reach } from "./ways.js";
import { assigneeExpression, writeGroups } from "./who-fields.js";

const CORRECTION_FORM = "piece-amend";
const GAP = 110;
const definitionOf = (shape) => getBusinessObject(shape).get("eventDefinitions")?.[0];
const isOutsideNormalFlow = (shape) => getBusinessObject(shape).get("triggeredByEvent") || getBusinessObject(shape).get("isForCompensation");
const hasDefinition = (shape, type) => is(definitionOf(shape), type);
const stepsIn = (scope) => (scope.children ?? []).filter((shape) => is(shape, "bpmn:FlowNode") && !shape.labelTarget);
const middle = ({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 });
const distance = (node, other) => Math.hypot(middle(node).x - middle(other).x, middle(node).y - middle(other).y);
const needsOutgoingFlow = (shape) =>
  !is(shape, "bpmn:EndEvent") && !isOutsideNormalFlow(shape) && !is(shape.parent, "bpmn:AdHocSubProcess") && !(shape.host && hasDefinition(shape, "bpmn:CompensateEventDefinition")) && !(is(shape, "bpmn:IntermediateThrowEvent") && hasDefinition(shape, "bpmn:LinkEventDefinition"));
const isDeadEnd = (shape) => needsOutgoingFlow(shape) && !flowsOut(shape).length;
// Work that went back across a split, a join or a message would be doubled, get stuck or be sent twice.
const canRepeat = (shape) =>
  is(shape, "bpmn:ExclusiveGateway") ||
  (!isAny(shape, ["bpmn:Gateway", "bpmn:SendTask", "bpmn:ReceiveTask", "bpmn:BoundaryEvent"]) && flowsOut(shape).length === 1 && (!definitionOf(shape) || hasDefinition(shape, "bpmn:TimerEventDefinition")));
const isDecision = (task) => flowsOut(task).flatMap(({ target }) => flowsOut(target)).some((flow) => /outcome\b/.test(textOf(conditionLocation(flow))));

// Returns the nearest earlier task, preferring one that is not itself a decision. The search passes only steps that `canPass`.
function authorOf(task, canPass) {
  const earlier = [...reach(task, (node) => flowsIn(node).map(({ source }) => source).filter(canPass))];
  const tasks = earlier.filter((node) => node !== task && is(node, "bpmn:UserTask") && !getBusinessObject(node).get("loopCharacteristics"));
  return tasks.find((node) => !isDecision(node)) ?? tasks[0];
}

/**
 * Return `{ whole, draw, partners }`. `whole(change)` runs a change as one command, `draw` holds the fixes
 * by name, and `partners` lists the steps that a new flow may join. `flows()` lists all flows in the file,
 * drawn or not.
 */
export function createRedrawFixes(modeler, flows) {
  const service = (name) => modeler.get(name);
  const modeling = service("modeling");
  const allNodes = () => service("elementRegistry").filter((shape) => is(shape, "bpmn:FlowNode") && !shape.labelTarget && shape.parent);
  const newShape = (type, eventDefinitionType) => service("elementFactory").createShape({ type, ...(eventDefinitionType && { eventDefinitionType }) });
  const connect = (source, target) => modeling.connect(source, target, { type: "bpmn:SequenceFlow" });
  const replace = (shape, type, more) => service("bpmnReplace").replaceElement(shape, { type, ...more });
  const planeOf = (scope) => service("elementRegistry").get(`${scope.id}_plane`) ?? scope;
  const append = (shape, next) => service("autoPlace").append(shape, next, { connection: { type: "bpmn:SequenceFlow" } });
  const end = (shape) => append(shape, newShape("bpmn:EndEvent"));
  const redirectFlow = (flow, target) => modeling.reconnectEnd(flow, target, middle(target));

  const enclosingSubProcess = ({ parent }) => (is(parent, "bpmn:SubProcess") ? service("elementRegistry").get(getBusinessObject(parent).id) : undefined);
  const attach = (host, type) => modeling.createShape(newShape("bpmn:BoundaryEvent", type), { x: middle(host).x, y: host.y + host.height }, host, { attach: true });

  // Puts a shape into a process or sub-process: before what is there, or at its left edge.
  function insertAtStart(scope, shape) {
    const [first] = stepsIn(scope).sort((node, other) => node.x - other.x);
    const position = first ? { x: first.x - GAP / 2 - shape.width / 2, y: middle(first).y } : scope.width ? { x: scope.x + 50 + shape.width / 2, y: middle(scope).y } : { x: 200, y: 150 };
    return modeling.createShape(shape, position, scope);
  }

  // Adds a task in which the author corrects the work without leaving the branch. Returns the flow to it.
  function addCorrection(gateway, task) {
    const author = authorOf(task, () => true);
    if (!author) return connect(gateway, task);
    const correction = append(gateway, newShape("bpmn:UserTask"));
    modeling.updateLabel(correction, service("translate")("Correct according to the remarks"));
    const services = { modeling, bpmnFactory: service("bpmnFactory") };
    writeGroups(services, correction, assigneeExpression(author));
    writeExtension(services, correction, "zeebe:FormDefinition", { formId: CORRECTION_FORM });
    service("eventBus").fire("pieces.formNeeded", { file: `${CORRECTION_FORM}.form` });
    connect(correction, task);
    return flowsIn(correction)[0];
  }

  service("commandStack").registerHandler("findings.mend", function FixHandler() {
    this.preExecute = ({ change }) => {
      const sourceIdsBefore = new Set(flows().map(({ sourceRef }) => sourceRef?.id));
      const deadEndIds = new Set(allNodes().filter((shape) => needsOutgoingFlow(shape) && !sourceIdsBefore.has(shape.id)).map(({ id }) => id));
      const connectedNodes = allNodes().filter((shape) => flowsIn(shape).length);
      const eventGateways = allNodes().filter((shape) => is(shape, "bpmn:EventBasedGateway") && flowsOut(shape).length > 1);
      change();
      eventGateways.filter((shape) => shape.parent && flowsIn(shape).length && flowsOut(shape).length === 1).forEach(draw.dissolve);
      modeling.removeElements(connectedNodes.filter((shape) => shape.parent && is(shape, "bpmn:EndEvent") && !flowsIn(shape).length));
      const sourceIdsAfter = new Set(flows().map(({ sourceRef }) => sourceRef?.id));
      for (const shape of allNodes()) if (needsOutgoingFlow(shape) && !sourceIdsAfter.has(shape.id) && !deadEndIds.has(shape.id)) end(shape);
    };
  });

  const draw = {
    end,
    ends(scope) {
      const loose = stepsIn(planeOf(scope)).filter(isDeadEnd);
      if (loose.length) loose.forEach(end);
      else draw["way out"](stepsIn(planeOf(scope)).find((shape) => is(shape, "bpmn:StartEvent")));
    },
    start(scope) {
      const steps = stepsIn(planeOf(scope)).filter((shape) => !isOutsideNormalFlow(shape) && !isAny(shape, ["bpmn:BoundaryEvent", "bpmn:StartEvent"])).sort((node, other) => node.x - other.x);
      const starts = stepsIn(planeOf(scope)).filter((shape) => is(shape, "bpmn:StartEvent"));
      if (starts.length) return starts.slice(1).forEach((start) => draw.twin(start, starts[0]));
      const start = insertAtStart(planeOf(scope), newShape("bpmn:StartEvent", getBusinessObject(scope).get("triggeredByEvent") && "bpmn:EscalationEventDefinition"));
      const first = steps.filter((shape) => !flowsIn(shape).length);
      for (const shape of first.length ? first : steps.slice(0, 1)) connect(start, shape);
      return steps.some((shape) => is(shape, "bpmn:EndEvent")) || draw.ends(scope);
    },
    step: (scope) => insertAtStart(planeOf(scope), newShape("bpmn:ManualTask")),
    to: (shape, other) => connect(shape, other),
    from: (shape, other) => connect(other, shape),
    // Redirects flows that bypass a step into it, keeping their names and conditions.
    gather(shape, ...flowIds) {
      const { x } = middle(shape);
      const passes = (point, next) => next?.y === point.y && (point.x - x) * (next.x - x) < 0 && (point.y < shape.y || point.y > shape.y + shape.height);
      for (const flow of flowIds.map((id) => service("elementRegistry").get(id)).filter(Boolean)) {
        const points = flow.waypoints.map((point) => ({ x: point.x, y: point.y }));
        const last = points.findIndex((point, index) => passes(point, points[index + 1]));
        redirectFlow(flow, shape);
        if (last < 0) continue;
        const { y } = points[last]; // it turns in where it passed above or below
        modeling.updateWaypoints(flow, [...points.slice(0, last + 1), { x, y }, { x, y: y < shape.y ? shape.y : shape.y + shape.height }]);
      }
    },
    // Redirects the flow that closes a loop to a new end event.
    "way out"(shape) {
      const seen = new Set([shape]);
      let flow = flowsOut(shape)[0];
      while (!seen.has(flow.target) && flowsOut(flow.target).length) {
        seen.add(flow.target);
        flow = flowsOut(flow.target)[0];
      }
      const last = end(flow.source);
      modeling.removeElements([...flowsIn(last)]);
      redirectFlow(flow, last);
    },
    // Redirects a flow that enters a boundary event to its host, and one that enters a start event to the
    // next step.
    past: (flow) => (flow.target.host ?? flowsOut(flow.target)[0] ? redirectFlow(flow, flow.target.host ?? flowsOut(flow.target)[0].target) : modeling.removeElements([flow])),
    onward(flow) {
      if (flowsIn(flow.target).length > 1) modeling.removeElements([flow]);
      else replace(flow.source, "bpmn:IntermediateThrowEvent");
    },
    // Merges two duplicate events. The remaining one takes over the other's outgoing flows.
    twin(shape, eventToKeep) {
      const sameAs = (node) => ["$type", "name", "messageRef", "signalRef", "errorRef", "escalationRef"].every((name) => definitionOf(node)?.[name] === definitionOf(shape)?.[name]);
      const isSibling = (node) => node !== shape && node.type === shape.type && node.host === shape.host && flowsIn(node)[0]?.source === flowsIn(shape)[0]?.source;
      const twin = eventToKeep ?? stepsIn(shape.parent).find((node) => isSibling(node) && sameAs(node)) ?? stepsIn(shape.parent).find(isSibling);
      if (!twin && getBusinessObject(shape.parent).get("triggeredByEvent")) return draw.handler(shape);
      const survivor = twin ?? stepsIn(shape.parent).find((node) => node !== shape && (is(node, "bpmn:StartEvent") || getBusinessObject(node).get("instantiate")));
      for (const { target } of survivor ? flowsOut(shape) : []) if (!flowsOut(survivor).some((flow) => flow.target === target)) connect(survivor, target);
      modeling.removeElements([...flowsIn(shape), ...flowsOut(shape)]);
      return modeling.removeElements([shape]);
    },
    // Adds a branch for a task's outcome, leading back to an earlier task, to a correction or to an end event.
    outcome(task, stance, condition, name) {
      const testsSameVariable = (flow) => flow.businessObject === flow.source.businessObject.default || textOf(conditionLocation(flow)).startsWith(`${condition.split(" = ")[0]} = `);
      let gateway = flowsOut(task)[0].target;
      if (!(is(gateway, "bpmn:ExclusiveGateway") && flowsIn(gateway).length === 1 && flowsOut(gateway).every(testsSameVariable))) {
        gateway = newShape("bpmn:ExclusiveGateway");
        service("commandStack").execute("steps.between", { source: task, shape: gateway });
        modeling.updateProperties(gateway, { default: flowsOut(gateway)[0].businessObject });
      }
      const earlier = stance === "back" && authorOf(task, canRepeat);
      const flow = earlier ? connect(gateway, earlier) : stance === "back" ? addCorrection(gateway, task) : flowsIn(end(gateway))[0];
      if (earlier) {
        const y = Math.min(earlier.y, task.y) - GAP / 7;
        modeling.updateWaypoints(flow, [{ x: middle(gateway).x, y: gateway.y }, { x: middle(gateway).x, y }, { x: middle(earlier).x, y }, { x: middle(earlier).x, y: earlier.y }]);
      }
      writeText({ modeling, bpmnFactory: service("bpmnFactory") }, flow, conditionLocation(flow), condition);
      modeling.updateLabel(flow, name);
    },
    merge: (shape, kind) => replace(shape, kind === "inclusive" ? "bpmn:InclusiveGateway" : "bpmn:ExclusiveGateway"),
    dissolve(shape) {
      for (const flow of flowsOut(shape).length === 1 ? flowsIn(shape) : []) redirectFlow(flow, flowsOut(shape)[0].target);
      modeling.removeElements([shape]);
    },
    // Adds an empty compensation task for a boundary event.
    undoing(shape) {
      modeling.removeElements([...shape.outgoing]);
      const step = modeling.createShape(newShape("bpmn:ManualTask"), { x: middle(shape).x + GAP, y: middle(shape).y + GAP }, shape.parent);
      modeling.updateProperties(step, { isForCompensation: true });
      modeling.connect(shape, step, { type: "bpmn:Association", associationDirection: "One" });
    },
    // Removes surplus compensation, including the compensation tasks that nothing else uses.
    "less undoing"(shape) {
      const steps = shape.host ? shape.outgoing.map(({ target }) => target) : [];
      const unused = (steps.length > 1 ? steps.slice(1) : steps).filter(({ incoming }) => incoming.length === 1);
      modeling.removeElements(steps.length > 1 ? [...shape.outgoing.slice(1), ...unused] : [shape, ...unused]);
    },
    handler: (shape) => modeling.removeElements([enclosingSubProcess(shape) ?? shape]),
    cancelled: (shape) => attach(shape, "bpmn:CancelEventDefinition"),
    caught: (shape) => (enclosingSubProcess(shape) && !isOutsideNormalFlow(enclosingSubProcess(shape)) ? attach(enclosingSubProcess(shape), "bpmn:ErrorEventDefinition") : draw.ordinary(shape)),
    // Replaces an event with the closest type that is allowed in its position.
    ordinary(shape) {
      if (shape.host) return replace(shape, shape.type, { eventDefinitionType: "bpmn:ErrorEventDefinition" });
      if (is(shape, "bpmn:StartEvent") && isOutsideNormalFlow(enclosingSubProcess(shape) ?? shape)) return replace(shape, shape.type, { eventDefinitionType: "bpmn:EscalationEventDefinition" });
      return replace(shape, is(shape, "bpmn:IntermediateCatchEvent") ? "bpmn:IntermediateThrowEvent" : shape.type);
    },
    begun(shape) {
      modeling.updateProperties(shape, { instantiate: undefined, ...(is(shape, "bpmn:Gateway") && { eventGatewayType: undefined }) });
      if (flowsIn(shape).length) return;
      const start = stepsIn(shape.parent).find((node) => is(node, "bpmn:StartEvent") && !definitionOf(node));
      if (start) connect(start, shape);
      else draw.start(shape.parent);
    },
    // Replaces the receive tasks after an event-based gateway with message events.
    events(gateway) {
      for (const { target } of flowsOut(gateway).filter((flow) => is(flow.target, "bpmn:ReceiveTask"))) {
        const messageRef = getBusinessObject(target).get("messageRef");
        modeling.removeElements([...target.attachers]);
        modeling.updateProperties(target, { extensionElements: undefined });
        const event = replace(target, "bpmn:IntermediateCatchEvent", { eventDefinitionType: "bpmn:MessageEventDefinition" });
        modeling.updateModdleProperties(event, definitionOf(event), { messageRef });
      }
    },
    wait(target) {
      const flow = flowsIn(target).find(({ source }) => is(source, "bpmn:EventBasedGateway"));
      const event = append(flow.source, newShape("bpmn:IntermediateCatchEvent", "bpmn:TimerEventDefinition"));
      modeling.removeElements([flow]);
      connect(event, target);
      return event;
    },
    // Removes the deployment binding of a call whose target is not among the draft's files.
    unbound(shape) {
      const called = getBusinessObject(shape).get("extensionElements")?.get("values").find((node) => node.bindingType === "deployment");
      if (called) modeling.updateModdleProperties(shape, called, { bindingType: undefined });
    },
    literal(shape) {
      const holder = definitionOf(shape) ?? getBusinessObject(shape);
      const named = holder.messageRef ?? holder.signalRef;
      modeling.updateModdleProperties(shape, named, { name: named.name.replace(/^\s*=\s*"?|"\s*$/g, "") });
    },
  };

  /**
   * List the steps that a new flow can connect to or from a shape: unconnected ones first, then the
   * nearest.
   */
  function partners(shape, direction) {
    const canConnect = (source, target) => service("bpmnRules").canConnect(source, target)?.type === "bpmn:SequenceFlow" && !flowsOut(source).some((flow) => flow.target === target);
    const decides = (other) => isAny(other, ["bpmn:ExclusiveGateway", "bpmn:InclusiveGateway", "bpmn:EventBasedGateway"]) && flowsOut(other).length > 0;
    const isLoose = (other) => (direction === "to" ? !flowsIn(other).length : isDeadEnd(other));
    const [ahead, behind] = [reach(shape, (node) => flowsOut(node).map(({ target }) => target)), reach(shape, (node) => flowsIn(node).map(({ source }) => source))];
    const rank = (other) => (isLoose(other) ? 0 : behind.has(other) ? 2 : 1);
    return stepsIn(shape.parent)
      .filter((other) => other !== shape && (direction === "to" ? canConnect(shape, other) : canConnect(other, shape) && !decides(other) && !ahead.has(other)))
      .sort((node, other) => rank(node) - rank(other) || distance(node, shape) - distance(other, shape));
  }

  return { draw, partners, whole: (change) => service("commandStack").execute("findings.mend", { change }) };
}
