// Scrolls the current tab and view into view on narrow screens.

export function startTabs() {
  const reveal = (root) => {
    for (const link of root.querySelectorAll?.(".tabs a[aria-current], .view-switch a[aria-current]") ?? []) {
      const bar = link.closest(".tabs, .view-switch");
      bar.scrollLeft = link.offsetLeft - (bar.clientWidth - link.clientWidth) / 2;
    }
  };
  reveal(document);
  document.addEventListener("htmx:load", (event) => reveal(event.target.parentNode ?? document));
}
