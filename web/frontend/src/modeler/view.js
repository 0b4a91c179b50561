// What of the diagram is in sight: nothing begins below the palette.
import { getBBox } from "diagram-js/lib/util/Elements";

const MARGIN = 30;
const READABLE = 1;
const SMALLEST_READABLE = 6 / 7; // step labels of 14 px are then 12 px high

/** Show the whole diagram beside the palette, as large as it can be read without being enlarged. */
export function showWhole(modeler) {
  const canvas = modeler.get("canvas");
  const { inner, outer } = canvas.viewbox();
  const left = leftOf(canvas);
  const scale = Math.min(1, (outer.width - left - MARGIN) / inner.width, (outer.height - 2 * MARGIN) / inner.height);
  show(canvas, scale, inner.y + inner.height / 2);
}

/** Open a diagram whole; a large one, which would be a grey stripe, at its beginning and at a readable size. */
export function openView(modeler) {
  showWhole(modeler);
  const canvas = modeler.get("canvas");
  if (canvas.zoom() >= SMALLEST_READABLE) return;
  const [first] = modeler.get("elementRegistry").filter(({ type, parent }) => type === "bpmn:StartEvent" && parent?.type !== "bpmn:SubProcess");
  if (!first) return void canvas.zoom(READABLE);
  const { inner, outer } = canvas.viewbox();
  const spare = Math.max(0, (inner.height - outer.height / READABLE) / 2 + MARGIN); // how far it scrolls before empty space shows
  const middle = inner.y + inner.height / 2;
  show(canvas, READABLE, Math.min(middle + spare, Math.max(middle - spare, first.y + first.height / 2)));
  canvas.scrollToElement(first, { top: 100, left: leftOf(canvas), bottom: 100, right: 200 });
}

/** Centre a shape or flow beside the palette at a readable zoom. Of one that does not fit, show where its name is. */
export function zoomTo(modeler, shape) {
  const canvas = modeler.get("canvas");
  canvas.scrollToElement(shape); // opens the collapsed sub-process that contains it
  const { outer } = canvas.viewbox();
  const scale = Math.max(READABLE, canvas.zoom());
  const box = getBBox(shape.waypoints ? (shape.label ?? shape) : shape);
  const [width, height, left] = [outer.width, outer.height, leftOf(canvas) - MARGIN].map((length) => length / scale);
  const above = (height - box.height) / 2;
  const y = box.y - (shape.type === "bpmn:SubProcess" ? Math.max(MARGIN, above) : above);
  canvas.viewbox({ x: box.x - left - Math.max(0, (width - left - box.width) / 2), y, width, height });
}

/** Move a shape that is in sight out from under the palette. */
function besidePalette(modeler, shape) {
  const canvas = modeler.get("canvas");
  canvas.scrollToElement(shape, { left: leftOf(canvas) });
}

/** Tell the canvas that it has another size; where it then moves to what is selected, that stays beside the palette. */
export function resized(modeler) {
  const [canvas, [shape]] = [modeler.get("canvas"), modeler.get("selection").get()];
  const { x } = canvas.viewbox();
  canvas.resized();
  if (shape && canvas.viewbox().x !== x) besidePalette(modeler, shape);
}

/** Select a shape and bring it into sight, also where it lies in a folded sub-process. */
export function showShape(modeler, id) {
  const shape = modeler.get("elementRegistry").get(id);
  if (!shape?.parent) return;
  const canvas = modeler.get("canvas");
  zoomTo(modeler, shape);
  modeler.get("selection").select(shape);
  canvas.getContainer().scrollIntoView({ block: "nearest" });
}

/** Tell whether somebody is in the middle of something that another diagram in its place would break off. */
export const isBusy = (modeler) =>
  Boolean(
    modeler.get("directEditing").isActive() ||
      modeler.get("dragging").context() ||
      modeler.get("popupMenu").isOpen() ||
      document.activeElement?.closest(".bio-properties-panel, .bio-properties-panel-popup")?.querySelector(":is(input, textarea, [contenteditable]):focus"),
  );

/** Put another diagram in the place of this one; what is in sight and what is selected stay. */
export async function replaceDiagram(modeler, xml) {
  const [canvas, shapes, selection] = ["canvas", "elementRegistry", "selection"].map((name) => modeler.get(name));
  const [root, { x, y, width, height }, selected] = [canvas.getRootElement().id, canvas.viewbox(), selection.get()];
  await modeler.importXML(xml);
  if (canvas.findRoot(root)) canvas.setRootElement(canvas.findRoot(root));
  canvas.viewbox({ x, y, width, height });
  selection.select(selected.map(({ id }) => shapes.get(id)).filter(Boolean));
}

// The left edge of the diagram stands beside the palette, `middle` in the middle of the height.
function show(canvas, scale, middle) {
  const { inner, outer } = canvas.viewbox();
  const [width, height] = [outer.width / scale, outer.height / scale];
  canvas.viewbox({ x: inner.x - leftOf(canvas) / scale, y: middle - height / 2, width, height });
}

/** Return the width that the palette covers, with a margin. */
export function leftOf(canvas) {
  return (canvas.getContainer().querySelector(".djs-palette")?.offsetWidth ?? 0) + 2 * MARGIN;
}
