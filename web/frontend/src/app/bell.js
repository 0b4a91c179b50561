// Polls for notifications: every 15 seconds while the user is active, once a minute while idle, and never
// while the page is hidden. The server returns 204 if nothing changed. A higher count is announced to
// screen readers.

const ACTIVE_INTERVAL_MS = 15_000;
const IDLE_INTERVAL_MS = 60_000;
const IDLE_AFTER_MS = 120_000;

export function startBell(htmx) {
  if (!document.querySelector("[data-bell]")) return;
  let lastPollAt = Date.now();
  let lastActivityAt = Date.now();
  for (const eventName of ["pointerdown", "pointermove", "keydown", "scroll"]) {
    document.addEventListener(eventName, () => { lastActivityAt = Date.now(); }, { passive: true, capture: true });
  }
  const pollIfDue = () => {
    const bell = document.querySelector("[data-bell]");
    const pause = Date.now() - lastActivityAt < IDLE_AFTER_MS ? ACTIVE_INTERVAL_MS : IDLE_INTERVAL_MS;
    if (!bell || document.visibilityState !== "visible" || Date.now() - lastPollAt < pause - 1_000) return;
    lastPollAt = Date.now();
    htmx.trigger(bell, "bell-refresh");
  };
  window.setInterval(pollIfDue, ACTIVE_INTERVAL_MS);
  document.addEventListener("visibilitychange", pollIfDue);

  let count = Number(document.querySelector("[data-bell]").dataset.count);
  document.addEventListener("htmx:load", (event) => {
    const bell = event.target.closest?.("[data-bell]");
    if (!bell) return;
    const newCount = Number(bell.dataset.count);
    if (newCount > count) document.querySelector("[data-bell-said]").textContent = bell.querySelector("[data-bell-words]").textContent;
    count = newCount;
  });
}
