// On wide screens, opens a task beside the inbox list and stores the open task in the URL.
import { blockForPendingFile } from "./chosen-files.js";

const WIDE = "(min-width: 62rem)";

export function startInbox(htmx) {
  const pane = document.querySelector("[data-inbox-pane]");
  if (!pane) return;
  const rows = () => [...document.querySelectorAll("[data-task-row]")].filter((row) => row.querySelector("[data-task-link]"));

  const markOpenRow = (current) => {
    for (const row of rows()) {
      row.classList.toggle("is-open", row === current);
      const link = row.querySelector("a[data-task-link]");
      if (row === current) link.setAttribute("aria-current", "true");
      else link.removeAttribute("aria-current");
    }
  };

  const paneUrl = (link) => `${link.pathname}?${link.closest("[data-pane-query]").dataset.paneQuery}`;
  let takePrefetched = () => null;
  if (window.matchMedia(WIDE).matches) {
    import(pane.dataset.prefetchScript).then(({ prefetchOnHover }) => {
      takePrefetched = prefetchOnHover("a[data-task-link]:not([aria-current], [data-full-page])", paneUrl);
    }, () => {}); // without it, each click sends its own request
  }
  let loading = 0; // requests of htmx for the pane, whose answers would replace a prefetched task

  const load = async (link) => {
    const prefetched = takePrefetched(paneUrl(link));
    const html = prefetched && loading === 0 ? await prefetched : null;
    if (!link.hasAttribute("aria-current")) return; // another row was chosen meanwhile
    if (html !== null) {
      htmx.swap(pane, html, { swapStyle: "innerHTML", settleDelay: htmx.config.defaultSettleDelay });
      return;
    }
    loading += 1;
    try {
      await htmx.ajax("GET", paneUrl(link), { target: pane, swap: "innerHTML" });
    } finally {
      loading -= 1;
    }
  };

  const open = async (row, { focus = true, keep = true } = {}) => {
    const link = row.querySelector("a[data-task-link]");
    if (blockForPendingFile(link, pane)) return;
    markOpenRow(row);
    await load(link);
    if (!link.hasAttribute("aria-current")) return;
    if (keep) {
      const url = new URL(window.location.href);
      url.searchParams.set("task", row.dataset.taskRow);
      window.history.replaceState(null, "", url);
    }
    if (focus) pane.querySelector("h2")?.focus();
  };

  document.addEventListener("click", (event) => {
    const link = event.target.closest("a[data-task-link]:not([data-full-page])");
    if (!link || event.metaKey || event.ctrlKey || event.shiftKey || !window.matchMedia(WIDE).matches) return;
    event.preventDefault();
    open(link.closest("[data-task-row]"));
  });

  // The list is sorted by urgency. A task that the URL names stays, even if it is not in this list.
  const opened = pane.querySelector(".task");
  if (!opened && rows().length > 0 && window.matchMedia(WIDE).matches) open(rows()[0], { focus: false, keep: false });
}
