// The properties panel. Custom fields in plain language come first, followed by the bpmn-js groups listed
// here. The other library groups would duplicate custom fields.
import { getBusinessObject, is, isAny } from "bpmn-js/lib/util/ModelUtil";
import { clauseFields, conditionLocation, firstClause, likelyValue, textOf, writeText } from "./condition-fields.js";
import { readCondition, writeCondition } from "./conditions.js";
import { actionFields, fixedNotes } from "./contract.js";
import { dueFields } from "./due-fields.js";
import { messageFields, messageHolder, startsProcess, waitFields, waitKind } from "./event-fields.js";
import { extensionOf } from "./extensions.js";
import { entry } from "./fields.js";
import { laneField } from "./lanes.js";
import { attribute, inWords, pick, setting, withCurrentValue } from "./pickers.js";
import { isNotice } from "./step-edits.js";
import { assigneeExpression, assigneeFields } from "./who-fields.js";

// Groups of the libraries that say something ours do not; the others would be a second way to the same setting.
const LIBRARY_GROUPS = new Set(["signal", "error", "escalation", "link", "multiInstance", "inputs", "outputs", "headers", "compensation", "adHocCompletion", "activeElements", "script", "scriptImplementation", "assignmentDefinition", "taskDefinition"]);
const REPLACED_ENTRIES = /taskDefinitionRetries|completionCondition|CandidateGroups|ScheduleDueDate|taskDefinitionType|priorityDefinition/i;
// The multi-instance counters that a completion condition may test.
const COUNTS = { numberOfCompletedInstances: "How many are done", numberOfInstances: "How many there are" };

const retries = { ...setting("taskDefinitionRetries", "zeebe:TaskDefinition", "retries", "Retries"), kind: "number", whole: true, min: 1, max: 100, units: ["times"], isOpen: true };

const endResult = attribute("end-result", "saanphaen:result", "Result of the request");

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

// A pool stands for its process.
const processOf = (element) => getBusinessObject(element).get("processRef") ?? getBusinessObject(element);

const requestOwnerField = (translate) => ({
  id: "belongs-to",
  label: "Requests belong to",
  description: "Colleagues and successors read, continue and cancel a request that belongs to the position, such as a purchase.",
  kind: "select",
  get: (element) => processOf(element).get("saanphaen:belongsTo") ?? "",
  set: ({ modeling }, element, value) => modeling.updateModdleProperties(element, processOf(element), { "saanphaen:belongsTo": value || undefined }),
  options: () => inWords({ "": "The requester alone", position: "The requester's position" }, translate),
});

/**
 * Create the panel module. `known` holds the variables that conditions may test, as last reported by the
 * server. `pages` holds the URLs of the form and table editors.
 */
