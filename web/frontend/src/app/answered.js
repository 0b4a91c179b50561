// Notes that the server has answered what unsent.js keeps. It runs before a page is drawn: the page may be left before its other scripts run.

try {
  const CLOCKS_DIFFER = 20;
  const askedAt = Date.now() - performance.now();
  const note = (one) => (askedAt < one.at + CLOCKS_DIFFER ? { ...one, answeredBy: location.pathname } : one);
  const kept = JSON.parse(sessionStorage.getItem("unsent"));
  if (kept) sessionStorage.setItem("unsent", JSON.stringify(kept.map(note)));
} catch {
  // the browser allows no storage
}
