// What the button beside a finding does: it opens the field, or mends what was found; every change is one step of undo.
import { getBusinessObject, is } from "bpmn-js/lib/util/ModelUtil";
import { translated } from "../viewer/names.js";
import { extensionOf, writeExtension } from "./extensions.js";
import { redrawer } from "./redrawing.js";
import { zoomTo } from "./view.js";

const TURNS = 25;
const ASKING = ["field", "mapping", "change", "again", "otherwise", "calls"]; // change nothing themselves
const soon = () => new Promise((done) => setTimeout(() => requestAnimationFrame(done), 60)); // the panel is drawn with the frames
const local = (name) => name.split(/[:}]/).pop().toLowerCase();

/** Make `mend(problem, event, other)`, where `other` is the step that was chosen among `mend.partners(button)`;
 * `again` saves the diagram as it is, which drops what refers to nothing. */
export function mender(modeler, again) {
  const get = (name) => modeler.get(name);
  const root = () => get("canvas").getRootElement();
  const shapeOf = (id) => get("elementRegistry").get(id) ?? get("elementRegistry").find(({ businessObject }) => businessObject?.processRef?.id === id) ?? root();
  const update = (shape, node, properties) => get("modeling").updateModdleProperties(shape, node, properties);
  const definitions = () => modeler.getDefinitions();

  const flows = () => [...inside(definitions())].filter((node) => is(node, "bpmn:SequenceFlow"));
  const { draw, partners, whole } = redrawer(modeler, flows);

  const show = (shape) => {
    get("selection").select(shape === root() ? null : shape);
    if (shape === root()) return;
    zoomTo(modeler, shape);
  };

  const acts = {
    field(shape, fields) {
      show(shape);
      return openField(fields);
    },
    mapping(shape, [kind, target, part]) {
      const mappings = extensionOf(shape, "zeebe:IoMapping")?.get(`${kind}Parameters`) ?? [];
      return acts.field(shape, [`${shape.id}-${kind}-${mappings.findIndex((mapping) => mapping.get("target") === target)}-${part}`]);
    },
    change(shape) {
      show(shape);
      const { x, y, width } = get("canvas").getAbsoluteBBox(shape);
      const title = get("translate")("Change element");
      get("popupMenu").open(shape, "bpmn-replace", { x: x + width + 10, y, cursor: { x, y } }, { title, width: 300, search: true });
    },
    remove(shape, _of, _event, id) {
      if (shape === root()) dropUndrawn(id);
      else get("modeling").removeElements([shape]);
    },
    connect: (shape, [way], _event, _id, other) => draw[way](shape, shapeOf(other)),
    draw(shape, [name, ...said], _event, id) {
      const undrawn = shape === root() && flows().find((flow) => flow.id === id);
      if (!undrawn) return draw[name](shape, ...said);
      dropUndrawn(id);
      return draw[name](draw.to(shapeOf(undrawn.sourceRef.id), shapeOf(undrawn.targetRef.id)));
    },
    clean(shape, names, _event, id) {
      const node = getBusinessObject(shape);
      const isDone = id === node.id && (names.filter((name) => takeOwn(shape, node, local(name))).length || names.some((name) => takeInner(shape, node, local(name))));
      if (!isDone) acts.remove(shape, names, _event, id);
    },
    mend: (shape, [name], event, id) => mends[name](shape, event, id),
  };

  const mends = {
    again,
    script(shape) {
      for (const name of ["script", "scriptformat"]) takeOwn(shape, getBusinessObject(shape), name);
      if (is(shape, "bpmn:ScriptTask")) writeExtension({ modeling: get("modeling"), bpmnFactory: get("bpmnFactory") }, shape, "zeebe:Script", {});
      else takeInner(shape, getBusinessObject(shape), "script");
    },
    executable: (_shape, _event, id) => {
      if (definitions().get("rootElements").some((element) => element.id === id && !is(element, "bpmn:Process"))) dropUndrawn(id);
      const processes = definitions().get("rootElements").filter((element) => is(element, "bpmn:Process"));
      const isEmpty = (process) => process !== getBusinessObject(root()) && !process.get("flowElements").length && processes.some((other) => other.get("flowElements").length);
      for (const process of processes.filter((each) => !isEmpty(each))) update(root(), process, { isExecutable: true });
      for (const process of processes.filter((each) => isEmpty(each) && each.id === id)) {
        if (shapeOf(id) !== root()) update(shapeOf(id), getBusinessObject(shapeOf(id)), { processRef: undefined }); // a pool that only shows whom the process talks to
        dropUndrawn(id);
      }
    },
    id(shape) {
      const [{ processRef }, id] = [getBusinessObject(shape), get("moddle").ids.nextPrefixed("process_")];
      if (processRef) update(shape, processRef, { id });
      else get("modeling").updateProperties(shape, { id });
    },
    lane: (shape) => {
      const lanes = [...inside(definitions())].filter((node) => is(node, "bpmn:Lane") && node.get("flowNodeRef").includes(getBusinessObject(shape)));
      for (const lane of lanes.slice(1)) update(root(), lane, { flowNodeRef: lane.get("flowNodeRef").filter((node) => node !== getBusinessObject(shape)) });
    },
    ends: (shape) => {
      const node = getBusinessObject(shape);
      update(shape, node, { incoming: flows().filter((flow) => flow.targetRef === node), outgoing: flows().filter((flow) => flow.sourceRef === node) });
    },
    interrupting: (shape) => get("modeling").updateProperties(shape, is(shape, "bpmn:BoundaryEvent") ? { cancelActivity: true } : { isInterrupting: true }),
    always: (shape) => get("modeling").updateProperties(shape, { conditionExpression: undefined }),
    otherwise: (shape) => acts.field(shape.outgoing.find((flow) => !getBusinessObject(flow).get("conditionExpression")) ?? shape.outgoing.at(-1), ["way"]),
    "own way": (shape) => get("modeling").removeElements(shape.incoming.filter(({ source }) => !is(source, "bpmn:EventBasedGateway"))),
    plain: (shape) => {
      get("modeling").removeElements([...shape.incoming, ...shape.outgoing]);
      if (getBusinessObject(shape).get("loopCharacteristics")) get("modeling").updateProperties(shape, { loopCharacteristics: undefined });
    },
    calls: () => acts.field(get("elementRegistry").find((shape) => is(shape, "bpmn:CallActivity")) ?? root(), ["called-process"]),
  };

  // The panel is drawn after the selection, on a slow machine long after it; a step without the field shows its name.
  async function openField(fields) {
    const panel = document.querySelector("[data-panel]");
    const shown = (names) => names.map((field) => panel.querySelector(`[data-entry-id="${field}"]`)).find(Boolean);
    let entry;
    for (let turn = 0; !entry && turn < TURNS; turn++) {
      await soon();
      entry = shown(fields);
    }
    entry ??= shown(["name"]);
    get("eventBus").fire("propertiesPanel.showEntry", { id: entry.dataset.entryId });
    await soon();
    entry.scrollIntoView({ block: "center" });
    entry.querySelector("input, select, textarea, [contenteditable]")?.focus();
  }

  // Takes out what a file holds without drawing it.
  function dropUndrawn(id) {
    const node = [...inside(definitions())].find((each) => each.id === id);
    const holder = node?.$parent;
    if (!holder || node === getBusinessObject(root())) return;
    const without = (owner, name) => owner && update(root(), owner, { [name]: owner.get(name).filter((each) => each !== node) });
    if (is(node, "bpmn:SequenceFlow")) {
      without(node.get("sourceRef"), "outgoing");
      without(node.get("targetRef"), "incoming");
    }
    without(holder, holder.$descriptor.properties.find(({ name, isMany, isReference }) => isMany && !isReference && holder.get(name).includes(node)).name);
  }

  // Takes what has this name out of an element itself: an attribute, or a part.
  function takeOwn(shape, node, name) {
    const attribute = Object.keys(node.$attrs ?? {}).find((key) => local(key) === name);
    if (attribute) {
      update(shape, node, { [attribute]: undefined });
      return true;
    }
    for (const { key, value, isMany, isReference } of valuesOf(node)) {
      const found = isMany && !isReference && value.find((part) => part?.$type && [name, `${name}eventdefinition`].includes(local(part.$type)));
      if (!found && local(key) !== name) continue;
      update(shape, node, { [key]: found ? value.filter((part) => part !== found) : undefined });
      return true;
    }
    return false;
  }

  const takeInner = (shape, node, name) =>
    valuesOf(node).some(({ key, value, isReference }) =>
      !isReference && !IN_A_SCOPE.includes(local(key)) && [value].flat().some((part) => part?.$descriptor && (takeOwn(shape, part, name) || takeInner(shape, part, name))));

  function mend({ button }, event, other) {
    const act = () => acts[button.act](shapeOf(button.at), button.of, event, button.at, other);
    if (ASKING.includes(button.act === "mend" ? button.of[0] : button.act)) return act();
    let made;
    whole(() => void (made = act()));
    const shape = made?.parent ? made : get("elementRegistry").get(button.at);
    return shape?.parent && (button.then?.length ? acts.field(shape, button.then) : show(shape));
  }

  const nameOf = (shape) => translated(getBusinessObject(shape).get("name"))?.replace(/\s+/g, " ") || get("translate")(is(shape, "bpmn:EndEvent") ? "End event" : is(shape, "bpmn:StartEvent") ? "Start event" : "Step without a name");
  mend.partners = ({ at, of: [way] }) => (shapeOf(at).parent ? partners(shapeOf(at), way) : []).map((shape) => ({ value: shape.id, label: nameOf(shape) }));
  return mend;
}

const valuesOf = (node) =>
  (node.$descriptor.properties ?? []) // what no namespace of ours knows has none
    .filter(({ name, ns, isId }) => !isId && !name.startsWith("$") && (Object.hasOwn(node, name) || Object.hasOwn(node, ns.localName)))
    .map(({ name, isMany, isReference }) => ({ key: name, value: node.get(name), isMany, isReference }));

const IN_A_SCOPE = ["flowelements", "artifacts", "lanesets"]; // have findings of their own

function* inside(node) {
  yield node;
  for (const { name, isReference, isMany } of node.$descriptor.properties ?? []) {
    const value = isReference || name.startsWith("$") ? undefined : node.get(name);
    for (const part of isMany ? (value ?? []) : [value]) if (part?.$descriptor && !is(part, "bpmndi:BPMNDiagram")) yield* inside(part);
  }
}
