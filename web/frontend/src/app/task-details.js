// A link with `data-opens` opens a detail of the task in place, so that the form keeps its state.

export function startTaskDetails() {
  document.addEventListener("click", (event) => {
    const name = event.target.closest?.("a[data-opens]")?.dataset.opens;
    const detail = name && document.getElementById(`detail-${name}`);
    if (!detail) return;
    event.preventDefault();
    const opener = detail.firstElementChild;
    opener.focus();
    if (!detail.open) opener.click();
    else detail.scrollIntoView();
  });

  // On a phone, a detail near the end of the page would otherwise open out of sight.
  document.addEventListener("htmx:load", ({ target }) => {
    if (target.matches?.("details[data-detail]") && target.getBoundingClientRect().top > innerHeight / 2) target.scrollIntoView();
  });
}
