// The diagram with its tokens: bpmn-js for looking only, Thai labels broken at words, the bpmn.io mark left as it is.
import NavigatedViewer from "bpmn-js/lib/NavigatedViewer";
import { highlighter } from "./highlight.js";
import { badgePosition, startStages } from "./stages.js";
import { thaiLabels, unbroken } from "./thai-labels.js";

export { unbroken };
const READABLE = 0.9;

/**
 * Fill an element `data-diagram="<url of the XML>"`, or `data-xml="<the XML>"`, with `data-tokens='[{"element": "id", "count": 1, "late": false, "title": "…"}]'`.
 * Instead of a count a token may have `badges`: [{"kind": "late", "text": "…", "title": "…", "url": "…"}], each a link. After
 * the event `tokens` the numbers are those that `data-tokens` has by then; what is looked at stays where it is.
 * A click on a step is told as the event `diagram-pick`; whoever takes it (`preventDefault`) has it marked.
 * `data-done='["id", …]'` marks what has been passed, `data-marks='{"added": ["id"], …}'` what differs between versions.
 * After the event `diagram-look` the first of the shapes that `data-look` names and the diagram has is marked and in view.
 * `data-highlight` is a path to mark and zoom to (see highlight.js). It is read again after the event `diagram-highlight`.
 * Inside an element with `data-staged`, the diagram shows one stage at a time (see stages.js).
 */
export async function showDiagram(element) {
  const canvas = element.querySelector("[data-diagram-canvas]");
  await Promise.all([document.fonts.load("13px Sarabun", "ก"), document.fonts.load("13px Sarabun", "A")]);
  const viewer = new NavigatedViewer({
    container: canvas,
    additionalModules: [thaiLabels],
    textRenderer: { defaultStyle: { fontFamily: "Sarabun, sans-serif", fontSize: 14 }, externalStyle: { fontSize: 13 } },
    canvas: { deferUpdate: false },
    zoomScroll: { enabled: element.hasAttribute("data-diagram-zoom") },
  });
  await viewer.importXML(element.dataset.xml ?? (await fetched(element.dataset.diagram)));

  const board = viewer.get("canvas");
  const shapes = viewer.get("elementRegistry");
  const overlays = viewer.get("overlays");
  const done = JSON.parse(element.dataset.done ?? "[]");
  for (const id of done) {
    if (shapes.get(id)) board.addMarker(id, "is-done");
  }
  const marks = Object.entries(JSON.parse(element.dataset.marks ?? "{}"));
  for (const [kind, ids] of marks) {
    for (const id of ids) if (shapes.get(id)) board.addMarker(id, `is-${kind}`);
  }
  const holder = element.closest("[data-staged]");
  const stages = holder && startStages(viewer, holder);
  stages?.writeRoles();
  let tokens = [];
  const place = () => {
    for (const token of tokens) board.removeMarker(token.element, markerOf(token));
    overlays.remove({ type: "token" });
    tokens = JSON.parse(element.dataset.tokens ?? "[]").filter((token) => shapes.get(token.element));
    for (const token of tokens) {
      board.addMarker(token.element, markerOf(token));
      overlays.add(token.element, "token", { position: stages ? badgePosition(shapes.get(token.element)) : { top: -12, left: -12 }, scale: stages ? { min: 1 } : true, html: badge(token) });
    }
  };
  place();
  element.addEventListener("tokens", place);

  let picked = null;
  const choose = (id) => {
    if (picked) board.removeMarker(picked, "is-picked");
    board.addMarker((picked = id), "is-picked");
  };
  viewer.on("element.click", ({ element: shape }) => {
    const id = (shape.labelTarget ?? shape).id;
    const isTaken = !element.dispatchEvent(new CustomEvent("diagram-pick", { bubbles: true, cancelable: true, detail: id }));
    if (isTaken) choose(id);
  });
  const look = () => {
    const shape = (element.dataset.look ?? "").split(" ").map((id) => id && shapes.get(id)).find(Boolean);
    if (!shape) return;
    board.zoom(READABLE);
    board.scrollToElement(shape, { top: 60, bottom: 60, left: 120, right: 120 });
    choose(shape.id);
  };
  element.addEventListener("diagram-look", look);

  // What both versions have comes first: two diagrams beside each other open at the same place.
  const changed = marks.sort(([a], [b]) => (b === "changed") - (a === "changed")).flatMap(([, ids]) => ids).filter((id) => shapes.get(id)).map((id) => ({ element: id }));
  const end = done.findLast((id) => shapes.get(id)?.type === "bpmn:EndEvent") ?? shapes.find(({ type }) => type === "bpmn:StartEvent")?.id;
  const looked = tokens.length ? tokens : changed.length ? changed : end ? [{ element: end }] : [];
  const highlight = highlighter(viewer);
  const focus = () => {
    const wanted = JSON.parse(element.dataset.highlight ?? "{}");
    const isHighlighted = highlight(wanted);
    const isStaged = stages?.open(wanted.focus ? [wanted.focus] : looked.map((token) => token.element));
    if (!isHighlighted && !isStaged) fit(board, shapes, looked);
  };
  const showWhole = () => {
    stages?.leave();
    board.resized();
    fit(board, shapes, []);
  };
  element.addEventListener("diagram-highlight", focus);
  if (stages) matchMedia("print").addEventListener("change", ({ matches }) => stages.refit(matches) || showWhole());
  else if (element.dataset.highlight) matchMedia("print").addEventListener("change", focus);
  focus();
  look();
  for (const button of element.querySelectorAll("[data-diagram-act]")) {
    button.addEventListener("click", () => {
      if (button.dataset.diagramAct === "fit") showWhole();
      else if (button.dataset.diagramAct === "print") window.print();
      else if (button.dataset.diagramAct === "here") focus();
      else viewer.get("zoomScroll").stepZoom(button.dataset.diagramAct === "in" ? 1 : -1);
    });
  }
}

async function fetched(address) {
  const answer = await fetch(address, { headers: { Accept: "application/xml" } });
  if (!answer.ok) throw new Error(`Expected the diagram, but the server answered ${answer.status}.`);
  return answer.text();
}

// A token may name its own CSS class, as those of the heatmap do.
function markerOf({ marker, late }) {
  return marker ?? (late ? "is-late" : "is-here");
}

function badge(token) {
  if (token.badges) {
    const group = document.createElement("span");
    group.className = "token-badges";
    group.append(...token.badges.map(linked));
    return group;
  }
  const mark = document.createElement("span");
  mark.className = token.late ? "token-badge is-late" : "token-badge";
  mark.textContent = String(token.count ?? 1);
  if (token.title) mark.title = token.title;
  return mark;
}

function linked({ kind, text, title, url }) {
  const link = document.createElement("a");
  link.className = kind ? "token-badge is-late" : "token-badge";
  link.textContent = text;
  link.title = title;
  link.href = url;
  link.setAttribute("aria-label", title);
  return link;
}

// A large diagram shown whole is a grey stripe: show where the tokens are at a readable size, else all of it.
function fit(board, shapes, tokens) {
  board.zoom("fit-viewport", "auto");
  if (tokens.length === 0 || board.zoom() >= 0.55) return;
  board.zoom(READABLE);
  board.scrollToElement(shapes.get(tokens[0].element), 60);
}
