// @ts-check
// Repeats each lane's name at the left edge of the canvas while the lane's own label is out of view.
import { translated } from "../viewer/names.js";

const NAME_HEIGHT = 28;

/** @param {any} modeler */
export function keepLaneNamesInView(modeler) {
  const canvas = modeler.get("canvas");
  const layer = Object.assign(document.createElement("div"), { className: "lane-names" });
  layer.setAttribute("aria-hidden", "true");
  canvas.getContainer().querySelector(":scope > svg").after(layer);

  function draw() {
    const view = canvas.viewbox();
    /** @type {any[]} */
    const lanes = modeler.get("elementRegistry").filter((/** @type {any} */ shape) => shape.type === "bpmn:Lane" && !shape.businessObject.childLaneSet?.lanes?.length);
    const names = lanes.flatMap((lane) => {
      const top = Math.max(0, (lane.y - view.y) * view.scale);
      const bottom = (lane.y + lane.height - view.y) * view.scale;
      const isCut = lane.x < view.x && view.x < lane.x + lane.width;
      if (!isCut || bottom - top < NAME_HEIGHT || canvas.findRoot(lane) !== canvas.getRootElement()) return [];
      const name = Object.assign(document.createElement("span"), { textContent: translated(lane.businessObject.name) });
      name.style.top = `${top}px`;
      return [name];
    });
    layer.replaceChildren(...names);
  }

  modeler.on(["canvas.viewbox.changed", "commandStack.changed", "import.done"], draw);
  draw();
}
