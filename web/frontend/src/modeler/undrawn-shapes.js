// @ts-check
// Keeps the shapes that bpmn-js does not draw, such as those of a called process inside an expanded call activity.
// A save otherwise lists only the shapes on the canvas.
import { walkNodes } from "./mending.js";

const AFTER_SHAPES_ARE_LISTED = 1000;

/** @param {any} modeler */
export function keepUndrawnShapes(modeler) {
  /** @type {{ plane: any, shape: any }[]} */
  let undrawn = [];
  /** @param {any} shape */
  const isUndrawn = ({ bpmnElement }) => bpmnElement && !modeler.get("elementRegistry").get(bpmnElement.id);
  modeler.on("import.render.complete", () => {
    const planes = modeler.getDefinitions().get("diagrams").flatMap((/** @type {any} */ { plane }) => plane ?? []);
    undrawn = planes.flatMap((/** @type {any} */ plane) => plane.get("planeElement").filter(isUndrawn).map((/** @type {any} */ shape) => ({ plane, shape })));
  });
  modeler.on("saveXML.start", AFTER_SHAPES_ARE_LISTED, () => {
    const inModel = new Set(undrawn.length ? walkNodes(modeler.getDefinitions()) : []);
    for (const { plane, shape } of undrawn) {
      const shapes = plane.get("planeElement");
      if (inModel.has(shape.bpmnElement) && !shapes.includes(shape)) shapes.push(shape);
    }
  });
}
