// Ask before leaving a page with edited text that has no autosave, unless its own form is being submitted.
const FIELDS = "[data-warn-unsaved] textarea";

export function startUnsavedText() {
  let submitted;
  document.addEventListener("submit", ({ target }) => (submitted = target));
  window.addEventListener("beforeunload", (event) => {
    const isUnsaved = (field) => field.form !== submitted && field.value !== field.defaultValue;
    if ([...document.querySelectorAll(FIELDS)].some(isUnsaved)) event.preventDefault();
  });
}
