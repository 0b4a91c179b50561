// Focuses the first field of a task on the page that loads after the user claims it.

const STORAGE_KEY = "task-taken";
const CONTROLS = "input:not([type=hidden]), select, textarea, button";

export function startClaiming() {
  document.addEventListener("submit", (event) => {
    if (event.target.matches("[data-claim]")) sessionStorage.setItem(STORAGE_KEY, event.target.dataset.claim);
  });

  const task = sessionStorage.getItem(STORAGE_KEY);
  if (task === null) return;
  sessionStorage.removeItem(STORAGE_KEY);
  const form = document.getElementById(`task-form-${task}`);
  if (form) firstField(form)?.focus();
}

// Returns the first usable field, or the button if there is none. In a radio group, prefers the checked
// option.
function firstField(form) {
  const usable = [...form.querySelectorAll(CONTROLS)].filter(
    (control) => !control.matches(":disabled, [readonly], details:not([open]) *") && control.getClientRects().length > 0,
  );
  const first = usable.find((control) => !control.matches("button")) ?? usable[0];
  if (first?.type !== "radio") return first;
  return usable.find((control) => control.name === first.name && control.checked) ?? first;
}