export function panelModule({ choices, levels, offices, known, pages, file, contract, shared, summaries, editable }) {
  // Describes a setting that only the step dialog can edit, or returns undefined for any other.
  const summary = (id, text) => (text === undefined ? undefined : [{ id, kind: "summary", label: "Edit this step", editable, get: () => text }]);
  const rolesOf = (element) => {
    const loop = getBusinessObject(element).get("loopCharacteristics");
    return loop ? `all${extensionOf(loop, "zeebe:LoopCharacteristics")?.get("inputCollection")}` : assigneeExpression(element);
  };

  // Describes a link that edits the step's form or table, or creates one, and then returns to the step.
  function fileLink(element, field, name, [editLabel, createLabel]) {
    const used = field.get(element);
    const query = new URLSearchParams({ ...(used && { [name]: used }), step: element.id, file, editor: "tools" });
    return { id: `${name}-page`, kind: "link", label: used ? editLabel : createLabel, get: () => `${pages[used ? name : `${name}s`]}?${query}` };
  }

  const law = attribute("legal-basis", "saanphaen:legalBasis", "Legal basis");
  const lawField = {
    ...law,
    kind: "listed",
    options: (element) => withCurrentValue(choices.laws, law.get(element)),
    set: (services, element, value) => {
      choices.laws = withCurrentValue(choices.laws, value); // offer a custom entry for other steps too
      law.set(services, element, value);
    },
  };

  function valuesAt(element, translate) {
    const indexes = known.places[element.source?.id ?? element.id] ?? known.places[""];
    const values = indexes.map((index) => known.values[index]);
    if (!is(getBusinessObject(element).get("loopCharacteristics"), "bpmn:MultiInstanceLoopCharacteristics")) return values;
    return [...inWords(COUNTS, translate).map((count) => ({ ...count, kind: "number", choices: [] })), ...values];
  }

  // Describes the field for when a flow is taken: always, by default, or on a condition. Complex
  // expressions are preserved.
  function flowModeField(element, translate, values) {
    const flow = getBusinessObject(element);
    const location = conditionLocation(element);
    const text = textOf(location);
    const mode = flow.get("sourceRef")?.get?.("default") === flow ? "default" : !text ? "always" : readCondition(text) ? "simple" : "other";
    const modeLabels = { always: "Always", default: "When no other condition is met", ...((values.length || mode === "simple") && { simple: "When this condition is met" }), ...(mode === "other" && { other: "By an expression" }) };
    return {
      way: mode,
      id: "way",
      label: "Take this path",
      kind: "select",
      get: () => mode,
      set: (services, target, value) => {
        if (mode === "default") services.modeling.updateProperties(target.source, { default: undefined });
        if (value === "simple") writeText(services, target, location, writeCondition({ joint: "and", clauses: [firstClause(likelyValue(values, target), target)] }));
        else writeText(services, target, location, "");
        if (value === "default") services.modeling.updateProperties(target.source, { default: flow });
      },
      options: () => inWords(modeLabels, translate),
    };
  }

  function conditionGroups(element, translate) {
    const location = conditionLocation(element);
    const isFlow = is(element, "bpmn:SequenceFlow");
    if (!location || summaries[rolesOf(element)] || (isFlow && !isAny(element.source, ["bpmn:ExclusiveGateway", "bpmn:InclusiveGateway", "bpmn:Activity"]))) return [];
    const values = valuesAt(element, translate);
    const { way: mode, ...field } = isFlow ? flowModeField(element, translate, values) : { way: textOf(location) && !readCondition(textOf(location)) ? "other" : "simple" };
    const fields = [...(isFlow ? [field] : []), ...(mode === "simple" ? clauseFields(location, values, translate) : [])];
    if (mode === "other" && summaries[textOf(location)]) fields.push({ ...summary("in-words", summaries[textOf(location)])[0], editable: false });
    const expressionField = { id: "condition", label: "Expression", kind: "feel", feel: "required", get: () => textOf(location), set: (services, target, text) => writeText(services, target, location, text ?? "") };
    const advanced = { id: "advanced", label: "Advanced", fields: [expressionField], isFolded: mode !== "other" || textOf(location) in summaries };
    return [{ id: "condition", label: location.label, fields }, ...(mode === "default" ? [] : [advanced])].filter((group) => group.fields.length);
  }

  function groupsOf(element, translate) {
    if (is(element, "bpmn:Collaboration")) return []; // its name is never shown
    const general = [attribute("name", "name", "Name", { kind: isAny(element, ["bpmn:Activity", "bpmn:Gateway", "bpmn:Event"]) ? "long" : "text" })];
    const groups = [{ id: "what", label: "Basic details", fields: general }];
    const isTask = is(element, "bpmn:UserTask");
    const details = isTask ? [] : general; // A task's deadline and role come before its long texts.
    if (isAny(element, ["bpmn:Activity", "bpmn:Process", "bpmn:Participant", "bpmn:Event"])) details.push(documentation);
    if (is(element, "bpmn:EndEvent") && (choices.results.length || endResult.get(element))) general.splice(1, 0, pick(endResult, choices.results));
    if (is(processOf(element), "bpmn:Process") && !contract.is_shipped) general.push(requestOwnerField(translate));
    if (is(element, "bpmn:Lane")) general.push(laneField(choices.roles));
    if (is(element, "bpmn:Activity")) details.push(lawField, attribute("stage-name", "saanphaen:stageName", "Begins a stage named"));
    if (is(element, "bpmn:FlowNode")) details.push(...actionFields(contract, element, translate));
    if (isTask) {
      const escalationPolicy = pick(attribute("ladder", "saanphaen:ladder", "Escalation policy"), choices.ladders);
      const urgency = setting("priority", "zeebe:PriorityDefinition", "priority", "Urgency, from 0 to 100");
      const priority = { ...urgency, kind: "number", whole: true, min: 0, max: 100, isOpen: true };
      const form = pick(setting("form", "zeebe:FormDefinition", "formId", "Form"), choices.forms);
      groups.unshift({ id: "until-when", label: "Deadline", fields: summary("due-kind", summaries[extensionOf(element, "zeebe:TaskSchedule")?.get("dueDate")]) ?? dueFields(element, translate, choices) });
      groups.push(
        { id: "who", label: "Assigned to", fields: summary("role", summaries[rolesOf(element)]) ?? assigneeFields(element, translate, { choices, levels, offices, shared }, (known.before[element.id] ?? known.before[""]).map((index) => known.values[index])) },
        { id: "form-of-task", label: "Form to fill in", fields: [form, fileLink(element, form, "form", ["Edit this form", "Make a new form"])] },
        { id: "details", label: "Other details", fields: [escalationPolicy, priority, ...details] },
      );
    }
    if (isNotice(element)) {
      groups.push({ id: "work", label: "What the system does", fields: summary("work-type", translate("Notify people")) });
    } else if (is(element, "bpmn:ServiceTask") || is(element, "bpmn:SendTask")) {
      const jobType = setting("work-type", "zeebe:TaskDefinition", "type", "Work");
      groups.push({ id: "work", label: "What the system does", fields: [choices.work.length ? pick(jobType, choices.work) : { ...jobType, kind: "text" }, retries] });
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

  // Returns the library groups without duplicates of custom fields. The timer group is kept only for an
  // expression.
  function filterLibraryGroups(element, groups) {
    const allowedGroups = groups.filter(({ id }) => LIBRARY_GROUPS.has(id) || (id === "timer" && waitKind(element) === "other"));
    return allowedGroups.map((group) => (group.entries ? { ...group, entries: group.entries.filter(({ id }) => !REPLACED_ENTRIES.test(id)) } : group)).filter(({ entries }) => entries?.length !== 0);
  }

  function CustomProvider(propertiesPanel, translate) {
    this.getGroups = (element) => (groups) => {
      const [customGroups, libraryGroups] = [groupsOf(element, translate), filterLibraryGroups(element, groups)];
      customGroups.find(({ id }) => id === "own-wait")?.entries.push(...(libraryGroups.find(({ id }) => id === "timer")?.entries ?? [])); // right below the choice that asks for them
      return [...customGroups, ...libraryGroups.filter(({ id }) => id !== "timer")].map((group) => ({ ...group, translate }));
    };
    propertiesPanel.registerProvider(100, this); // low priority, so that it receives the other providers' groups
  }
  CustomProvider.$inject = ["propertiesPanel", "translate"];
  return { __init__: ["ownProvider"], ownProvider: ["type", CustomProvider] };
}
