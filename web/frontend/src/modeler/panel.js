// The panel beside the diagram: every field is a picker in the officer's own words; the rest of the standard stands below it.
import { getBusinessObject, is, isAny } from "bpmn-js/lib/util/ModelUtil";
import { clauseFields, conditionPlace, firstClause, likelyValue, textOf, writeText } from "./condition-fields.js";
import { readCondition, writeCondition } from "./conditions.js";
import { actionFields, fixedNotes } from "./contract.js";
import { dueFields } from "./due-fields.js";
import { messageFields, messageHolder, startsProcess, waitFields, waitKind } from "./event-fields.js";
import { entry } from "./fields.js";
import { laneField } from "./lanes.js";
import { attribute, inWords, pick, setting, withPresent } from "./pickers.js";
import { whoFields } from "./who-fields.js";

// Groups of the libraries that say something ours do not; the others would be a second way to the same setting.
const KEPT = new Set(["signal", "error", "escalation", "link", "multiInstance", "inputs", "outputs", "headers", "compensation", "adHocCompletion", "activeElements", "script", "scriptImplementation", "assignmentDefinition", "taskDefinition"]);
const OURS = /taskDefinitionRetries|completionCondition|CandidateGroups|ScheduleDueDate|taskDefinitionType|priorityDefinition/i;
// How many of several are done, which a condition of theirs may ask for.
const COUNTS = { numberOfCompletedInstances: "How many are done", numberOfInstances: "How many there are" };

const retries = { ...setting("taskDefinitionRetries", "zeebe:TaskDefinition", "retries", "Retries"), kind: "number", whole: true, min: 1, max: 100, units: ["times"], isOpen: true };

const documentation = {
  id: "documentation",
  label: "Description and purpose",
  kind: "long",
  get: (element) => getBusinessObject(element).get("documentation")[0]?.text ?? "",
  set: ({ modeling, bpmnFactory }, element, value) => {
    const texts = value ? [bpmnFactory.create("bpmn:Documentation", { text: value })] : [];
    modeling.updateProperties(element, { documentation: texts });
  },
};

