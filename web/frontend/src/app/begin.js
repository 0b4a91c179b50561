// The code of a one-time link stands behind the # of its address, which no server sees: the form takes it and sends itself.
export function startBegin() {
  const form = document.querySelector("form[data-begin]");
  if (!form) return;
  const forget = () => window.history.replaceState(null, "", window.location.pathname);
  const take = () => {
    const code = new URLSearchParams(`code=${window.location.hash.slice(1)}`).get("code");
    if (!code || document.getElementById(code)) return; // nothing, or a place on this page
    forget(); // the next person at this computer does not find it
    form.elements.code.value = code;
    form.requestSubmit();
  };
  window.addEventListener("hashchange", take);
  document.querySelector("form[data-language]").addEventListener("submit", forget); // Back finds a page, not a sent form
  take();
}
