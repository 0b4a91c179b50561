// @ts-check
// Names each part of a file that the editor does not show or cannot keep.
import { is, isAny } from "bpmn-js/lib/util/ModelUtil";
import { translated } from "../viewer/names.js";
import { collapsed, DRAWING_REFERENCES, parseXml } from "../viewer/reading.js";
import { walkNodes } from "./mending.js";

const SHAPES = ["bpmn:FlowNode", "bpmn:SequenceFlow", "bpmn:MessageFlow", "bpmn:Participant", "bpmn:Lane", "bpmn:Artifact", "bpmn:DataObjectReference", "bpmn:DataStoreReference"];
// The warnings that get a finding of their own below. An unknown attribute is written back as it was.
const EXPLAINED_WARNINGS = /^(unresolved reference|unknown attribute|unparsable content <[^/!]|no bpmnElement referenced)/;
const LOST_TEXT = "unexpected body text"; // text in an element that can have none

/** @typedef {{ id?: string, name?: string, $parent?: Named, $type?: string }} Named */
/** @typedef {{ file: string, facts: Record<string, string> }} ServerFinding */

/**
 * Watch what the editor imports. `isWhole()` is false once a part of a file is missing from the model, so that a save
 * would delete it. `findings(known)` returns the findings that the server's own, `known`, do not cover.
 * @param {any} modeler
 * @param {string} fileName
 */
export function watchImports(modeler, fileName) {
  const translate = modeler.get("translate");
  /** @type {Set<string>} Later imports are made from the editor's own model, so they do not bring these back. */
  const lost = new Set();
  /** @type {{ element: Named, id: string }[]} */
  let unresolved = [];
  /** @type {string[]} */
  let otherWarnings = [];
  let compared = Promise.resolve();

  modeler.on("file.read", (/** @type {any} */ read) => {
    unresolved = read.unresolved.filter((/** @type {{ id: string }} */ { id }) => !isImported(id, read.file));
    compared = modeler.get("moddle").toXML(read.definitions).then((/** @type {{ xml: string }} */ { xml }) => {
      for (const element of missingElements(read.file, parseXml(xml))) lost.add(describeXml(element));
    });
  });
  modeler.on("import.done", (/** @type {{ warnings?: { message: string, element?: any }[] }} */ { warnings = [] }) => {
    const isUndrawn = (/** @type {any} */ element) => isAny(element, SHAPES) && !modeler.get("elementRegistry").get(element.id);
    for (const { message } of warnings) if (message.includes(LOST_TEXT)) lost.add(message.slice(message.indexOf(LOST_TEXT) + LOST_TEXT.length).trim());
    otherWarnings = warnings.filter(({ message, element }) => !EXPLAINED_WARNINGS.test(message) && !message.includes(LOST_TEXT) && !isUndrawn(element)).map(({ message }) => message);
  });

  /** @type {(text: string, parts: Iterable<string>, remedy: string, refuses?: boolean) => object[]} */
  const finding = (text, parts, remedy, refuses = false) => {
    const list = [...new Set(parts)].join(", ");
    return list ? [{ mark: "import", file: fileName, refuses, message: translate(text, { list }), remedy: translate(remedy), button: { act: "files", of: [] }, consequences: [] }] : [];
  };

  /** @param {ServerFinding[]} known */
  function findings(known) {
    const reported = new Set(known.filter(({ file }) => file === fileName).flatMap(({ facts }) => [facts.reference, ...(facts.elements ?? "").split(", ")]));
    const shapes = modeler.get("elementRegistry");
    const undrawn = [...walkNodes(modeler.getDefinitions())].filter((node) => isAny(node, SHAPES) && !shapes.get(node.id ?? "") && !reported.has(node.id));
    const dangling = unresolved.filter(({ element, id }) => !reported.has(id) && stillRefersTo(element, id));
    return [
      ...finding("The editor cannot read these parts of the file: {list}.", lost, "Correct the file and upload it again, or continue in a copy without them.", true),
      ...finding("These elements stay in the file, but the diagram does not show them: {list}.", undrawn.map(describe), "To see them, draw them in the tool that made the file, and upload it again."),
      ...finding("These references point to nothing in the file: {list}.", dangling.map(({ element, id }) => `${describe(element)} → ${id}`), "Check them in the tool that made the file."),
      ...finding("The editor reported this while it read the file: {list}.", otherWarnings, "Check that the diagram shows what you expect."),
    ];
  }
  return { findings, isWhole: () => compared.then(() => lost.size === 0) };
}

/**
 * Return whether a reference such as "xsd:string" points into another namespace than the file's own.
 * @param {string} reference
 * @param {Document} file
 */
function isImported(reference, { documentElement: root }) {
  const namespace = reference.includes(":") && root.lookupNamespaceURI(reference.split(":")[0]);
  return Boolean(namespace) && namespace !== root.getAttribute("targetNamespace");
}

/**
 * Return whether an element still has a reference to this ID, or is a shape that was drawn for it.
 * @param {any} element
 * @param {string} id
 */
function stillRefersTo(element, id) {
  if (is(element, "di:DiagramElement")) return !element.bpmnElement;
  return element.$descriptor.properties.some((/** @type {any} */ { name, isReference }) => isReference && [element.get(name)].flat().some((target) => target?.id === id));
}

/**
 * Return the outermost elements of a file that are missing from its saved form.
 * @param {Document} file
 * @param {Document} saved
 */
function missingElements(file, saved) {
  /** @param {Element} element */
  const keyOf = (element) => [collapsed(element.closest("[id]:not([id=''])")?.id ?? ""), element.namespaceURI, element.localName].join(" ");
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const key of Array.from(saved.querySelectorAll("*"), keyOf)) counts.set(key, (counts.get(key) ?? 0) + 1);
  /** @type {Element[]} */
  const missing = [];
  for (const element of file.querySelectorAll("*")) {
    const left = counts.get(keyOf(element)) ?? 0;
    counts.set(keyOf(element), left - 1);
    const isEmpty = !element.hasAttributes() && !element.firstElementChild && !element.textContent?.trim();
    const isRedundant = isEmpty || DRAWING_REFERENCES.includes(element.localName);
    if (left <= 0 && !isRedundant && !missing.at(-1)?.contains(element)) missing.push(element);
  }
  return missing;
}

/** @type {(name: string | null | undefined, id: string | undefined) => string} */
const label = (name, id) => (name?.trim() ? `“${translated(collapsed(name))}”` : (id ?? ""));

/** @type {(node: Named) => string} */
const describe = (node) => label(node.name, node.id) || (node.$parent && !isAny(node, SHAPES) ? describe(node.$parent) : (node.$type ?? ""));

/** @param {Element} element */
function describeXml(element) {
  const owner = element.closest("[id]");
  return `<${element.tagName}> ${label(owner?.getAttribute("name"), owner?.id)}`.trim();
}
