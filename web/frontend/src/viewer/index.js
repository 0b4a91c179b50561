// A read-only bpmn-js viewer that shows tokens and wraps Thai labels at words. The bpmn.io logo is left
// unchanged.
import NavigatedViewer from "bpmn-js/lib/NavigatedViewer";
import { highlighter } from "./highlight.js";
import { readingModule } from "./reading.js";
import { badgePosition, startStages } from "./stages.js";
import { thaiLabels, unbroken } from "./thai-labels.js";

export { unbroken };
const READABLE_ZOOM = 0.9;

/**
 * Fill an element `data-diagram="<url of the XML>"`, or `data-xml="<the XML>"`, with `data-tokens='[{"element": "id", "count": 1, "late": false, "title": "…"}]'`.
 * Instead of a count a token may have `badges`: [{"kind": "late", "text": "…", "title": "…", "url": "…"}], each a link. After
 * the event `tokens` the badges are redrawn from `data-tokens`, without moving the view.
 * A click on a step fires `diagram-pick`. The step is marked if a listener calls `preventDefault`.
 * `data-done='["id", …]'` marks what has been passed, `data-marks='{"added": ["id"], …}'` what differs between versions.
 * The event `diagram-look` marks and reveals the first shape listed in `data-look` that exists.
 * `data-highlight` is a path to mark and zoom to (see highlight.js). It is read again after the event `diagram-highlight`.
 * Inside an element with `data-staged`, the diagram shows one stage at a time (see stages.js).
 */
export async function showDiagram(element) {
  const canvas = element.querySelector("[data-diagram-canvas]");
  await Promise.all([document.fonts.load("13px Sarabun", "ก"), document.fonts.load("13px Sarabun", "A")]);
  const viewer = new NavigatedViewer({
    container: canvas,
    additionalModules: [readingModule, thaiLabels],
    textRenderer: { defaultStyle: { fontFamily: "Sarabun, sans-serif", fontSize: 14 }, externalStyle: { fontSize: 13 } },
    canvas: { deferUpdate: false },
    zoomScroll: { enabled: element.hasAttribute("data-diagram-zoom") },
  });
  await viewer.importXML(element.dataset.xml ?? (await fetchXml(element.dataset.diagram)));

  const viewerCanvas = viewer.get("canvas");
  const shapes = viewer.get("elementRegistry");
  const overlays = viewer.get("overlays");
  const done = JSON.parse(element.dataset.done ?? "[]");
  for (const id of done) {
    if (shapes.get(id)) viewerCanvas.addMarker(id, "is-done");
  }
  const marks = Object.entries(JSON.parse(element.dataset.marks ?? "{}"));
  for (const [kind, ids] of marks) {
    for (const id of ids) if (shapes.get(id)) viewerCanvas.addMarker(id, `is-${kind}`);
  }
  const holder = element.closest("[data-staged]");
  const stages = holder && startStages(viewer, holder);
  stages?.writeRoles();
  let tokens = [];
  const drawTokens = () => {
    for (const token of tokens) viewerCanvas.removeMarker(token.element, markerOf(token));
    overlays.remove({ type: "token" });
    tokens = JSON.parse(element.dataset.tokens ?? "[]").filter((token) => shapes.get(token.element));
    for (const token of tokens) {
      viewerCanvas.addMarker(token.element, markerOf(token));
      overlays.add(token.element, "token", { position: stages ? badgePosition(shapes.get(token.element)) : { top: -12, left: -12 }, scale: stages ? { min: 1 } : true, html: badge(token) });
    }
  };
  drawTokens();
  element.addEventListener("tokens", drawTokens);

  let picked = null;
  const markPicked = (id) => {
    if (picked) viewerCanvas.removeMarker(picked, "is-picked");
    viewerCanvas.addMarker((picked = id), "is-picked");
  };
  viewer.on("element.click", ({ element: shape }) => {
    const id = (shape.labelTarget ?? shape).id;
    const isHandled = !element.dispatchEvent(new CustomEvent("diagram-pick", { bubbles: true, cancelable: true, detail: id }));
    if (isHandled) markPicked(id);
  });
  const revealRequestedShape = () => {
    const shape = (element.dataset.look ?? "").split(" ").map((id) => id && shapes.get(id)).find(Boolean);
    if (!shape) return;
    viewerCanvas.zoom(READABLE_ZOOM);
    viewerCanvas.scrollToElement(shape, { top: 60, bottom: 60, left: 120, right: 120 });
    markPicked(shape.id);
  };
  element.addEventListener("diagram-look", revealRequestedShape);

  // Changed elements exist in both versions. They come first, so that side-by-side diagrams open at the
  // same place.
  const changed = marks.filter(([kind]) => kind !== "unreached").sort(([a], [b]) => (b === "changed") - (a === "changed")).flatMap(([, ids]) => ids).filter((id) => shapes.get(id)).map((id) => ({ element: id }));
  const end = done.findLast((id) => shapes.get(id)?.type === "bpmn:EndEvent") ?? shapes.find(({ type }) => type === "bpmn:StartEvent")?.id;
  const focusTargets = tokens.length ? tokens : changed.length ? changed : end ? [{ element: end }] : [];
  const highlight = highlighter(viewer);
  const focus = () => {
    const requestedPath = JSON.parse(element.dataset.highlight ?? "{}");
    const isHighlighted = highlight(requestedPath);
    const isStaged = stages?.open(requestedPath.focus ? [requestedPath.focus] : focusTargets.map((token) => token.element));
    if (!isHighlighted && !isStaged) fit(viewerCanvas, shapes, focusTargets);
  };
  const showWhole = () => {
    stages?.leave();
    viewerCanvas.resized();
    fit(viewerCanvas, shapes, []);
  };
  element.addEventListener("diagram-highlight", focus);
  if (stages) matchMedia("print").addEventListener("change", ({ matches }) => stages.refit(matches) || showWhole());
  else if (element.dataset.highlight) matchMedia("print").addEventListener("change", focus);
  focus();
  revealRequestedShape();
  for (const button of element.querySelectorAll("[data-diagram-act]")) {
    button.addEventListener("click", () => {
      if (button.dataset.diagramAct === "fit") showWhole();
      else if (button.dataset.diagramAct === "print") window.print();
      else if (button.dataset.diagramAct === "here") focus();
      else viewer.get("zoomScroll").stepZoom(button.dataset.diagramAct === "in" ? 1 : -1);
    });
  }
}

