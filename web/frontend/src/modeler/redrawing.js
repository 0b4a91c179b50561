// Remedies that draw: each leaves a diagram in which every way begins and ends, and is one step of undo.
import { getBusinessObject, is, isAny } from "bpmn-js/lib/util/ModelUtil";
import { conditionPlace, textOf, writeText } from "./condition-fields.js";
import { flowsIn, flowsOut, reach } from "./ways.js";

const GAP = 110;
const definitionOf = (shape) => getBusinessObject(shape).get("eventDefinitions")?.[0];
const isOutside = (shape) => getBusinessObject(shape).get("triggeredByEvent") || getBusinessObject(shape).get("isForCompensation");
const has = (shape, type) => is(definitionOf(shape), type);
const stepsIn = (scope) => (scope.children ?? []).filter((shape) => is(shape, "bpmn:FlowNode") && !shape.labelTarget);
const middle = ({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 });
const far = (one, other) => Math.hypot(middle(one).x - middle(other).x, middle(one).y - middle(other).y);
const mustGoOn = (shape) =>
  !is(shape, "bpmn:EndEvent") && !isOutside(shape) && !is(shape.parent, "bpmn:AdHocSubProcess") && !(shape.host && has(shape, "bpmn:CompensateEventDefinition")) && !(is(shape, "bpmn:IntermediateThrowEvent") && has(shape, "bpmn:LinkEventDefinition"));
const stops = (shape) => mustGoOn(shape) && !flowsOut(shape).length;

/** Make `{ whole(change), draw, partners }`: what wraps a change, the remedies by name, and the steps that a line may join.
 * `flows()` lists those of the file, drawn or not. */
