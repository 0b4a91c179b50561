// Polls for notifications: every 15 seconds while the user is active, once a minute while idle, and never
// while the page is hidden. The server returns 204 if nothing changed. A higher count is announced to
// screen readers. The answer also has the number of tasks, which the navigation shows beside "My work".

const ACTIVE_INTERVAL_MS = 15_000;
const IDLE_INTERVAL_MS = 60_000;
const IDLE_AFTER_MS = 120_000;

/** Shows the number of tasks, and returns it. A page that has not counted them shows this tab's last number. */
function showWork(bell) {
  const key = `work:${document.documentElement.dataset.person}`;
  let tasks = Math.min(parseInt(bell.dataset.work, 10), 100);
  try {
    if (Number.isNaN(tasks)) tasks = Number(sessionStorage.getItem(key));
    else sessionStorage.setItem(key, String(tasks));
  } catch { /* Without storage, the next poll brings the number. */ }
  for (const badge of document.querySelectorAll("[data-work-count]")) {
    badge.textContent = tasks > 99 ? "99+" : String(tasks || "");
    badge.hidden = !tasks;
  }
  return tasks || 0;
}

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

  let work = showWork(document.querySelector("[data-bell]"));
  document.addEventListener("htmx:configRequest", (event) => {
    if (event.target.matches("[data-bell]")) event.detail.parameters.work = work;
  });

  let count = Number(document.querySelector("[data-bell]").dataset.count);
  document.addEventListener("htmx:load", (event) => {
    const bell = event.target.closest?.("[data-bell]");
    if (!bell) return;
    const newCount = Number(bell.dataset.count);
    if (newCount > count) document.querySelector("[data-bell-said]").textContent = bell.querySelector("[data-bell-words]").textContent;
    count = newCount;
    work = showWork(bell);
  });
}
