// Save the edited form of an import preview before a link or another form leaves the page.

export function startImportDraft() {
  const form = document.querySelector("form[data-import-draft]");
  if (!form) return;
  let isEdited = false;
  document.addEventListener("input", ({ target }) => (isEdited ||= target.form === form));
  document.addEventListener("click", async (event) => {
    const control = event.target.closest("main :is(a[href]:not([href^='#'], [download], [target]), [type=submit])");
    if (!isEdited || !control || control.form === form || event.ctrlKey || event.metaKey || event.shiftKey) return;
    if (control.hash && control.pathname + control.search === location.pathname + location.search) return;
    event.preventDefault();
    const body = new URLSearchParams([...new FormData(form), ["draft", "save"]]);
    const response = await fetch(form.dataset.importDraft, { method: "POST", body, redirect: "manual" }).catch(() => null);
    const hasFailed = response?.status !== 204;
    form.toggleAttribute("data-warn-unsaved", hasFailed);
    isEdited = false;
    control.click();
    isEdited = hasFailed;
  });
}
