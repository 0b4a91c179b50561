// @ts-check
// Folds and unfolds the stages of the whole process, which a narrow screen shows as a list.

export function startWholeProcess() {
  document.addEventListener("click", ({ target }) => {
    const button = /** @type {Element} */ (target).closest?.("[data-fold-stage]");
    button?.setAttribute("aria-expanded", String(button.getAttribute("aria-expanded") !== "true"));
  });
}
