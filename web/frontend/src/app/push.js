// Subscribes this browser to push notifications and submits the subscription with the form.
export function startPush() {
  const form = document.querySelector("[data-push]");
  if (!form) return;
  const unsupportedNotice = document.querySelector("[data-push-missing]");
  if (!("serviceWorker" in navigator) || !("PushManager" in window)) {
    if (!isApple()) return;
    unsupportedNotice.hidden = true;
    document.querySelector("[data-push-apple]").hidden = false;
    return;
  }
  form.hidden = false;
  unsupportedNotice.hidden = true;
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    try {
      const worker = await navigator.serviceWorker.register(form.dataset.pushWorker);
      await navigator.serviceWorker.ready;
      const { endpoint, keys } = (await subscribe(worker.pushManager, form.dataset.push)).toJSON();
      form.elements.endpoint.value = endpoint;
      form.elements.p256dh.value = keys.p256dh;
      form.elements.auth.value = keys.auth;
      form.submit();
    } catch {
      form.querySelector("[data-push-refused]").hidden = false;
    }
  });
}

async function subscribe(manager, key) {
  const options = { userVisibleOnly: true, applicationServerKey: key };
  try {
    return await manager.subscribe(options);
  } catch (error) {
    if (error.name !== "InvalidStateError") throw error;
    await (await manager.getSubscription())?.unsubscribe(); // it was for a key that this system no longer has
    return manager.subscribe(options);
  }
}

// An iPad identifies itself as a Mac, but a Mac has no touch screen.
function isApple() {
  return /iPhone|iPad|iPod/.test(navigator.userAgent) || (navigator.platform === "MacIntel" && navigator.maxTouchPoints > 1);
}
