// The panel fields of a condition. Each clause has a variable, a comparison and a value.
import { getBusinessObject, is } from "bpmn-js/lib/util/ModelUtil";
import { translated } from "../viewer/names.js";
import { guessed, readCondition, writeCondition } from "./conditions.js";
import { readNumber } from "./numbers.js";
import { NOTHING, inWords, withCurrentValue } from "./pickers.js";
import { flowsOut, leadsBack } from "./ways.js";

const COMPARISONS = { "=": "is", "!=": "is not", "<": "is less than", "<=": "is at most", ">": "is more than", ">=": "is at least", empty: "is empty", filled: "is filled in" };
const EQUALITY_COMPARISONS = ["=", "!=", "empty", "filled"];
const COMPARISONS_BY_KIND = { choice: EQUALITY_COMPARISONS, text: EQUALITY_COMPARISONS, "yes-no": ["=", "empty", "filled"] };
const WITHOUT_VALUE = ["empty", "filled"];

/**
 * Return where an element stores its condition, as `{ owner, property, label }`, or undefined if it cannot
 * have one.
 */
export function conditionLocation(element) {
  const node = getBusinessObject(element);
  if (is(node, "bpmn:SequenceFlow")) return { owner: node, property: "conditionExpression", label: "When" };
  const event = node.get("eventDefinitions")?.find((definition) => is(definition, "bpmn:ConditionalEventDefinition"));
  if (event) return { owner: event, property: "condition", label: "Continue when" };
  const loop = node.get("loopCharacteristics");
  if (loop && is(loop, "bpmn:StandardLoopCharacteristics")) return { owner: loop, property: "loopCondition", label: "Repeat while" };
  if (loop) return { owner: loop, property: "completionCondition", label: "Complete when" };
  return is(node, "bpmn:AdHocSubProcess") ? { owner: node, property: "completionCondition", label: "Complete when" } : undefined;
}

export const textOf = ({ owner, property }) => owner.get(property)?.get("body") ?? "";

export function writeText({ modeling, bpmnFactory }, element, { owner, property }, text) {
  const current = owner.get(property);
  if (current && text) modeling.updateModdleProperties(element, current, { body: text, language: undefined });
  else modeling.updateModdleProperties(element, owner, { [property]: text ? bpmnFactory.create("bpmn:FormalExpression", { body: text }) : undefined });
}

// Returns the clauses of the other flows that leave the same source.
const siblingClauses = (currentFlow) => (currentFlow?.source ? flowsOut(currentFlow.source) : []).filter((flow) => flow !== currentFlow).flatMap((flow) => readCondition(textOf(conditionLocation(flow)))?.clauses ?? []);

/**
 * Guess the variable that a flow tests: one that its sibling flows test, else the nearest decision, choice
 * or other value.
 */
export function likelyValue(values, currentFlow) {
  const siblingVariables = siblingClauses(currentFlow).map(({ variable }) => variable);
  const enteredValues = values.filter(({ is_given: isGiven }) => isGiven);
  return values.find(({ value }) => siblingVariables.includes(value)) ?? enteredValues.find(({ against }) => against.length) ?? enteredValues.find(({ kind }) => kind === "choice" || kind === "yes-no") ?? values[0];
}

/**
 * Return an initial clause for a variable, with the likeliest value for the flow. Mirrors
 * condition_form.py.
 */
export function firstClause({ value: variable, kind, choices, against = [] }, currentFlow) {
  const answers = kind === "yes-no" ? [{ value: "true" }, { value: "false" }] : kind === "choice" ? choices : [];
  const taken = siblingClauses(currentFlow).filter((clause) => clause.variable === variable && clause.comparison === "=").map(({ value }) => value);
  const named = answers.filter(({ label }) => label && label === translated(currentFlow?.businessObject.name?.trim())).map(({ value }) => value);
  const likely = [...named, ...(currentFlow?.source && leadsBack(currentFlow) ? (kind === "yes-no" ? ["false"] : against) : []), ...answers.map(({ value }) => value)];
  if (answers.length) return { variable, comparison: "=", value: likely.find((answer) => !taken.includes(answer)) ?? likely[0], kind };
  const value = { number: "0", date: new Date().toISOString().slice(0, 10) }[kind];
  return value ? { variable, comparison: "=", value, kind } : { variable, comparison: "filled", value: "", kind: "text" };
}

