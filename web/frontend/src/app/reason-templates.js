// The reason of an answer: a template goes before it without asking the server, and leaving it unsent is asked about.

export function startReasonTemplates() {
  // A reason that is being typed is not left behind unasked.
  let isSent = false;
  document.addEventListener("submit", ({ target }) => (isSent = target.id === "answer"));
  window.addEventListener("beforeunload", (event) => {
    const typed = document.querySelector(".opinions-answer #reason");
    if (typed && !isSent && typed.value !== typed.defaultValue) event.preventDefault();
  });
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
