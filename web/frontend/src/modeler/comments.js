// Comments pinned to steps: the server keeps and lists them; here they stand on their shapes and open in a dialog.
import { is } from "bpmn-js/lib/util/ModelUtil";
import { showShape } from "./view.js";

/** `saved` waits until the server knows all steps that were drawn. */
export function startComments({ modeler, place, dialog, saved }) {
  const [list, button] = [dialog.querySelector("[data-comments]"), place.querySelector("[data-open-comments]")];
  const [overlays, shapes] = [modeler.get("overlays"), modeler.get("elementRegistry")];
  const stepOf = (shape) => (is(shape, "bpmn:FlowNode") ? (shape.labelTarget ?? shape).id : "");

  async function load(address, request) {
    const answer = await fetch(address, { ...request, headers: { "HX-Request": "true" } }).catch(() => undefined);
    const isListed = answer?.status === 422 || (answer?.ok && !answer.redirected);
    dialog.querySelector("[data-comments-failed]").hidden = isListed;
    if (!isListed) return;
    const begun = [...list.querySelectorAll("textarea")].filter(({ value, form }) => value && form !== request?.form);
    list.innerHTML = await answer.text();
    for (const { id, value } of begun) Object.assign(document.getElementById(id) ?? {}, { value });
    pin();
  }

  async function open(step) {
    await saved();
    await load(`${list.dataset.comments}?${new URLSearchParams({ step })}`);
    if (!dialog.open) dialog.showModal();
    const waiting = [...list.querySelectorAll("[data-unanswered]")].find(({ dataset }) => !step || dataset.comment === step);
    (waiting ?? list.querySelector("[data-new-comment]"))?.querySelector("textarea")?.focus();
  }

  function pin() {
    overlays.remove({ type: "comment" });
    const lines = [...list.querySelectorAll("[data-comment]")];
    const waiting = (some) => some.filter((line) => line.hasAttribute("data-unanswered")).length;
    Object.assign(button.querySelector(".chip"), { textContent: waiting(lines), hidden: !waiting(lines) });
    for (const step of new Set(lines.map(({ dataset }) => dataset.comment))) {
      if (!shapes.get(step)) continue;
      const count = waiting(lines.filter(({ dataset }) => dataset.comment === step));
      const html = Object.assign(document.createElement("button"), { type: "button", className: count ? "comment-pin is-waiting" : "comment-pin", title: button.title, ariaLabel: button.title });
      html.append(button.querySelector("svg").cloneNode(true), count ? String(count) : "");
      html.addEventListener("click", () => open(step));
      overlays.add(step, "comment", { position: { bottom: 12, left: -8 }, html });
    }
  }

  button.addEventListener("click", () => open(stepOf(modeler.get("selection").get()[0])));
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
  modeler.on(["import.done", "commandStack.changed"], pin);
  pin();
}
