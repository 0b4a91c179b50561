// Whoever takes a task goes on at its first field: the page that follows is a new one, and would begin at its top.

const TAKEN = "task-taken";
const CONTROLS = "input:not([type=hidden]), select, textarea, button";

export function startClaiming() {
  document.addEventListener("submit", (event) => {
    if (event.target.matches("[data-claim]")) sessionStorage.setItem(TAKEN, event.target.dataset.claim);
  });

  const task = sessionStorage.getItem(TAKEN);
  if (task === null) return;
  sessionStorage.removeItem(TAKEN);
  const form = document.getElementById(`task-form-${task}`);
  if (form) firstField(form)?.focus();
}

// Of a form that asks nothing it is the button; of choices the one that is chosen, as with the tab key.
function firstField(form) {
  const usable = [...form.querySelectorAll(CONTROLS)].filter(
    (control) => !control.matches(":disabled, [readonly], details:not([open]) *") && control.getClientRects().length > 0,
  );
  const first = usable.find((control) => !control.matches("button")) ?? usable[0];
  if (first?.type !== "radio") return first;
  return usable.find((control) => control.name === first.name && control.checked) ?? first;
}
