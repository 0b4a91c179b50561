// Shows a progress bar during requests, and a busy label on the button that submitted a form.

async function downloadFile(link) {
  const response = await fetch(link.href, { redirect: "manual" });
  if (!response.ok) {
    location.assign(response.type === "opaqueredirect" ? link.dataset.failed : link.href); // which says why
    return;
  }
  const name = /filename\*=UTF-8''([^;]+)/i.exec(response.headers.get("Content-Disposition"))?.[1] ?? "";
  const file = document.createElement("a");
  file.href = URL.createObjectURL(await response.blob());
  file.download = decodeURIComponent(name);
  file.click();
  setTimeout(() => URL.revokeObjectURL(file.href), 60_000);
}

export function startProgress() {
  let activeRequests = 0;
  const busyButtons = new Map(); // maps each button to its original label
  const adjustRequestCount = (delta) => {
    activeRequests = Math.max(0, activeRequests + delta);
    document.documentElement.classList.toggle("is-loading", activeRequests > 0);
  };
  document.addEventListener("htmx:beforeRequest", (event) => {
    if (!event.target.closest("[data-quiet]")) adjustRequestCount(1);
  });
  document.addEventListener("htmx:afterRequest", (event) => {
    if (!event.target.closest("[data-quiet]")) adjustRequestCount(-1);
  });

  document.addEventListener("submit", (event) => {
    const form = event.target;
    if (event.defaultPrevented || form.matches("[hx-post]:not([data-draft]), [hx-get]") || form.method === "dialog") return;
    if (form.matches("[data-downloads]") || event.submitter?.matches("[data-downloads]")) return; // the page stays, and the browser shows how far the file is
    if (form.dataset.sent) {
      event.preventDefault(); // ignore a repeated click
      return;
    }
    form.dataset.sent = "yes";
    document.documentElement.classList.add("is-loading");
    const { submitter } = event;
    if (submitter?.dataset.busy) {
      setTimeout(() => {
        busyButtons.set(submitter, [...submitter.childNodes]);
        submitter.textContent = submitter.dataset.busy;
        submitter.setAttribute("aria-busy", "true");
      }, 400);
    }
  });

  // A link to a file that is generated on demand shows a busy label until the download arrives.
  document.addEventListener("click", async (event) => {
    const link = event.target.closest("a[data-busy]");
    if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    if (link.hasAttribute("aria-busy")) return;
    const originalLabel = [...link.childNodes];
    link.textContent = link.dataset.busy;
    link.setAttribute("aria-busy", "true");
    adjustRequestCount(1);
    try {
      await downloadFile(link);
    } catch {
      location.assign(link.href); // lets the browser show the network error
    } finally {
      adjustRequestCount(-1);
      link.replaceChildren(...originalLabel);
      link.removeAttribute("aria-busy");
    }
  });

  // Back in the browser's history shows the page as it was left: unlock it.
  window.addEventListener("pageshow", () => {
    document.documentElement.classList.remove("is-loading");
    for (const form of document.querySelectorAll("form[data-sent]")) delete form.dataset.sent;
    for (const [button, originalLabel] of busyButtons) {
      button.replaceChildren(...originalLabel);
      button.removeAttribute("aria-busy");
    }
    busyButtons.clear();
  });
}
