// Highlights a path of steps and flows, and zooms to it.
const LARGEST_ZOOM = 0.9;
const SMALLEST_ZOOM = 0.75; // Labels are hard to read below this.
const MARGIN = 40;

/** Return the elements of a path, with the flow between each step and the next. Unknown ids are skipped. */
function elementsOf(registry, ids) {
  const listed = ids.map((id) => registry.get(id)).filter((element) => element?.parent);
  const flows = listed.flatMap((step, index) => {
    const direct = (step.outgoing ?? []).filter((flow) => flow.target === listed[index + 1]);
    return direct.some((flow) => listed.includes(flow)) ? [] : direct;
  });
  return [...flows, ...listed];
}

function boundsOf(elements) {
  const points = elements.flatMap(({ waypoints, x, y, width, height }) => waypoints ?? [{ x, y }, { x: x + width, y: y + height }]);
  const [xs, ys] = [points.map(({ x }) => x), points.map(({ y }) => y)];
  return { x: [Math.min(...xs) - MARGIN, Math.max(...xs) + MARGIN], y: [Math.min(...ys) - MARGIN, Math.max(...ys) + MARGIN] };
}

/** Return where a view of `size` starts on one axis: centred on the focus, without leaving the range. */
function startOf([from, to], focus, size) {
  if (to - from <= size) return (from + to - size) / 2;
  return Math.min(Math.max((focus[0] + focus[1] - size) / 2, from), to - size);
}

/** Show all elements if they fit at a readable zoom, and otherwise the part around `focus`. */
export function zoomTo(canvas, elements, focus, { smallestFit = SMALLEST_ZOOM, largest = LARGEST_ZOOM, left = 0 } = {}) {
  const root = canvas.findRoot(focus); // A collapsed subprocess has its own root.
  if (root !== canvas.getRootElement()) canvas.setRootElement(root);
  canvas.resized();
  const { outer } = canvas.viewbox(false);
  if (!outer.width || !outer.height) return;
  const all = boundsOf([focus, ...elements.filter((element) => canvas.findRoot(element) === root)]);
  const fitting = Math.min((outer.width - left) / (all.x[1] - all.x[0]), outer.height / (all.y[1] - all.y[0]));
  const zoom = fitting < smallestFit ? Math.max(SMALLEST_ZOOM, smallestFit) : Math.min(fitting, largest);
  const [width, height, centre] = [outer.width / zoom, outer.height / zoom, boundsOf([focus])];
  canvas.viewbox({ x: startOf(all.x, centre.x, width - left / zoom) - left / zoom, y: startOf(all.y, centre.y, height), width, height });
}

/**
 * Return a function that shows `{kind, path, focus}` in a viewer or modeler, in place of the previous highlight.
 * `kind` is "stuck" or "critical", `path` lists ids in order, and `focus` defaults to the last of them.
 * With `zoom: false` the view does not move. The function tells whether the diagram has any of the elements.
 */
export function highlighter(viewer) {
  const [canvas, registry] = [viewer.get("canvas"), viewer.get("elementRegistry")];
  let markers = [];
  return ({ kind = "critical", path = [], focus, zoom = true } = {}) => {
    for (const [id, marker] of markers) if (registry.get(id)) canvas.removeMarker(id, marker);
    const elements = elementsOf(registry, path);
    const target = elementsOf(registry, focus ? [focus] : [])[0] ?? elements.at(-1);
    markers = elements.map(({ id }) => [id, `path-${kind}`]);
    if (!target) return false;
    markers.push([target.id, "path-focus"]);
    for (const [id, marker] of markers) canvas.addMarker(id, marker);
    if (zoom) zoomTo(canvas, elements.length ? elements : registry.filter(({ parent }) => parent), target);
    return true;
  };
}