/** Describe the fields of all clauses of a condition. `values` are the variables that it may test. */
export function clauseFields(location, values, translate) {
  const read = () => readCondition(textOf(location)) ?? { joint: "and", clauses: [] };
  const write = (services, element, condition) => writeText(services, element, location, writeCondition(condition));
  const change = (clauseIndex, transform) => (services, element, value) => {
    const { joint, clauses } = read();
    write(services, element, { joint, clauses: clauses.flatMap((clause, index) => (index === clauseIndex ? transform(clause, value, element) : [clause])) });
  };
  const named = new Map(values.map((value) => [value.value, value]));
  const { clauses } = read();
  const fields = clauses.flatMap(({ variable, comparison }, clauseIndex) => {
    const definition = named.get(variable) ?? { value: variable, label: variable, kind: "any", choices: [] };
    const operators = Object.fromEntries(Object.entries(COMPARISONS).filter(([operator]) => operator === comparison || (COMPARISONS_BY_KIND[definition.kind] ?? [operator]).includes(operator)));
    const parts = [
      {
        id: `variable-${clauseIndex}`,
        label: "Value",
        kind: "select",
        get: () => read().clauses[clauseIndex]?.variable ?? "",
        set: change(clauseIndex, (_clause, value, element) => (value ? [firstClause(named.get(value) ?? definition, element)] : [])),
        options: () => [{ value: "", label: translate("– remove this condition –") }, ...withCurrentValue(values, variable)],
      },
      {
        id: `comparison-${clauseIndex}`,
        label: "Comparison",
        kind: "select",
        get: () => read().clauses[clauseIndex]?.comparison ?? "",
        set: change(clauseIndex, (clause, value) => [withComparison(clause, value, definition)]),
        options: () => inWords(operators, translate),
      },
    ];
    return WITHOUT_VALUE.includes(comparison) ? parts : [...parts, valueField(clauseIndex, definition, read, change, translate)];
  });
  if (clauses.length > 1) {
    fields.push({
      id: "joint",
      label: "Combine conditions",
      kind: "select",
      get: () => read().joint,
      set: (services, element, joint) => write(services, element, { ...read(), joint }),
      options: () => inWords({ and: "All conditions are met", or: "Any condition is met" }, translate),
    });
  }
  fields.push({
    id: `more-${clauses.length}`, // a new ID resets the field after each addition
    label: "Add a condition on",
    kind: "select",
    get: () => "",
    set: (services, element, value) => value && write(services, element, { joint: read().joint, clauses: [...read().clauses, firstClause(named.get(value), element)] }),
    options: () => [NOTHING, ...values],
  });
  return fields;
}

function withComparison(clause, comparison, definition) {
  if (WITHOUT_VALUE.includes(comparison) || !WITHOUT_VALUE.includes(clause.comparison)) return { ...clause, comparison };
  const first = firstClause(definition);
  return first.comparison === "filled" ? { ...clause, comparison, value: "", kind: "text" } : { ...first, comparison };
}

function valueField(clauseIndex, definition, read, change, translate) {
  const current = () => read().clauses[clauseIndex]?.value ?? "";
  const kind = definition.kind;
  const field = {
    id: `value-${clauseIndex}`,
    label: "Compared with",
    kind: { choice: "select", "yes-no": "select", number: "number", date: "date" }[kind] ?? "text",
    get: current,
    set: change(clauseIndex, (clause, typed) => {
      const value = (kind === "any" && readNumber(typed ?? "") !== null && !/^0[0-9]/.test(typed) ? readNumber(typed) : typed) ?? "";
      return [{ ...clause, value, kind: kind !== "any" ? kind : value === clause.value ? clause.kind : guessed(value) }];
    }),
  };
  if (kind === "number") field.units = definition.unit ? [definition.unit] : [];
  if (kind === "choice") field.options = () => withCurrentValue(definition.choices, current());
  if (kind === "yes-no") field.options = () => inWords({ true: "yes", false: "no" }, translate);
  return field;
}
