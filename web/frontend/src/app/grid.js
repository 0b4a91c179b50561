// The decision table editor: keyboard navigation, validation messages in cells, and pasting from a
// spreadsheet.

export function startGrid() {
  const form = document.querySelector("form[data-grid]");
  if (!form) return;
  const isCellInput = (target) => target.closest?.(".decision-grid td")?.querySelector("input") === target;

  form.addEventListener("keydown", (event) => {
    const step = { Enter: 1, ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (!step || event.isComposing || !isCellInput(event.target)) return;
    event.preventDefault();
    const row = event.target.closest("tr");
    const next = step > 0 ? row.nextElementSibling : row.previousElementSibling;
    next?.cells[event.target.closest("td").cellIndex].querySelector("input")?.focus();
  });

  // The server returns all validation problems after each save, and how it understood each condition. Show them in the cells.
  form.addEventListener("htmx:afterSwap", () => {
    const problems = new Map([...form.querySelectorAll("#grid-state [data-at]")].map((link) => [link.dataset.at, link.textContent]));
    const meanings = new Map([...form.querySelectorAll("[data-meaning-of]")].map((line) => [line.dataset.meaningOf, line.textContent]));
    for (const cell of form.querySelectorAll(".decision-grid input")) {
      document.getElementById(`${cell.id}-meaning`)?.replaceChildren(meanings.get(cell.id) ?? "");
      const note = document.getElementById(`${cell.id}-note`);
      const message = problems.get(cell.id) ?? "";
      if (note.textContent === message) continue;
      note.textContent = message;
      note.hidden = !message;
      if (message) cell.setAttribute("aria-invalid", "true");
      else cell.removeAttribute("aria-invalid");
      cell.classList.toggle("is-wrong", Boolean(message));
    }
  });

  form.addEventListener("paste", (event) => {
    const text = event.clipboardData.getData("text/plain");
    if (!/[\t\n]/.test(text.trimEnd()) || !isCellInput(event.target)) return;
    event.preventDefault();
    const button = form.querySelector("[data-paste]");
    form.elements.namedItem("pasted").value = text;
    button.value = `paste:${event.target.name}`;
    form.requestSubmit(button);
  });
}
