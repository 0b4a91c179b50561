// Inserts the chosen template text at the start of the reason field.

export function startReasonTemplates() {
  document.addEventListener("click", (event) => {
    const button = event.target.closest("button[data-template]");
    if (!button) return;
    event.preventDefault();
    const { reason, disposition } = button.form.elements;
    if (!reason.value.startsWith(button.value)) reason.value = `${button.value} ${reason.value}`;
    disposition.value ||= button.dataset.template;
    button.closest("details").open = false;
    reason.focus();
    reason.dispatchEvent(new Event("input", { bubbles: true }));
  });
}
