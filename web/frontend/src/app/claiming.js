// Whoever takes a task goes on at its first field: the page that follows is a new one, and would begin at its top.
// Where there are papers to be read above the form, a finger or a mouse is not carried past them.

const TAKEN = "task-taken";
const POINTED = "task-taken-by-pointer";
const CONTROLS = "input:not([type=hidden]), select, textarea, button";

export function startClaiming() {
  document.addEventListener("click", (event) => {
    if (event.target.closest?.("[data-claim]")) sessionStorage.setItem(POINTED, event.detail > 0 ? "yes" : "");
  });
  document.addEventListener("submit", (event) => {
    if (event.target.matches("[data-claim]")) sessionStorage.setItem(TAKEN, event.target.dataset.claim);
  });

  const task = sessionStorage.getItem(TAKEN);
  if (task === null) return;
  sessionStorage.removeItem(TAKEN);
  const pointed = Boolean(sessionStorage.getItem(POINTED));
  sessionStorage.removeItem(POINTED);
  const form = document.getElementById(`task-form-${task}`);
  if (form) firstField(form)?.focus({ preventScroll: pointed && form.querySelector("[data-read-first]") !== null });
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
