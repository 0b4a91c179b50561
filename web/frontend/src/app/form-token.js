// @ts-check
// Keeps a page's form token in its history entry. Back fetches the page again with a new token, while the browser
// restores the answers, so only the first token lets the server recognise a form that is sent twice.

export function startFormToken() {
  /** @param {FormDataEntryValue | null} formToken */
  const keep = (formToken) => window.history.replaceState({ ...window.history.state, formToken }, "");
  const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  const isNewVisit = navigation?.type === "navigate";
  // A link to the same URL may inherit the state, so a new visit replaces it.
  if (isNewVisit || !window.history.state?.formToken) {
    keep(document.querySelector("[name=form_token]")?.getAttribute("value") ?? null);
  }

  document.addEventListener("formdata", ({ formData }) => {
    if (!formData.has("form_token")) return;
    if (!window.history.state?.formToken) keep(formData.get("form_token"));
    formData.set("form_token", window.history.state.formToken);
  });
}
