// The panel fields of timer and message events.
import { getBusinessObject, is } from "bpmn-js/lib/util/ModelUtil";
import { daysField } from "./number-field.js";
import { NOTHING, inWords, withCurrentValue } from "./pickers.js";
import { startFields, startOf } from "./start-fields.js";
import { readWait, writeWait } from "./waits.js";

const WAITS = { days: "A number of days", period: "A statutory period, which does not end on a holiday", due: "Until the task is due", other: "By an expression" };
const definitionOf = (element, type) => getBusinessObject(element).get("eventDefinitions")?.find((definition) => is(definition, type));

const TIMES = ["timeDate", "timeDuration", "timeCycle"];

/** Return whether an event is a start event outside an event sub-process. */
export const startsProcess = (element) => is(element, "bpmn:StartEvent") && !getBusinessObject(element).$parent?.get("triggeredByEvent");

/**
 * Return how a timer is specified (days, period, due, a start kind or other), or undefined if the element
 * is not a timer.
 */
export function waitKind(element) {
  const timer = definitionOf(element, "bpmn:TimerEventDefinition");
  if (!timer) return undefined;
  if (getBusinessObject(element).get("saanphaen:at") === "due") return "due";
  const fallbackKind = TIMES.some((name) => timer.get(name)) ? "other" : ""; // also while it is empty: its field stays
  if (startsProcess(element)) return startOf(timer)?.kind ?? fallbackKind;
  const wait = readWait(timeOf(timer));
  if (!wait) return fallbackKind;
  return wait.whole ? "period" : "days";
}

const timeOf = (timer) => (timer.get("timeDuration") ?? timer.get("timeDate"))?.get("body") ?? "";

export function waitFields(element, translate) {
  const timer = definitionOf(element, "bpmn:TimerEventDefinition");
  const setTimer = ({ modeling, bpmnFactory }, target, property, body) => {
    const clearedTimes = Object.fromEntries(TIMES.map((name) => [name, undefined]));
    modeling.updateModdleProperties(target, timer, { ...clearedTimes, [property]: body ? bpmnFactory.create("bpmn:FormalExpression", { body }) : undefined });
  };
  if (startsProcess(element)) return startFields(timer, waitKind(element), setTimer, translate);
  const write = (services, target, text) => setTimer(services, target, text.startsWith("=add working days") ? "timeDate" : "timeDuration", text);
  const atTask = is(element, "bpmn:BoundaryEvent") && is(element.host, "bpmn:UserTask");
  const { due, ...others } = WAITS;
  const kind = waitKind(element);
  const days = () => readWait(timeOf(timer))?.days ?? 7;
  const fields = [
    {
      id: "wait-kind",
      label: "How long",
      kind: "select",
      get: () => kind,
      set: (services, target, value) => {
        services.modeling.updateProperties(target, { "saanphaen:at": value === "due" ? "due" : undefined });
        write(services, target, value === "due" ? "" : value === "other" ? `="P${days()}D"` : writeWait({ days: days(), whole: value === "period" }));
      },
      options: () => [...(kind ? [] : [NOTHING]), ...inWords(atTask ? { ...others, due } : others, translate)],
    },
  ];
  if (kind === "days" || kind === "period") {
    fields.push({ id: "wait-days", ...daysField(false), get: days, set: (services, target, value) => write(services, target, writeWait({ days: Number(value), whole: kind === "period" })) });
  }
  return fields;
}

/**
 * Return the object that holds an element's message reference: its event definition or the receive task
 * itself.
 */
export const messageHolder = (element) =>
  definitionOf(element, "bpmn:MessageEventDefinition") ?? (is(element, "bpmn:ReceiveTask") ? getBusinessObject(element) : undefined);

export function messageFields(element, translate, choices) {
  const holder = messageHolder(element);
  const root = rootOf(holder);
  const messages = () => (root?.get("rootElements") ?? []).filter((candidate) => is(candidate, "bpmn:Message"));
  const currentMessage = () => holder.get("messageRef");
  const subscription = () => currentMessage()?.get("extensionElements")?.get("values").find((value) => is(value, "zeebe:Subscription"));
  const fields = [
    {
      id: "message",
      label: "Message",
      kind: "select",
      get: () => currentMessage()?.get("name") ?? "",
      set: (services, target, name) => {
        const message = name ? (messages().find((candidate) => candidate.get("name") === name) ?? newMessage(services, target, root, name, choices.keys[0]?.value)) : undefined;
        services.modeling.updateModdleProperties(target, holder, { messageRef: message });
      },
      options: () => {
        const customNames = messages().map((candidate) => candidate.get("name")).filter((name) => name && !choices.messages.some(({ value }) => value === name));
        const newName = freeName(`${translate("Message")} ${getBusinessObject(element).name?.trim() || messages().length + 1}`, messages());
        return [NOTHING, ...choices.messages, ...customNames.map((name) => ({ value: name, label: name })), { value: newName, label: translate("A new message") }];
      },
    },
  ];
  const message = currentMessage();
  if (!message) return fields;
  if (!choices.messages.some(({ value }) => value === message.get("name"))) {
    fields.push({ id: "message-name", label: "Name of the message", kind: "text", get: () => message.get("name") ?? "", set: ({ modeling }, target, name) => modeling.updateModdleProperties(target, message, { name }) });
  }
  fields.push({
    id: "message-key",
    label: "Relates to",
    kind: "select",
    get: () => subscription()?.get("correlationKey") ?? "",
    set: (services, target, key) => writeKey(services, target, message, subscription(), key),
    options: () => [NOTHING, ...withCurrentValue(choices.keys, subscription()?.get("correlationKey"))],
  });
  return fields;
}

function freeName(name, others) {
  let free = name;
  for (let number = 2; others.some((other) => other.get("name") === free); number++) free = `${name} (${number})`;
  return free;
}

// Returns undefined for an element that was deleted while the panel still shows it.
function rootOf(node) {
  return !node || is(node, "bpmn:Definitions") ? node : rootOf(node.$parent);
}

function newMessage({ modeling, bpmnFactory }, element, root, name, key) {
  const message = bpmnFactory.create("bpmn:Message", { name });
  message.$parent = root;
  modeling.updateModdleProperties(element, root, { rootElements: [...root.get("rootElements"), message] });
  writeKey({ modeling, bpmnFactory }, element, message, undefined, key);
  return message;
}

function writeKey({ modeling, bpmnFactory }, element, message, subscription, key) {
  if (subscription) {
    modeling.updateModdleProperties(element, subscription, { correlationKey: key || undefined });
    return;
  }
  const values = message.get("extensionElements")?.get("values") ?? [];
  const extensionElements = bpmnFactory.create("bpmn:ExtensionElements", { values: [...values, bpmnFactory.create("zeebe:Subscription", { correlationKey: key })] });
  extensionElements.$parent = message;
  for (const value of extensionElements.get("values")) value.$parent = extensionElements;
  modeling.updateModdleProperties(element, message, { extensionElements });
}
