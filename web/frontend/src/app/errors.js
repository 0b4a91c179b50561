// Shows the message of an error page that answered a request for a part of a page.

let lastError = null; // the message that is shown, and the element whose request caused it

export function startErrors() {
  document.addEventListener("htmx:responseError", ({ detail }) => showError(detail.xhr, detail.elt)?.scrollIntoView({ block: "nearest" }));
  // A retry removes the old message, which would otherwise stay beside a success.
  document.addEventListener("htmx:beforeRequest", (event) => {
    if (lastError?.by !== event.detail.elt) return;
    lastError.shown.remove();
    lastError = null;
  });
}

// Returns the element that holds the message, or null if the answer has none.
export function showError(xhr, by) {
  if (!xhr.getResponseHeader("Content-Type")?.startsWith("text/html")) return null;
  const message = new DOMParser().parseFromString(xhr.responseText, "text/html").querySelector("[data-error-message]");
  const container = document.querySelector("#messages");
  if (!message || !container) return null;
  const shown = document.importNode(message, true);
  shown.hidden = false;
  container.replaceChildren(shown);
  lastError = { by, shown };
  return container;
}