/** Make the panel; `known` has the values that conditions may ask for, as the server found them last; `pages` edit the other files. */
export function panelModule({ choices, levels, offices, known, pages, file, contract, shared }) {
  // Leads to the form or table that a step uses, else to a new one for it, and from there back to the step.
  function fileLink(element, field, name, [present, other]) {
    const used = field.get(element);
    const query = new URLSearchParams({ ...(used && { [name]: used }), step: element.id, file, editor: "1" });
    return { id: `${name}-page`, kind: "link", label: used ? present : other, get: () => `${pages[used ? name : `${name}s`]}?${query}` };
  }

  const law = attribute("legal-basis", "saanphaen:legalBasis", "Legal basis");
  const lawField = {
    ...law,
    kind: "listed",
    options: (element) => withPresent(choices.laws, law.get(element)),
    set: (services, element, value) => {
      choices.laws = withPresent(choices.laws, value); // what was written once can be chosen at the next step
      law.set(services, element, value);
    },
  };

  function valuesAt(element, translate) {
    const places = known.places[element.source?.id ?? element.id] ?? known.places[""];
    const values = places.map((number) => known.values[number]);
    if (!is(getBusinessObject(element).get("loopCharacteristics"), "bpmn:MultiInstanceLoopCharacteristics")) return values;
    return [...inWords(COUNTS, translate).map((count) => ({ ...count, kind: "number", choices: [] })), ...values];
  }

  // When a flow is taken: always, for the rest, when something holds; an expression that says more stays as it is.
  function wayField(element, translate, values) {
    const flow = getBusinessObject(element);
    const place = conditionPlace(element);
    const text = textOf(place);
    const way = flow.get("sourceRef")?.get?.("default") === flow ? "default" : !text ? "always" : readCondition(text) ? "simple" : "other";
    const ways = { always: "Always", default: "When no other condition is met", simple: "When this condition is met", ...(way === "other" && { other: "By an expression" }) };
    return {
      way,
      id: "way",
      label: "Take this path",
      kind: "select",
      get: () => way,
      set: (services, target, value) => {
        if (way === "default") services.modeling.updateProperties(target.source, { default: undefined });
        if (value === "simple") writeText(services, target, place, writeCondition({ joint: "and", clauses: [firstClause(likelyValue(values, target), target)] }));
        else writeText(services, target, place, "");
        if (value === "default") services.modeling.updateProperties(target.source, { default: flow });
      },
      options: () => inWords(ways, translate),
    };
  }

  function conditionGroups(element, translate) {
    const place = conditionPlace(element);
    const isFlow = is(element, "bpmn:SequenceFlow");
    if (!place || (isFlow && !isAny(element.source, ["bpmn:ExclusiveGateway", "bpmn:InclusiveGateway", "bpmn:Activity"]))) return [];
    const values = valuesAt(element, translate);
    const { way, ...field } = isFlow ? wayField(element, translate, values) : { way: textOf(place) && !readCondition(textOf(place)) ? "other" : "simple" };
    const fields = [...(isFlow ? [field] : []), ...(way === "simple" ? clauseFields(place, values, translate) : [])];
    const written = { id: "condition", label: "Expression", kind: "feel", feel: "required", get: () => textOf(place), set: (services, target, text) => writeText(services, target, place, text ?? "") };
    const advanced = { id: "advanced", label: "Advanced", fields: [written], isFolded: way !== "other" };
    return [{ id: "condition", label: place.label, fields }, ...(way === "default" ? [] : [advanced])].filter((group) => group.fields.length);
  }

  function groupsOf(element, translate) {
    if (is(element, "bpmn:Collaboration")) return []; // nobody sees its name: that of the process stands at its pool
    const general = [attribute("name", "name", "Name", { kind: isAny(element, ["bpmn:Activity", "bpmn:Gateway", "bpmn:Event"]) ? "long" : "text" })];
    const groups = [{ id: "what", label: "Basic details", fields: general }];
    const isTask = is(element, "bpmn:UserTask");
    const details = isTask ? [] : general; // A task's deadline and role come before its long texts.
    if (isAny(element, ["bpmn:Activity", "bpmn:Process", "bpmn:Participant", "bpmn:Event"])) details.push(documentation);
    if (is(element, "bpmn:Lane")) general.push(laneField(choices.roles));
    if (is(element, "bpmn:Activity")) details.push(lawField, attribute("stage-name", "saanphaen:stageName", "Begins a stage named"));
    if (is(element, "bpmn:FlowNode")) details.push(...actionFields(contract, element, translate));
    if (isTask) {
      const ladder = pick(attribute("ladder", "saanphaen:ladder", "Escalation policy"), choices.ladders);
      const urgency = setting("priority", "zeebe:PriorityDefinition", "priority", "Urgency, from 0 to 100");
      const priority = { ...urgency, kind: "number", whole: true, min: 0, max: 100, isOpen: true };
      const form = pick(setting("form", "zeebe:FormDefinition", "formId", "Form"), choices.forms);
      groups.unshift({ id: "until-when", label: "Deadline", fields: dueFields(element, translate, choices) });
      groups.push(
        { id: "who", label: "Assigned to", fields: whoFields(element, translate, { choices, levels, offices, shared }, (known.before[element.id] ?? known.before[""]).map((number) => known.values[number])) },
        { id: "form-of-task", label: "Form to fill in", fields: [form, fileLink(element, form, "form", ["Edit this form", "Make a new form"])] },
        { id: "details", label: "Other details", fields: [ladder, priority, ...details] },
      );
    }
    if (is(element, "bpmn:ServiceTask") || is(element, "bpmn:SendTask")) {
      groups.push({ id: "work", label: "What the system does", fields: [pick(setting("work-type", "zeebe:TaskDefinition", "type", "Work"), choices.work), retries] });
    }
    if (is(element, "bpmn:CallActivity")) {
      groups.push({ id: "called", label: "Process to call", fields: [pick(setting("called-process", "zeebe:CalledElement", "processId", "Process"), choices.processes)] });
    }
    if (is(element, "bpmn:BusinessRuleTask")) {
      const decision = pick(setting("decision", "zeebe:CalledDecision", "decisionId", "Decision"), choices.decisions);
      const result = setting("result", "zeebe:CalledDecision", "resultVariable", "Name of the result");
      groups.push({ id: "decided", label: "Decision to evaluate", fields: [decision, fileLink(element, decision, "decision", ["Edit this table", "Make a new table"]), result] });
    }
    if (waitKind(element) !== undefined) groups.unshift({ id: "wait", label: startsProcess(element) ? "When it starts" : "How long it waits", fields: waitFields(element, translate) });
    if (messageHolder(element)) groups.push({ id: "told", label: "Which message", fields: messageFields(element, translate, choices) });
    const notes = fixedNotes(contract, element);
    if (notes.length) groups.splice(isTask ? 1 : 0, 0, { id: "fixed", label: "What is fixed", fields: [{ id: "fixed", kind: "notes", label: "What is fixed", get: () => notes }] });
    return [...groups, ...conditionGroups(element, translate)].map(({ id, label, fields, isFolded }) => ({
      id: `own-${id}`,
      label: translate(label),
      shouldOpen: !isFolded,
      entries: fields.map((field) => entry(element, field)),
    }));
  }

  // Of the groups of the libraries what ours do not say: a timer's only where its time is an expression.
  function others(element, groups) {
    const kept = groups.filter(({ id }) => KEPT.has(id) || (id === "timer" && waitKind(element) === "other"));
    return kept.map((group) => (group.entries ? { ...group, entries: group.entries.filter(({ id }) => !OURS.test(id)) } : group)).filter(({ entries }) => entries?.length !== 0);
  }

  function OwnProvider(propertiesPanel, translate) {
    this.getGroups = (element) => (groups) => {
      const [own, rest] = [groupsOf(element, translate), others(element, groups)];
      own.find(({ id }) => id === "own-wait")?.entries.push(...(rest.find(({ id }) => id === "timer")?.entries ?? [])); // right below the choice that asks for them
      return [...own, ...rest.filter(({ id }) => id !== "timer")].map((group) => ({ ...group, translate }));
    };
    propertiesPanel.registerProvider(100, this); // last: it sees what the others offer
  }
  OwnProvider.$inject = ["propertiesPanel", "translate"];
  return { __init__: ["ownProvider"], ownProvider: ["type", OwnProvider] };
}
