// Reads and writes a shape's extension elements. Each write is one undo step.
import { getBusinessObject, is } from "bpmn-js/lib/util/ModelUtil";

export function extensionOf(element, type) {
  const values = getBusinessObject(element).get("extensionElements")?.get("values") ?? [];
  return values.find((value) => is(value, type));
}

/**
 * Set attributes on the extension element of this type, creating it if needed. Null `attributes` remove
 * it.
 */
export function writeExtension({ modeling, bpmnFactory }, element, type, attributes) {
  const owner = getBusinessObject(element);
  const holder = owner.get("extensionElements");
  const existing = extensionOf(element, type);
  if (existing && attributes) {
    modeling.updateModdleProperties(element, existing, attributes);
    return;
  }
  if (!existing && !attributes) return;
  if (!holder) {
    const newHolder = bpmnFactory.create("bpmn:ExtensionElements", { values: [] });
    newHolder.$parent = owner;
    const value = bpmnFactory.create(type, attributes);
    value.$parent = newHolder;
    newHolder.get("values").push(value);
    modeling.updateProperties(element, { extensionElements: newHolder });
    return;
  }
  const values = holder.get("values").filter((value) => value !== existing);
  if (attributes) {
    const value = bpmnFactory.create(type, attributes);
    value.$parent = holder;
    values.push(value);
  }
  modeling.updateModdleProperties(element, holder, { values: values });
}
