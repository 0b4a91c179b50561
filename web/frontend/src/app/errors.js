// Shows the message of an error page that answered a request for a part of a page.

let failed = null; // the message that is shown, and the element whose request caused it

export function startErrors() {
  document.addEventListener("htmx:responseError", ({ detail }) => showError(detail.xhr, detail.elt)?.scrollIntoView({ block: "nearest" }));
  // A retry removes the old message, which would otherwise stay beside a success.
  document.addEventListener("htmx:beforeRequest", (event) => {
    if (failed?.by !== event.detail.elt) return;
    failed.shown.remove();
    failed = null;
  });
}

// Returns the element that holds the message, or null if the answer has none.
export function showError(xhr, by) {
  if (!xhr.getResponseHeader("Content-Type")?.startsWith("text/html")) return null;
  const message = new DOMParser().parseFromString(xhr.responseText, "text/html").querySelector("[data-error-message]");
  const place = document.querySelector("#messages");
  if (!message || !place) return null;
  const shown = document.importNode(message, true);
  shown.hidden = false;
  place.replaceChildren(shown);
  failed = { by, shown };
  return place;
}
