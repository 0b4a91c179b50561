// Group checkboxes: ticking a cluster, a region or the country ticks all of its units, and a partial
// selection shows as indeterminate. `data-units` gives the checkboxes' name, which defaults to "unit".

export function startUnits() {
  const form = document.querySelector("form[data-units]");
  if (!form) return;
  const units = (root) => [...root.querySelectorAll(`input[name="${form.dataset.units || "unit"}"]`)];
  const scope = (area) => area.parentElement.closest("[data-area-scope]") ?? form;

  const updateAreas = () => {
    for (const area of form.querySelectorAll("[data-area]")) {
      const checkboxes = units(scope(area));
      const ticked = checkboxes.filter((unit) => unit.checked).length;
      area.checked = ticked === checkboxes.length;
      area.indeterminate = ticked > 0 && ticked < checkboxes.length;
    }
    for (const count of form.querySelectorAll("[data-units-count]")) {
      const checkboxes = units(count.closest("[data-area-scope]") ?? form);
      const ticked = checkboxes.filter((unit) => unit.checked).length;
      count.textContent = count.dataset.unitsCount.replace("{n}", ticked).replace("{all}", checkboxes.length);
    }
  };
  form.addEventListener("change", (event) => {
    if (event.target.matches("[data-area]")) {
      for (const unit of units(scope(event.target))) unit.checked = event.target.checked;
    }
    updateAreas();
  });
  window.addEventListener("pageshow", updateAreas); // back in the history the browser restores ticks, not their sums
  updateAreas();
}