async function fetchXml(url) {
  const response = await fetch(url, { headers: { Accept: "application/xml" } });
  if (!response.ok) throw new Error(`Expected the diagram, but the server answered ${response.status}.`);
  return response.text();
}

// A token may name its own CSS class, as those of the heatmap do.
function markerOf({ marker, late }) {
  return marker ?? (late ? "is-late" : "is-here");
}

function badge(token) {
  if (token.badges) {
    const group = document.createElement("span");
    group.className = "token-badges";
    group.append(...token.badges.map(badgeLink));
    return group;
  }
  const mark = document.createElement("span");
  mark.className = token.late ? "token-badge is-late" : "token-badge";
  mark.textContent = String(token.count ?? 1);
  if (token.title) mark.title = token.title;
  return mark;
}

function badgeLink({ kind, text, title, url }) {
  const link = document.createElement("a");
  link.className = kind ? "token-badge is-late" : "token-badge";
  link.textContent = text;
  link.title = title;
  link.href = url;
  link.setAttribute("aria-label", title);
  return link;
}

// Fits the whole diagram, or zooms to the first token if the whole would be too small to read.
function fit(viewerCanvas, shapes, tokens) {
  viewerCanvas.zoom("fit-viewport", "auto");
  if (tokens.length === 0 || viewerCanvas.zoom() >= 0.55) return;
  viewerCanvas.zoom(READABLE_ZOOM);
  viewerCanvas.scrollToElement(shapes.get(tokens[0].element), 60);
}
