// Opens and closes <dialog> elements by data attributes, prints, and submits selects that act at once.

export function startDialogs() {
  document.addEventListener("click", (event) => {
    const opener = event.target.closest("[data-dialog]");
    if (opener) {
      event.preventDefault();
      document.getElementById(opener.dataset.dialog)?.showModal();
      return;
    }
    // `popovertarget` needs no script, except before Firefox 125 and Safari 17.
    const toggle = !("popover" in HTMLElement.prototype) && event.target.closest("[popovertarget]");
    if (toggle) {
      const dialog = document.getElementById(toggle.getAttribute("popovertarget"));
      if (dialog?.open) dialog.close();
      else dialog?.showModal();
      return;
    }
    if (event.target.closest("[data-print]")) {
      window.print();
      return;
    }
    if (event.target.closest("[data-dialog-close]")) {
      event.preventDefault();
      event.target.closest("dialog")?.close();
      return;
    }
    if (event.target.matches?.("dialog[open]")) event.target.close(); // the backdrop

    for (const menu of document.querySelectorAll("details.menu[open]")) {
      if (!menu.contains(event.target)) menu.open = false;
    }
  });

  document.addEventListener("keydown", (event) => {
    if (event.code !== "Escape") return;
    for (const menu of document.querySelectorAll("details.menu[open]")) {
      menu.open = false;
      menu.querySelector("summary")?.focus();
    }
  });

  document.addEventListener("change", (event) => {
    if (event.target.matches("[data-submit-on-change]")) event.target.form.requestSubmit();
    // A preview that no longer matches its form's choices must not be confirmed.
    document.getElementById(event.target.closest("[data-outdates]")?.dataset.outdates ?? "")?.setAttribute("hidden", "");
  });

  document.querySelector("[data-error-summary]")?.focus();
  document.querySelector("dialog[data-open]")?.showModal(); // reopens a dialog whose input was rejected
}
