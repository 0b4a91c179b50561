// Updates the count in a button's label as checkboxes are ticked, including selections on other pages. The
// button holds the initial total (`data-counts-boxes`) and labels for none, one and many, with {n}. The
// `[data-counted]` checkboxes start ticked if that total includes them.

export function startCountedBoxes() {
  const buttons = document.querySelectorAll("[data-counts-boxes]");
  const updateLabels = () => {
    for (const button of buttons) {
      const boxes = [...button.form.querySelectorAll("[data-counted]")];
      const countOnOtherPages = Number(button.dataset.countsBoxes) - boxes.filter((box) => box.defaultChecked).length;
      const count = countOnOtherPages + boxes.filter((box) => box.checked).length;
      const { none, one, many } = button.dataset;
      button.textContent = (count === 0 ? none : count === 1 ? one : many).replace("{n}", count.toLocaleString("en"));
    }
  };
  if (!buttons.length) return;
  document.addEventListener("change", (event) => event.target.matches("[data-counted]") && updateLabels());
  window.addEventListener("pageshow", updateLabels); // Back restores the ticks but not the label
}
