// Controls the editor's viewport, keeping the diagram clear of the palette.
import { getBBox } from "diagram-js/lib/util/Elements";

const MARGIN = 30;
const READABLE_ZOOM = 1;
const SMALLEST_READABLE = 6 / 7; // step labels of 14 px are then 12 px high

/** Fit the whole diagram beside the palette, at no more than 100% zoom. */
export function showWhole(modeler) {
  const canvas = modeler.get("canvas");
  const { inner, outer } = canvas.viewbox();
  const left = paletteWidth(canvas);
  const scale = Math.min(1, (outer.width - left - MARGIN) / inner.width, (outer.height - 2 * MARGIN) / inner.height);
  setViewbox(canvas, scale, inner.y + inner.height / 2);
}

/** Show the whole diagram, or its start at a readable zoom if it is too large. */
export function openView(modeler) {
  showWhole(modeler);
  const canvas = modeler.get("canvas");
  if (canvas.zoom() >= SMALLEST_READABLE) return;
  const [startEvent] = modeler.get("elementRegistry").filter(({ type, parent }) => type === "bpmn:StartEvent" && parent?.type !== "bpmn:SubProcess");
  if (!startEvent) return void canvas.zoom(READABLE_ZOOM);
  const { inner, outer } = canvas.viewbox();
  const spare = Math.max(0, (inner.height - outer.height / READABLE_ZOOM) / 2 + MARGIN); // how far it scrolls before empty space shows
  const middle = inner.y + inner.height / 2;
  setViewbox(canvas, READABLE_ZOOM, Math.min(middle + spare, Math.max(middle - spare, startEvent.y + startEvent.height / 2)));
  canvas.scrollToElement(startEvent, { top: 100, left: paletteWidth(canvas), bottom: 100, right: 200 });
}

/** Centre a shape or flow beside the palette at a readable zoom. If it does not fit, show its label. */
export function zoomTo(modeler, shape, reveals = true) {
  const canvas = modeler.get("canvas");
  if (reveals) modeler.get("eventBus").fire("editor.reveal");
  canvas.scrollToElement(shape); // opens the collapsed sub-process that contains it
  const { outer } = canvas.viewbox();
  const scale = Math.max(READABLE_ZOOM, canvas.zoom());
  const box = getBBox(shape.waypoints ? (shape.label ?? shape) : shape);
  const [width, height, left] = [outer.width, outer.height, paletteWidth(canvas) - MARGIN].map((length) => length / scale);
  const above = (height - box.height) / 2;
  const y = box.y - (shape.type === "bpmn:SubProcess" ? Math.max(MARGIN, above) : above);
  canvas.viewbox({ x: box.x - left - Math.max(0, (width - left - box.width) / 2), y, width, height });
}

/** Scroll a shape out from under the palette. */
function besidePalette(modeler, shape) {
  const canvas = modeler.get("canvas");
  canvas.scrollToElement(shape, { left: paletteWidth(canvas) });
}

/**
 * Notify the canvas of a resize. If that scrolls to the selection, keep the selection clear of the
 * palette.
 */
export function resized(modeler) {
  const [canvas, [shape]] = [modeler.get("canvas"), modeler.get("selection").get()];
  const { x } = canvas.viewbox();
  canvas.resized();
  if (shape && canvas.viewbox().x !== x) besidePalette(modeler, shape);
}

/** Select a shape and scroll it into view, even inside a collapsed sub-process. `reveals` also leaves the whole process for the diagram. */
export function showShape(modeler, id, reveals = true) {
  const shape = modeler.get("elementRegistry").get(id);
  if (!shape?.parent) return;
  const canvas = modeler.get("canvas");
  zoomTo(modeler, shape, reveals);
  modeler.get("selection").select(shape);
  canvas.getContainer().scrollIntoView({ block: "nearest" });
}

/** Return whether replacing the diagram would interrupt typing, dragging or an open menu. */
export const isBusy = (modeler) =>
  Boolean(
    modeler.get("directEditing").isActive() ||
      modeler.get("dragging").context() ||
      modeler.get("popupMenu").isOpen() ||
      document.activeElement?.closest(".bio-properties-panel, .bio-properties-panel-popup")?.querySelector(":is(input, textarea, [contenteditable]):focus"),
  );

/** Import another diagram, preserving the viewport and the selection. */
export async function replaceDiagram(modeler, xml) {
  const [canvas, shapes, selection] = ["canvas", "elementRegistry", "selection"].map((name) => modeler.get(name));
  const [root, { x, y, width, height }, selected] = [canvas.getRootElement().id, canvas.viewbox(), selection.get()];
  await modeler.importXML(xml);
  if (canvas.findRoot(root)) canvas.setRootElement(canvas.findRoot(root));
  canvas.viewbox({ x, y, width, height });
  selection.select(selected.map(({ id }) => shapes.get(id)).filter(Boolean));
}

// Aligns the diagram's left edge with the palette, and centres the y coordinate `middle`.
function setViewbox(canvas, scale, middle) {
  const { inner, outer } = canvas.viewbox();
  const [width, height] = [outer.width / scale, outer.height / scale];
  canvas.viewbox({ x: inner.x - paletteWidth(canvas) / scale, y: middle - height / 2, width, height });
}

/** Return the width that the palette covers, with a margin. */
export function paletteWidth(canvas) {
  return (canvas.getContainer().querySelector(".djs-palette")?.offsetWidth ?? 0) + 2 * MARGIN;
}
