// Monitors the connection to the server. While it is down, blocks form submissions and polls until it
// returns.

const RETRY_INTERVAL_MS = 3000;
const TIMEOUT = 15000;
export const PROXY_ERROR_STATUSES = new Set([502, 504]); // a proxy's statuses for an unreachable server

let isOffline = false;
let retryTimer = null;
let checked = false;

export const isDisconnected = () => isOffline;

export function startConnectionMonitor() {
  const notice = document.querySelector("#offline-notice");
  if (!notice) return;
  const blockedNotice = Object.assign(document.createElement("div"), { id: "held-notice", className: "notice notice-due mt-3", role: "alert", hidden: true });

  const setOnline = (isOnline) => {
    const wasOffline = isOffline;
    isOffline = !isOnline;
    notice.hidden = isOnline || !!document.querySelector("[data-keep-unsent]"); // such a form is not saved automatically
    clearTimeout(retryTimer);
    if (isOffline) retryTimer = setTimeout(checkConnection, RETRY_INTERVAL_MS);
    else if (wasOffline) document.dispatchEvent(new Event("line-back"));
  };
  const checkConnection = async () => {
    const response = await fetch(notice.dataset.ask, { method: "HEAD", cache: "no-store", signal: AbortSignal.timeout(TIMEOUT) }).catch(() => null);
    setOnline(response !== null && !PROXY_ERROR_STATUSES.has(response.status));
  };
  document.addEventListener("htmx:sendError", () => setOnline(false));
  document.addEventListener("htmx:beforeOnLoad", (event) => setOnline(!PROXY_ERROR_STATUSES.has(event.detail.xhr.status)));

  // A blocked form is not resubmitted automatically, because the user may have left the desk.
  const showNotice = (message) => {
    blockedNotice.textContent = message;
    blockedNotice.hidden = false;
  };
  document.addEventListener("line-back", () => blockedNotice.hidden || showNotice(notice.dataset.back));
  document.addEventListener(
    "submit",
    async (event) => {
      const form = event.target;
      if (!form.matches("[method=post]:not([hx-post]), [data-draft]")) return;
      blockedNotice.hidden = true;
      // Reports are typed in the field, so the connection is tested before they leave the page.
      if (!isOffline && (checked || !form.matches("[data-keep-unsent]") && !form.querySelector("[data-keep-on-device]"))) return;
      event.preventDefault();
      event.stopImmediatePropagation();
      if (!isOffline) await checkConnection();
      if (!isOffline) {
        checked = true;
        form.requestSubmit(event.submitter);
        checked = false;
        return;
      }
      form.after(blockedNotice);
      showNotice(notice.dataset.held);
      blockedNotice.scrollIntoView({ block: "center" });
      checkConnection();
    },
    true,
  );
}