export function redrawer(modeler, flows) {
  const get = (name) => modeler.get(name);
  const modeling = get("modeling");
  const all = () => get("elementRegistry").filter((shape) => is(shape, "bpmn:FlowNode") && !shape.labelTarget && shape.parent);
  const made = (type, eventDefinitionType) => get("elementFactory").createShape({ type, ...(eventDefinitionType && { eventDefinitionType }) });
  const connect = (source, target) => modeling.connect(source, target, { type: "bpmn:SequenceFlow" });
  const replace = (shape, type, more) => get("bpmnReplace").replaceElement(shape, { type, ...more });
  const inside = (scope) => get("elementRegistry").get(`${scope.id}_plane`) ?? scope;
  const append = (shape, next) => get("autoPlace").append(shape, next, { connection: { type: "bpmn:SequenceFlow" } });
  const end = (shape) => append(shape, made("bpmn:EndEvent"));
  const leadTo = (flow, target) => modeling.reconnectEnd(flow, target, middle(target));

  const around = ({ parent }) => (is(parent, "bpmn:SubProcess") ? get("elementRegistry").get(getBusinessObject(parent).id) : undefined);
  const attach = (host, type) => modeling.createShape(made("bpmn:BoundaryEvent", type), { x: middle(host).x, y: host.y + host.height }, host, { attach: true });

  // Puts a shape into a process or sub-process: before what is there, or at its left edge.
  function put(scope, shape) {
    const [first] = stepsIn(scope).sort((one, other) => one.x - other.x);
    const place = first ? { x: first.x - GAP / 2 - shape.width / 2, y: middle(first).y } : scope.width ? { x: scope.x + 50 + shape.width / 2, y: middle(scope).y } : { x: 200, y: 150 };
    return modeling.createShape(shape, place, scope);
  }

  get("commandStack").registerHandler("findings.mend", function Mend() {
    this.preExecute = ({ change }) => {
      const left = new Set(flows().map(({ sourceRef }) => sourceRef?.id));
      const stopped = new Set(all().filter((shape) => mustGoOn(shape) && !left.has(shape.id)).map(({ id }) => id));
      const led = all().filter((shape) => flowsIn(shape).length);
      const choosing = all().filter((shape) => is(shape, "bpmn:EventBasedGateway") && flowsOut(shape).length > 1);
      change();
      choosing.filter((shape) => shape.parent && flowsIn(shape).length && flowsOut(shape).length === 1).forEach(draw.dissolve);
      modeling.removeElements(led.filter((shape) => shape.parent && is(shape, "bpmn:EndEvent") && !flowsIn(shape).length));
      const going = new Set(flows().map(({ sourceRef }) => sourceRef?.id));
      for (const shape of all()) if (mustGoOn(shape) && !going.has(shape.id) && !stopped.has(shape.id)) end(shape);
    };
  });

  const draw = {
    end,
    ends(scope) {
      const loose = stepsIn(inside(scope)).filter(stops);
      if (loose.length) loose.forEach(end);
      else draw["way out"](stepsIn(inside(scope)).find((shape) => is(shape, "bpmn:StartEvent")));
    },
    start(scope) {
      const steps = stepsIn(inside(scope)).filter((shape) => !isOutside(shape) && !isAny(shape, ["bpmn:BoundaryEvent", "bpmn:StartEvent"])).sort((one, other) => one.x - other.x);
      const starts = stepsIn(inside(scope)).filter((shape) => is(shape, "bpmn:StartEvent"));
      if (starts.length) return starts.slice(1).forEach((start) => draw.twin(start, starts[0]));
      const start = put(inside(scope), made("bpmn:StartEvent", getBusinessObject(scope).get("triggeredByEvent") && "bpmn:EscalationEventDefinition"));
      const first = steps.filter((shape) => !flowsIn(shape).length);
      for (const shape of first.length ? first : steps.slice(0, 1)) connect(start, shape);
      return steps.some((shape) => is(shape, "bpmn:EndEvent")) || draw.ends(scope);
    },
    step: (scope) => put(inside(scope), made("bpmn:ManualTask")),
    to: (shape, other) => connect(shape, other),
    from: (shape, other) => connect(other, shape),
    // Ways that went past a step lead to it; each keeps its name and when it is taken.
    gather(shape, ...ways) {
      const { x } = middle(shape);
      const passes = (one, next) => next?.y === one.y && (one.x - x) * (next.x - x) < 0 && (one.y < shape.y || one.y > shape.y + shape.height);
      for (const flow of ways.map((id) => get("elementRegistry").get(id)).filter(Boolean)) {
        const points = flow.waypoints.map((point) => ({ x: point.x, y: point.y }));
        const last = points.findIndex((one, place) => passes(one, points[place + 1]));
        leadTo(flow, shape);
        if (last < 0) continue;
        const { y } = points[last]; // it turns in where it passed above or below
        modeling.updateWaypoints(flow, [...points.slice(0, last + 1), { x, y }, { x, y: y < shape.y ? shape.y : shape.y + shape.height }]);
      }
    },
    // The flow that closes the ring leads to an end instead.
    "way out"(shape) {
      const seen = new Set([shape]);
      let flow = flowsOut(shape)[0];
      while (!seen.has(flow.target) && flowsOut(flow.target).length) {
        seen.add(flow.target);
        flow = flowsOut(flow.target)[0];
      }
      const last = end(flow.source);
      modeling.removeElements([...flowsIn(last)]);
      leadTo(flow, last);
    },
    // What came along a flow into a start or boundary event goes to the step that is meant.
    past: (flow) => (flow.target.host ?? flowsOut(flow.target)[0] ? leadTo(flow, flow.target.host ?? flowsOut(flow.target)[0].target) : modeling.removeElements([flow])),
    onward(flow) {
      if (flowsIn(flow.target).length > 1) modeling.removeElements([flow]);
      else replace(flow.source, "bpmn:IntermediateThrowEvent");
    },
    // Of two events that say the same one stays, and what followed the other follows it.
    twin(shape, kept) {
      const sameAs = (one) => ["$type", "name", "messageRef", "signalRef", "errorRef", "escalationRef"].every((name) => definitionOf(one)?.[name] === definitionOf(shape)?.[name]);
      const beside = (one) => one !== shape && one.type === shape.type && one.host === shape.host && flowsIn(one)[0]?.source === flowsIn(shape)[0]?.source;
      const twin = kept ?? stepsIn(shape.parent).find((one) => beside(one) && sameAs(one)) ?? stepsIn(shape.parent).find(beside);
      if (!twin && getBusinessObject(shape.parent).get("triggeredByEvent")) return draw.handler(shape);
      const heir = twin ?? stepsIn(shape.parent).find((one) => one !== shape && (is(one, "bpmn:StartEvent") || getBusinessObject(one).get("instantiate")));
      for (const { target } of heir ? flowsOut(shape) : []) if (!flowsOut(heir).some((flow) => flow.target === target)) connect(heir, target);
      modeling.removeElements([...flowsIn(shape), ...flowsOut(shape)]);
      return modeling.removeElements([shape]);
    },
    // A way of its own for an outcome: back to the task before, or to an end; all others go on as they did.
    outcome(task, stance, condition, name) {
      const asksTheSame = (flow) => flow.businessObject === flow.source.businessObject.default || textOf(conditionPlace(flow)).startsWith(`${condition.split(" = ")[0]} = `);
      let gateway = flowsOut(task)[0].target;
      if (!(is(gateway, "bpmn:ExclusiveGateway") && flowsIn(gateway).length === 1 && flowsOut(gateway).every(asksTheSame))) {
        gateway = made("bpmn:ExclusiveGateway");
        get("commandStack").execute("steps.between", { source: task, shape: gateway });
        modeling.updateProperties(gateway, { default: flowsOut(gateway)[0].businessObject });
      }
      const earlier = [...reach(task, (one) => flowsIn(one).map(({ source }) => source))].find((one) => one !== task && is(one, "bpmn:UserTask")) ?? task;
      const flow = stance === "back" ? connect(gateway, earlier) : flowsIn(end(gateway))[0];
      if (stance === "back") {
        const y = Math.min(earlier.y, task.y) - GAP / 7;
        modeling.updateWaypoints(flow, [{ x: middle(gateway).x, y: gateway.y }, { x: middle(gateway).x, y }, { x: middle(earlier).x, y }, { x: middle(earlier).x, y: earlier.y }]);
      }
      writeText({ modeling, bpmnFactory: get("bpmnFactory") }, flow, conditionPlace(flow), condition);
      modeling.updateLabel(flow, name);
    },
    merge: (shape, kind) => replace(shape, kind === "inclusive" ? "bpmn:InclusiveGateway" : "bpmn:ExclusiveGateway"),
    dissolve(shape) {
      for (const flow of flowsOut(shape).length === 1 ? flowsIn(shape) : []) leadTo(flow, flowsOut(shape)[0].target);
      modeling.removeElements([shape]);
    },
    // A step that undoes what the event is attached to; what it does is said next.
    undoing(shape) {
      modeling.removeElements([...shape.outgoing]);
      const step = modeling.createShape(made("bpmn:ManualTask"), { x: middle(shape).x + GAP, y: middle(shape).y + GAP }, shape.parent);
      modeling.updateProperties(step, { isForCompensation: true });
      modeling.connect(shape, step, { type: "bpmn:Association", associationDirection: "One" });
    },
    // One way to undo stays; a step that only undid something goes with its line.
    "less undoing"(shape) {
      const steps = shape.host ? shape.outgoing.map(({ target }) => target) : [];
      const unused = (steps.length > 1 ? steps.slice(1) : steps).filter(({ incoming }) => incoming.length === 1);
      modeling.removeElements(steps.length > 1 ? [...shape.outgoing.slice(1), ...unused] : [shape, ...unused]);
    },
    handler: (shape) => modeling.removeElements([around(shape) ?? shape]),
    cancelled: (shape) => attach(shape, "bpmn:CancelEventDefinition"),
    caught: (shape) => (around(shape) && !isOutside(around(shape)) ? attach(around(shape), "bpmn:ErrorEventDefinition") : draw.ordinary(shape)),
    // The nearest kind of event that may stand here.
    ordinary(shape) {
      if (shape.host) return replace(shape, shape.type, { eventDefinitionType: "bpmn:ErrorEventDefinition" });
      if (is(shape, "bpmn:StartEvent") && isOutside(around(shape) ?? shape)) return replace(shape, shape.type, { eventDefinitionType: "bpmn:EscalationEventDefinition" });
      return replace(shape, is(shape, "bpmn:IntermediateCatchEvent") ? "bpmn:IntermediateThrowEvent" : shape.type);
    },
    begun(shape) {
      modeling.updateProperties(shape, { instantiate: undefined, ...(is(shape, "bpmn:Gateway") && { eventGatewayType: undefined }) });
      if (flowsIn(shape).length) return;
      const start = stepsIn(shape.parent).find((one) => is(one, "bpmn:StartEvent") && !definitionOf(one));
      if (start) connect(start, shape);
      else draw.start(shape.parent);
    },
    // Behind a gateway that waits, events receive instead of tasks.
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
      const event = append(flow.source, made("bpmn:IntermediateCatchEvent", "bpmn:TimerEventDefinition"));
      modeling.removeElements([flow]);
      connect(event, target);
      return event;
    },
    // What is called is not among the files, so that it cannot be bound to them.
    unbound(shape) {
      const called = getBusinessObject(shape).get("extensionElements")?.get("values").find((one) => one.bindingType === "deployment");
      if (called) modeling.updateModdleProperties(shape, called, { bindingType: undefined });
    },
    literal(shape) {
      const holder = definitionOf(shape) ?? getBusinessObject(shape);
      const named = holder.messageRef ?? holder.signalRef;
      modeling.updateModdleProperties(shape, named, { name: named.name.replace(/^\s*=\s*"?|"\s*$/g, "") });
    },
  };

  /** List the steps to which a line can lead from a shape, or from which it can come: loose ends first, then the nearest. */
  function partners(shape, way) {
    const fits = (source, target) => get("bpmnRules").canConnect(source, target)?.type === "bpmn:SequenceFlow" && !flowsOut(source).some((flow) => flow.target === target);
    const decides = (other) => isAny(other, ["bpmn:ExclusiveGateway", "bpmn:InclusiveGateway", "bpmn:EventBasedGateway"]) && flowsOut(other).length > 0;
    const isLoose = (other) => (way === "to" ? !flowsIn(other).length : stops(other));
    const [ahead, behind] = [reach(shape, (one) => flowsOut(one).map(({ target }) => target)), reach(shape, (one) => flowsIn(one).map(({ source }) => source))];
    const rank = (other) => (isLoose(other) ? 0 : behind.has(other) ? 2 : 1);
    return stepsIn(shape.parent)
      .filter((other) => other !== shape && (way === "to" ? fits(shape, other) : fits(other, shape) && !decides(other) && !ahead.has(other)))
      .sort((one, other) => rank(one) - rank(other) || far(one, shape) - far(other, shape));
  }

  return { draw, partners, whole: (change) => get("commandStack").execute("findings.mend", { change }) };
}
