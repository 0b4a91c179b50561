// Notes that the server has answered what unsent.js keeps. It runs before a page is drawn: the page may be left before its other scripts run.

try {
  const CLOCKS_DIFFER = 20;
  const askedAt = Date.now() - performance.now();
  // On a busy machine a page is hidden so late that Back to it would seem to be its answer.
  const type = performance.getEntriesByType("navigation")[0]?.type;
  // A reload from the error page has the type "navigate", and cannot answer a form that was never sent.
  const isBack = (one) => type === "back_forward" || (one.onlyHere && (type === "reload" || !one.returned));
  const answers = (one) => askedAt < one.at + CLOCKS_DIFFER && !(isBack(one) && one.page === location.pathname + location.search);
  const note = (one) => (answers(one) ? { ...one, answeredBy: location.pathname } : one);
  const kept = JSON.parse(sessionStorage.getItem("unsent"));
  if (kept) sessionStorage.setItem("unsent", JSON.stringify(kept.map(note)));
} catch {
  // the browser allows no storage
}
