// Marks the form submissions stored by unsent.js that this page is the response to. The script runs before
// rendering, because the user may leave before the other scripts run.

try {
  const CLOCK_TOLERANCE_MS = 20;
  const requestedAt = Date.now() - performance.now();
  // A busy machine can hide a page so late that going Back to it would look like the response to its form.
  const type = performance.getEntriesByType("navigation")[0]?.type;
  // A reload from the error page has the type "navigate", and cannot answer a form that was never sent.
  const isBack = (submission) => type === "back_forward" || (submission.onlyHere && (type === "reload" || !submission.returned));
  const isAnswered = (submission) => requestedAt < submission.at + CLOCK_TOLERANCE_MS && !(isBack(submission) && submission.page === location.pathname + location.search);
  const markIfAnswered = (submission) => (isAnswered(submission) ? { ...submission, answeredBy: location.pathname } : submission);
  const submissions = JSON.parse(sessionStorage.getItem("unsent"));
  if (submissions) sessionStorage.setItem("unsent", JSON.stringify(submissions.map(markIfAnswered)));
} catch {
  // the browser allows no storage
}
