// Enables a task's decision buttons once the documents that they require have been generated.

export function startPendingDocuments() {
  document.addEventListener("htmx:afterSettle", () => {
    const notice = document.querySelector("[data-task-wait]");
    if (!notice?.querySelector("[data-papers=ready], [data-papers=waived]")) return;
    for (const button of document.querySelectorAll("button[data-waits]")) button.disabled = false;
    notice.querySelector("[data-forms-pending]")?.remove();
  });
}
