// @ts-check
// Switches between the editor's views: the whole process, the diagram, and the diagram with its palette and panel.
import { startStages } from "../viewer/stages.js";
import { openView, paletteWidth } from "./view.js";

/** @typedef {"whole" | "diagram" | "tools"} View */

/**
 * Start the view switch and the menu of stages. The event `editor.reveal` asks for the diagram, or with `tools` for all.
 * @param {any} modeler
 * @param {HTMLElement} container
 */
export function startViews(modeler, container) {
  /** @type {(selector: string) => HTMLElement} */
  const find = (selector) => /** @type {HTMLElement} */ (container.querySelector(selector));
  const canvas = modeler.get("canvas");
  const menu = find("[data-stages]");
  const stages = startStages(modeler, menu, {
    smallestFit: 0.8,
    left: () => paletteWidth(canvas),
    onChange: (/** @type {HTMLElement | undefined} */ button) => {
      find("[data-chosen-stage]").textContent = button && !button.hidden ? button.textContent : "";
    },
  });

  /** @param {View} view */
  function show(view) {
    container.dataset.view = view;
    for (const link of container.querySelectorAll("a[data-show-view]")) {
      if (link.matches("[data-show-view=whole]") === (view === "whole")) link.setAttribute("aria-current", "true");
      else link.removeAttribute("aria-current");
    }
    canvas.resized();
    const url = new URL(location.href);
    url.searchParams.set("view", view);
    history.replaceState(history.state, "", url);
  }

  /** @param {{ tools?: boolean }} request */
  function reveal({ tools } = {}) {
    if (tools) show("tools");
    else if (container.dataset.view === "whole") show("diagram");
  }

  /** @param {Event} event */
  function onClick(event) {
    const control = /** @type {Element} */ (event.target).closest("[data-show-view], [data-show-stage], [data-stage]");
    if (!(control instanceof HTMLElement)) return;
    for (const open of container.querySelectorAll("details.menu[open]")) open.removeAttribute("open");
    const { showView, showStage } = control.dataset;
    if (showView) {
      event.preventDefault();
      event.stopPropagation(); // The page stays, so the link need not wait for a save.
      show(/** @type {View} */ (showView));
    } else {
      reveal();
      if (showStage) document.getElementById(`show-${showStage}`)?.click();
    }
    if (!control.matches("a")) canvas.focus();
  }

  container.addEventListener("click", onClick, true);
  modeler.on("editor.reveal", reveal);
  modeler.on("selection.changed", (/** @type {{ newSelection: { id: string }[] }} */ { newSelection }) => {
    if (newSelection.length === 1) stages.follow(newSelection[0].id);
  });
  find("[data-editor-act=fit]").addEventListener("click", stages.leave);
  // A phone gets the list even of a process without stages, unless the URL asks for the diagram.
  const isDefaultDiagram = container.dataset.view === "diagram" && !new URLSearchParams(location.search).get("view");
  if (isDefaultDiagram && matchMedia("(width < 48rem)").matches) show("whole");

  return {
    /** @param {string} html The buttons that the server has rendered. */
    showStages(html) {
      menu.innerHTML = html;
      stages.mark();
    },
    /** Show the stage of the first changed step, or else the first stage. A diagram without stages is shown from its start. */
    open() {
      const changed = [...container.querySelectorAll("[data-map-step][data-state]")].map((step) => step.getAttribute("data-map-step")?.split("/")[0]);
      if (container.querySelector(".has-no-stages") || !stages.open(changed)) openView(modeler);
    },
  };
}
