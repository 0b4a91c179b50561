// Graph helpers for sequence flows. Loop detection mirrors condition_form.py.
import { is } from "bpmn-js/lib/util/ModelUtil";

const isFlow = (connection) => is(connection, "bpmn:SequenceFlow");
export const flowsOut = (shape) => (shape.outgoing ?? []).filter(isFlow);
export const flowsIn = (shape) => (shape.incoming ?? []).filter(isFlow);

/** Return a shape and every shape reachable from it through `next`, breadth first. */
export function reach(shape, next) {
  const visited = new Set([shape]);
  for (const node of visited) for (const neighbour of next(node)) visited.add(neighbour);
  return visited;
}

/**
 * Return whether a flow loops back to its source, through an earlier step or through steps that have no
 * other exit.
 */
export function leadsBack({ source, target }) {
  const reachableBeforeSource = (first) => reach(first, (node) => (node === source ? [] : flowsOut(node).map((flow) => flow.target)));
  const ahead = reachableBeforeSource(target);
  const targetPrecedesSource = source.parent.children.some((node) => is(node, "bpmn:StartEvent") && reachableBeforeSource(node).has(target));
  return ahead.has(source) && (targetPrecedesSource || [...ahead].every((node) => flowsOut(node).length));
}
