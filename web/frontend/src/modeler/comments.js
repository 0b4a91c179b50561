// Shows the comments on steps as pins on their shapes, and opens the server-rendered list in a dialog.
import { is } from "bpmn-js/lib/util/ModelUtil";
import { showShape } from "./view.js";

/** Start the comment pins and dialog. `saved()` resolves once the server has the current diagram. */
export function startComments({ modeler, place: container, dialog, saved }) {
  const [list, button] = [dialog.querySelector("[data-comments]"), container.querySelector("[data-open-comments]")];
  const [overlays, shapes] = [modeler.get("overlays"), modeler.get("elementRegistry")];
  const stepOf = (shape) => (is(shape, "bpmn:FlowNode") ? (shape.labelTarget ?? shape).id : "");

  async function load(url, request) {
    const response = await fetch(url, { ...request, headers: { "HX-Request": "true" } }).catch(() => undefined);
    const isListed = response?.status === 422 || (response?.ok && !response.redirected);
    dialog.querySelector("[data-comments-failed]").hidden = isListed;
    if (!isListed) return;
    const unsentReplies = [...list.querySelectorAll("textarea")].filter(({ value, form }) => value && form !== request?.form);
    list.innerHTML = await response.text();
    for (const { id, value } of unsentReplies) Object.assign(document.getElementById(id) ?? {}, { value });
    drawPins();
  }

  async function open(step) {
    await saved();
    await load(`${list.dataset.comments}?${new URLSearchParams({ step })}`);
    if (!dialog.open) dialog.showModal();
    const firstUnanswered = [...list.querySelectorAll("[data-unanswered]")].find(({ dataset }) => !step || dataset.comment === step);
    (firstUnanswered ?? list.querySelector("[data-new-comment]"))?.querySelector("textarea")?.focus();
  }

  function drawPins() {
    overlays.remove({ type: "comment" });
    const comments = [...list.querySelectorAll("[data-comment]")];
    const countUnanswered = (subset) => subset.filter((comment) => comment.hasAttribute("data-unanswered")).length;
    Object.assign(button.querySelector(".chip"), { textContent: countUnanswered(comments), hidden: !countUnanswered(comments) });
    for (const step of new Set(comments.map(({ dataset }) => dataset.comment))) {
      if (!shapes.get(step)) continue;
      const count = countUnanswered(comments.filter(({ dataset }) => dataset.comment === step));
      const html = Object.assign(document.createElement("button"), { type: "button", className: count ? "comment-pin is-waiting" : "comment-pin", title: button.title });
      html.setAttribute("aria-label", button.title);
      html.append(button.querySelector("svg").cloneNode(true), count ? String(count) : "");
      html.addEventListener("click", () => open(step));
      overlays.add(step, "comment", { position: { bottom: 12, left: -8 }, html });
    }
  }

  button.addEventListener("click", () => {
    button.closest("details").open = false;
    open(stepOf(modeler.get("selection").get()[0]));
  });
  list.addEventListener("submit", async (event) => {
    event.preventDefault();
    event.stopPropagation();
    await load(event.target.action, { method: "POST", body: new FormData(event.target), form: event.target });
    list.focus();
  });
  list.addEventListener("click", (event) => {
    const step = event.target.closest("a")?.closest("[data-comment]")?.dataset.comment;
    if (!shapes.get(step)) return; // it is in another diagram of the draft
    event.preventDefault();
    event.stopPropagation();
    dialog.close();
    showShape(modeler, step);
  });
  modeler.on(["import.done", "commandStack.changed"], drawPins);
  drawPins();
}
