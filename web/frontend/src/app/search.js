// Loads the search dialog on first use. Until it has loaded, and if it cannot load, the header's form works by itself.

const field = document.querySelector("[data-search]");

export function openSearch() {
  field?.focus();
  field?.click();
}

export function startSearch() {
  if (!field) return;
  field.onclick = field.oninput = () => import(field.dataset.search).then((dialog) => dialog.open(field)).catch(() => {});
  document.addEventListener("keydown", (event) => {
    if (event.code !== "KeyK" || !(event.ctrlKey || event.metaKey) || event.defaultPrevented) return;
    event.preventDefault();
    openSearch();
  });
}
