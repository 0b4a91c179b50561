// Handles the button beside a validation finding, which opens a field or applies a fix. Each fix is one
// undo step.
import { getBusinessObject, is } from "bpmn-js/lib/util/ModelUtil";
import { translated } from "../viewer/names.js";
import { extensionOf, writeExtension } from "./extensions.js";
import { createRedrawFixes } from "./redrawing.js";
import { zoomTo } from "./view.js";

const MAX_ATTEMPTS = 25;
const NON_EDITING_ACTIONS = ["field", "mapping", "change", "again", "otherwise", "calls"]; // change nothing themselves
const waitForRender = () => new Promise((done) => setTimeout(() => requestAnimationFrame(done), 60)); // the panel is drawn with the frames
const localName = (name) => name.split(/[:}]/).pop().toLowerCase();

/**
 * Return `mend(problem, event, other)`, which fixes a finding. `other` is a step chosen from
 * `mend.partners(button)`. `again` saves the diagram unchanged, which drops dangling references.
 */
export function createFixer(modeler, again) {
  const service = (name) => modeler.get(name);
  const root = () => service("canvas").getRootElement();
  const shapeOf = (id) => service("elementRegistry").get(id) ?? service("elementRegistry").find(({ businessObject }) => businessObject?.processRef?.id === id) ?? root();
  const update = (shape, node, properties) => service("modeling").updateModdleProperties(shape, node, properties);
  const definitions = () => modeler.getDefinitions();

  const flows = () => [...walkNodes(definitions())].filter((node) => is(node, "bpmn:SequenceFlow"));
  const { draw, partners, whole: asOneCommand } = createRedrawFixes(modeler, flows);

  const revealShape = (shape) => {
    service("eventBus").fire("editor.reveal", { tools: true });
    service("selection").select(shape === root() ? null : shape);
    if (shape === root()) return;
    zoomTo(modeler, shape);
  };

  const actions = {
    field(shape, fields) {
      revealShape(shape);
      return openField(fields);
    },
    mapping(shape, [kind, target, part]) {
      const mappings = extensionOf(shape, "zeebe:IoMapping")?.get(`${kind}Parameters`) ?? [];
      return actions.field(shape, [`${shape.id}-${kind}-${mappings.findIndex((mapping) => mapping.get("target") === target)}-${part}`]);
    },
    change(shape) {
      revealShape(shape);
      const { x, y, width } = service("canvas").getAbsoluteBBox(shape);
      const title = service("translate")("Change element");
      service("popupMenu").open(shape, "bpmn-replace", { x: x + width + 10, y, cursor: { x, y } }, { title, width: 300, search: true });
    },
    remove(shape, _of, _event, id) {
      if (shape === root()) dropUndrawn(id);
      else service("modeling").removeElements([shape]);
    },
    connect: (shape, [direction], _event, _id, other) => draw[direction](shape, shapeOf(other)),
    draw(shape, [name, ...args], _event, id) {
      const undrawn = shape === root() && flows().find((flow) => flow.id === id);
      if (!undrawn) return draw[name](shape, ...args);
      dropUndrawn(id);
      return draw[name](draw.to(shapeOf(undrawn.sourceRef.id), shapeOf(undrawn.targetRef.id)));
    },
    clean(shape, names, _event, id) {
      const node = getBusinessObject(shape);
      const isDone = id === node.id && (names.filter((name) => removeProperty(shape, node, localName(name))).length || names.some((name) => removeNestedProperty(shape, node, localName(name))));
      if (!isDone) actions.remove(shape, names, _event, id);
    },
    mend: (shape, [name], event, id) => fixes[name](shape, event, id),
  };

  const fixes = {
    again,
    script(shape) {
      for (const name of ["script", "scriptformat"]) removeProperty(shape, getBusinessObject(shape), name);
      if (is(shape, "bpmn:ScriptTask")) writeExtension({ modeling: service("modeling"), bpmnFactory: service("bpmnFactory") }, shape, "zeebe:Script", {});
      else removeNestedProperty(shape, getBusinessObject(shape), "script");
    },
    executable: (_shape, _event, id) => {
      if (definitions().get("rootElements").some((element) => element.id === id && !is(element, "bpmn:Process"))) dropUndrawn(id);
      const processes = definitions().get("rootElements").filter((element) => is(element, "bpmn:Process"));
      const isEmpty = (process) => process !== getBusinessObject(root()) && !process.get("flowElements").length && processes.some((other) => other.get("flowElements").length);
      for (const process of processes.filter((candidate) => !isEmpty(candidate))) update(root(), process, { isExecutable: true });
      for (const process of processes.filter((candidate) => isEmpty(candidate) && candidate.id === id)) {
        if (shapeOf(id) !== root()) update(shapeOf(id), getBusinessObject(shapeOf(id)), { processRef: undefined }); // a pool that only shows whom the process talks to
        dropUndrawn(id);
      }
    },
    id(shape) {
      const [{ processRef }, id] = [getBusinessObject(shape), service("moddle").ids.nextPrefixed("process_")];
      if (processRef) update(shape, processRef, { id });
      else service("modeling").updateProperties(shape, { id });
    },
    lane: (shape) => {
      const lanes = [...walkNodes(definitions())].filter((node) => is(node, "bpmn:Lane") && node.get("flowNodeRef").includes(getBusinessObject(shape)));
      for (const lane of lanes.slice(1)) update(root(), lane, { flowNodeRef: lane.get("flowNodeRef").filter((node) => node !== getBusinessObject(shape)) });
    },
    ends: (shape) => {
      const node = getBusinessObject(shape);
      update(shape, node, { incoming: flows().filter((flow) => flow.targetRef === node), outgoing: flows().filter((flow) => flow.sourceRef === node) });
    },
    interrupting: (shape) => service("modeling").updateProperties(shape, is(shape, "bpmn:BoundaryEvent") ? { cancelActivity: true } : { isInterrupting: true }),
    always: (shape) => service("modeling").updateProperties(shape, { conditionExpression: undefined }),
    otherwise: (shape) => actions.field(shape.outgoing.find((flow) => !getBusinessObject(flow).get("conditionExpression")) ?? shape.outgoing.at(-1), ["way"]),
    "own way": (shape) => service("modeling").removeElements(shape.incoming.filter(({ source }) => !is(source, "bpmn:EventBasedGateway"))),
    plain: (shape) => {
      service("modeling").removeElements([...shape.incoming, ...shape.outgoing]);
      if (getBusinessObject(shape).get("loopCharacteristics")) service("modeling").updateProperties(shape, { loopCharacteristics: undefined });
    },
    calls: () => actions.field(service("elementRegistry").find((shape) => is(shape, "bpmn:CallActivity")) ?? root(), ["called-process"]),
  };

  // Waits for the panel to render, then focuses the first of `fields` that exists, or else the name field.
  async function openField(fields) {
    const panel = document.querySelector("[data-panel]");
    const findEntry = (names) => names.map((field) => panel.querySelector(`[data-entry-id="${field}"]`)).find(Boolean);
    let entry;
    for (let attempt = 0; !entry && attempt < MAX_ATTEMPTS; attempt++) {
      await waitForRender();
      entry = findEntry(fields);
    }
    entry ??= findEntry(["name"]);
    service("eventBus").fire("propertiesPanel.showEntry", { id: entry.dataset.entryId });
    await waitForRender();
    entry.scrollIntoView({ block: "center" });
    (entry.querySelector("input, select, textarea, [contenteditable]") ?? entry.querySelector("button"))?.focus();
  }

  // Removes an element that is in the XML but has no shape.
  function dropUndrawn(id) {
    const node = [...walkNodes(definitions())].find((candidate) => candidate.id === id);
    const holder = node?.$parent;
    if (!holder || node === getBusinessObject(root())) return;
    const removeFrom = (owner, name) => owner && update(root(), owner, { [name]: owner.get(name).filter((candidate) => candidate !== node) });
    if (is(node, "bpmn:SequenceFlow")) {
      removeFrom(node.get("sourceRef"), "outgoing");
      removeFrom(node.get("targetRef"), "incoming");
    }
    removeFrom(holder, holder.$descriptor.properties.find(({ name, isMany, isReference }) => isMany && !isReference && holder.get(name).includes(node)).name);
  }

  // Removes the attribute or direct child with this name, and returns whether there was one.
  function removeProperty(shape, node, name) {
    const attribute = Object.keys(node.$attrs ?? {}).find((key) => localName(key) === name);
    if (attribute) {
      update(shape, node, { [attribute]: undefined });
      return true;
    }
    for (const { key, value, isMany, isReference } of valuesOf(node)) {
      const match = isMany && !isReference && value.find((part) => part?.$type && [name, `${name}eventdefinition`].includes(localName(part.$type)));
      if (!match && localName(key) !== name) continue;
      update(shape, node, { [key]: match ? value.filter((part) => part !== match) : undefined });
      return true;
    }
    return false;
  }

  const removeNestedProperty = (shape, node, name) =>
    valuesOf(node).some(({ key, value, isReference }) =>
      !isReference && !IN_A_SCOPE.includes(localName(key)) && [value].flat().some((part) => part?.$descriptor && (removeProperty(shape, part, name) || removeNestedProperty(shape, part, name))));

  function mend({ button }, event, other) {
    const runAction = () => actions[button.act](shapeOf(button.at), button.of, event, button.at, other);
    if (NON_EDITING_ACTIONS.includes(button.act === "mend" ? button.of[0] : button.act)) return runAction();
    let result;
    asOneCommand(() => void (result = runAction()));
    const shape = result?.parent ? result : service("elementRegistry").get(button.at);
    return shape?.parent && (button.then?.length ? actions.field(shape, button.then) : revealShape(shape));
  }

  const nameOf = (shape) => translated(getBusinessObject(shape).get("name"))?.replace(/\s+/g, " ") || service("translate")(is(shape, "bpmn:EndEvent") ? "End event" : is(shape, "bpmn:StartEvent") ? "Start event" : "Step without a name");
  mend.partners = ({ at, of: [direction] }) => (shapeOf(at).parent ? partners(shapeOf(at), direction) : []).map((shape) => ({ value: shape.id, label: nameOf(shape) }));
  return mend;
}

const valuesOf = (node) =>
  (node.$descriptor.properties ?? []) // elements of unknown namespaces have none
    .filter(({ name, ns, isId }) => !isId && !name.startsWith("$") && (Object.hasOwn(node, name) || Object.hasOwn(node, ns.localName)))
    .map(({ name, isMany, isReference }) => ({ key: name, value: node.get(name), isMany, isReference }));

const IN_A_SCOPE = ["flowelements", "artifacts", "lanesets"]; // have findings of their own

export function* walkNodes(node) {
  yield node;
  for (const { name, isReference, isMany } of node.$descriptor.properties ?? []) {
    const value = isReference || name.startsWith("$") ? undefined : node.get(name);
    for (const part of isMany ? (value ?? []) : [value]) if (part?.$descriptor && !is(part, "bpmndi:BPMNDiagram")) yield* walkNodes(part);
  }
}
