// The fields of a condition: value, comparison and what it is compared with, for as many as go together.
import { getBusinessObject, is } from "bpmn-js/lib/util/ModelUtil";
import { translated } from "../viewer/names.js";
import { guessed, readCondition, writeCondition } from "./conditions.js";
import { readNumber } from "./numbers.js";
import { NOTHING, inWords, withPresent } from "./pickers.js";
import { flowsOut, leadsBack } from "./ways.js";

const COMPARISONS = { "=": "is", "!=": "is not", "<": "is less than", "<=": "is at most", ">": "is more than", ">=": "is at least", empty: "is empty", filled: "is filled in" };
const ONLY_SAME = ["=", "!=", "empty", "filled"];
const FITTING = { choice: ONLY_SAME, text: ONLY_SAME, "yes-no": ["=", "empty", "filled"] };
const WITHOUT_VALUE = ["empty", "filled"];

/** Find where the condition of an element stands: `{ owner, property, label }`; undefined where it cannot have one. */
export function conditionPlace(element) {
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
  const present = owner.get(property);
  if (present && text) modeling.updateModdleProperties(element, present, { body: text, language: undefined });
  else modeling.updateModdleProperties(element, owner, { [property]: text ? bpmnFactory.create("bpmn:FormalExpression", { body: text }) : undefined });
}

// What the other ways from the beginning of a way ask.
const askedBeside = (way) => (way?.source ? flowsOut(way.source) : []).filter((flow) => flow !== way).flatMap((flow) => readCondition(textOf(conditionPlace(flow)))?.clauses ?? []);

/** Choose what a way most likely asks: what the ways beside it ask, else the nearest decision, choice or other value. */
export function likelyValue(values, way) {
  const beside = askedBeside(way).map(({ variable }) => variable);
  const own = values.filter(({ is_given: isGiven }) => isGiven);
  return values.find(({ value }) => beside.includes(value)) ?? own.find(({ against }) => against.length) ?? own.find(({ kind }) => kind === "choice" || kind === "yes-no") ?? values[0];
}

/** Begin a clause about a value with the answer that its way most likely means (as condition_form.py does), to be changed by whoever added it. */
export function firstClause({ value: variable, kind, choices, against = [] }, way) {
  const answers = kind === "yes-no" ? [{ value: "true" }, { value: "false" }] : kind === "choice" ? choices : [];
  const taken = askedBeside(way).filter((clause) => clause.variable === variable && clause.comparison === "=").map(({ value }) => value);
  const named = answers.filter(({ label }) => label && label === translated(way?.businessObject.name?.trim())).map(({ value }) => value);
  const likely = [...named, ...(way?.source && leadsBack(way) ? (kind === "yes-no" ? ["false"] : against) : []), ...answers.map(({ value }) => value)];
  if (answers.length) return { variable, comparison: "=", value: likely.find((one) => !taken.includes(one)) ?? likely[0], kind };
  const value = { number: "0", date: new Date().toISOString().slice(0, 10) }[kind];
  return value ? { variable, comparison: "=", value, kind } : { variable, comparison: "filled", value: "", kind: "text" };
}

/** Describe the fields of all clauses at a place; `values` are what they may ask for. */
export function clauseFields(place, values, translate) {
  const read = () => readCondition(textOf(place)) ?? { joint: "and", clauses: [] };
  const write = (services, element, condition) => writeText(services, element, place, writeCondition(condition));
  const change = (number, made) => (services, element, value) => {
    const { joint, clauses } = read();
    write(services, element, { joint, clauses: clauses.flatMap((clause, at) => (at === number ? made(clause, value, element) : [clause])) });
  };
  const named = new Map(values.map((value) => [value.value, value]));
  const { clauses } = read();
  const fields = clauses.flatMap(({ variable, comparison }, number) => {
    const known = named.get(variable) ?? { value: variable, label: variable, kind: "any", choices: [] };
    const signs = Object.fromEntries(Object.entries(COMPARISONS).filter(([sign]) => sign === comparison || (FITTING[known.kind] ?? [sign]).includes(sign)));
    const parts = [
      {
        id: `variable-${number}`,
        label: "Value",
        kind: "select",
        get: () => read().clauses[number]?.variable ?? "",
        set: change(number, (_clause, value, element) => (value ? [firstClause(named.get(value) ?? known, element)] : [])),
        options: () => [{ value: "", label: translate("– remove this condition –") }, ...withPresent(values, variable)],
      },
      {
        id: `comparison-${number}`,
        label: "Comparison",
        kind: "select",
        get: () => read().clauses[number]?.comparison ?? "",
        set: change(number, (clause, value) => [compared(clause, value, known)]),
        options: () => inWords(signs, translate),
      },
    ];
    return WITHOUT_VALUE.includes(comparison) ? parts : [...parts, valueField(number, known, read, change, translate)];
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
    id: `more-${clauses.length}`, // another one after each that was added, so that it begins empty
    label: "Add a condition on",
    kind: "select",
    get: () => "",
    set: (services, element, value) => value && write(services, element, { joint: read().joint, clauses: [...read().clauses, firstClause(named.get(value), element)] }),
    options: () => [NOTHING, ...values],
  });
  return fields;
}

function compared(clause, comparison, known) {
  if (WITHOUT_VALUE.includes(comparison) || !WITHOUT_VALUE.includes(clause.comparison)) return { ...clause, comparison };
  const first = firstClause(known);
  return first.comparison === "filled" ? { ...clause, comparison, value: "", kind: "text" } : { ...first, comparison };
}

function valueField(number, known, read, change, translate) {
  const present = () => read().clauses[number]?.value ?? "";
  const kind = known.kind;
  const field = {
    id: `value-${number}`,
    label: "Compared with",
    kind: { choice: "select", "yes-no": "select", number: "number", date: "date" }[kind] ?? "text",
    get: present,
    set: change(number, (clause, typed) => {
      const value = (kind === "any" && readNumber(typed ?? "") !== null && !/^0[0-9]/.test(typed) ? readNumber(typed) : typed) ?? "";
      return [{ ...clause, value, kind: kind !== "any" ? kind : value === clause.value ? clause.kind : guessed(value) }];
    }),
  };
  if (kind === "number") field.units = known.unit ? [known.unit] : [];
  if (kind === "choice") field.options = () => withPresent(known.choices, present());
  if (kind === "yes-no") field.options = () => inWords({ true: "yes", false: "no" }, translate);
  return field;
}
