// Submits the code of a one-time link. The code is in the URL fragment, which browsers do not send to
// servers.
export function startOneTimeLink() {
  const form = document.querySelector("form[data-begin]");
  if (!form) return;
  const clearFragment = () => window.history.replaceState(null, "", window.location.pathname);
  const submitCode = () => {
    const code = new URLSearchParams(`code=${window.location.hash.slice(1)}`).get("code");
    if (!code || document.getElementById(code)) return; // nothing, or a place on this page
    clearFragment(); // the next person at this computer does not find it
    form.elements.code.value = code;
    form.requestSubmit();
  };
  window.addEventListener("hashchange", submitCode);
  document.querySelector("form[data-language]").addEventListener("submit", clearFragment); // so that Back does not resubmit
  submitCode();
}
