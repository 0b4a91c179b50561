// @ts-check
// Makes bpmn-js read a file as the server does. On its own, it drops an element whose ID is not ASCII or starts with a
// digit, drops a reference that has a prefix or names something outside the file, and reads the XML boolean "1" as false.
//
// The parser gets a stand-in for each such ID, and the model then gets the file's own ID back. Running cases, comments and
// scenarios refer to steps by ID, so a save must not change one.

const BPMN = "http://www.omg.org/spec/BPMN/20100524/MODEL";
const BPMN_DI = "http://www.omg.org/spec/BPMN/20100524/DI";
const READABLE_ID = /^[a-z_][\w.-]*$/i; // "check_2", but not "ตรวจสอบ" or "7f3a-11"
const DECLARATION = /^\s*(<\?xml\s.*?\?>)?/s; // <?xml version="1.0" encoding="TIS-620"?>, which is untrue of decoded text
const AFTER_OTHER_LISTENERS = 1;
const BEFORE_OTHER_LISTENERS = 5000;
/** References that the editor maintains as it draws. It cannot work with one that points to nothing. */
export const DRAWING_REFERENCES = ["incoming", "outgoing", "flowNodeRef", "default", "attachedToRef", "processRef"];
const CONNECTIONS = ["bpmn:SequenceFlow", "bpmn:MessageFlow", "bpmn:Association"];

/** @typedef {any} ModelElement an element of bpmn-moddle, which has no static type */
/** @typedef {{ element: ModelElement, property: string, id: string }} Reference */

/** @param {string} xml */
export const parseXml = (xml) => new DOMParser().parseFromString(xml.replace(DECLARATION, ""), "application/xml");
/** @param {string} text */
export const collapsed = (text) => text.trim().replace(/[ \t\r\n]+/g, " ");
/** @param {string} name such as "tns:order" */
const withoutPrefix = (name) => name.slice(name.lastIndexOf(":") + 1);

/**
 * After parsing, fires `file.read` with the file as a document, its model, and the references that point to nothing.
 * @param {any} eventBus
 * @param {any} moddle
 */
function readAsServer(eventBus, moddle) {
  /** @type {Document} */
  let file;
  /** @type {Map<string, string>} */
  let idsByStandIn;
  eventBus.on("import.parse.start", AFTER_OTHER_LISTENERS, (/** @type {{ xml: string }} */ { xml }) => {
    file = parseXml(xml);
    const readable = /** @type {Document} */ (file.cloneNode(true));
    idsByStandIn = replaceUnreadableIds(readable);
    spellOutBooleans(readable, moddle);
    return file.querySelector("parsererror") ? xml : new XMLSerializer().serializeToString(readable);
  });
  eventBus.on("import.parse.complete", BEFORE_OTHER_LISTENERS, (/** @type {any} */ { error, definitions, elementsById, references }) => {
    if (error) return;
    const elements = new Map(Object.entries(elementsById));
    for (const [standIn, id] of idsByStandIn) {
      const element = elements.get(standIn);
      if (!element) continue;
      element.id = id;
      if (!elements.has(id)) elements.set(id, element);
    }
    eventBus.fire("file.read", { file, definitions, unresolved: resolveReferences(references, elements, moddle) });
  });
  // Written as they are, these characters would be read back as spaces in an attribute.
  eventBus.on("saveXML.serialized", (/** @type {{ xml: string }} */ { xml }) => xml.replaceAll("\r", "&#13;").replaceAll("\t", "&#9;"));
}
readAsServer.$inject = ["eventBus", "moddle"];

export const readingModule = { __init__: [readAsServer] };

/**
 * Replace each ID that the parser would refuse, including a repeated one. Return the IDs by their stand-ins.
 * @param {Document} file
 */
function replaceUnreadableIds(file) {
  const idsByStandIn = new Map();
  const taken = new Set(Object.getOwnPropertyNames(Object.prototype)); // the parser takes "constructor" for a duplicate
  const prefix = `stand-in-${Math.random().toString(36).slice(2)}-`;
  for (const element of file.querySelectorAll("[id]")) {
    if (!element.id || ![BPMN, BPMN_DI].includes(element.namespaceURI ?? "")) continue;
    const id = collapsed(element.id);
    if (!READABLE_ID.test(element.id) || taken.has(id)) {
      element.id = prefix + idsByStandIn.size;
      idsByStandIn.set(element.id, id);
    }
    taken.add(id);
  }
  return idsByStandIn;
}

/**
 * @param {Document} file
 * @param {any} moddle
 */
function spellOutBooleans(file, moddle) {
  for (const { uri, types } of moddle.getPackages()) {
    /** @type {{ type: string, ns: { localName: string } }[]} */
    const properties = types.flatMap((/** @type {any} */ type) => type.properties ?? []);
    const flags = new Set(properties.filter(({ type }) => type === "Boolean").map(({ ns }) => ns.localName));
    for (const element of file.getElementsByTagNameNS(uri, "*")) {
      for (const attribute of element.attributes) {
        if (flags.has(attribute.name) && ["1", "true"].includes(attribute.value.trim())) attribute.value = "true";
      }
    }
  }
}

/**
 * Set every reference again, in the file's order, and return those that point to nothing. Other tools name variables,
 * groups and imported types in such references, so they get a placeholder from which the same text is written back.
 * @param {Reference[]} references
 * @param {Map<string, ModelElement>} elements
 * @param {any} moddle
 */
function resolveReferences(references, elements, moddle) {
  const unresolved = [];
  for (const { element, property } of references) {
    if (moddle.getPropertyDescriptor(element, property).isMany) element.get(property).length = 0;
  }
  for (const { element, property, id: text } of references) {
    const { isMany, type, ns } = moddle.getPropertyDescriptor(element, property);
    const id = collapsed(text ?? "");
    let target = elements.get(id) ?? elements.get(withoutPrefix(id));
    if (id && !target) {
      const isDrawn = ns.prefix !== "bpmn" || DRAWING_REFERENCES.includes(ns.localName) || CONNECTIONS.includes(element.$type);
      unresolved.push({ element, id });
      if (!isDrawn) target = moddle.create(type.includes(":") ? type : "bpmn:BaseElement", { id });
    }
    if (target && isMany) element.get(property).push(target);
    else if (target) element.set(property, target);
  }
  return unresolved;
}
