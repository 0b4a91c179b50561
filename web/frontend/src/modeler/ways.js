// The ways between steps: which lead to one and on from it, and whether one sends a matter back (as condition_form.py tells).
import { is } from "bpmn-js/lib/util/ModelUtil";

const isFlow = (line) => is(line, "bpmn:SequenceFlow");
export const flowsOut = (shape) => (shape.outgoing ?? []).filter(isFlow);
export const flowsIn = (shape) => (shape.incoming ?? []).filter(isFlow);

/** Return a shape and all that `next` leads to from it, the nearest first. */
export function reach(shape, next) {
  const found = new Set([shape]);
  for (const one of found) for (const other of next(one)) found.add(other);
  return found;
}

/** Tell whether a way comes to its own beginning again: by a step that was done before, or by steps that lead nowhere else. */
export function leadsBack({ source, target }) {
  const upToIt = (first) => reach(first, (one) => (one === source ? [] : flowsOut(one).map((flow) => flow.target)));
  const ahead = upToIt(target);
  const wasDone = source.parent.children.some((one) => is(one, "bpmn:StartEvent") && upToIt(one).has(target));
  return ahead.has(source) && (wasDone || [...ahead].every((one) => flowsOut(one).length));
}
