// A file that is chosen and not added yet is never left behind in silence: whatever would leave it waits, and says why.

import { OF_A_PROXY } from "./line.js";

export function startChosenFiles() {
  document.addEventListener(
    "submit",
    (event) => {
      if (event.target.method === "dialog" || !holdsBack(event.target, document)) return;
      event.preventDefault();
      event.stopImmediatePropagation();
    },
    true,
  );
  window.addEventListener("beforeunload", (event) => chosenIn(document) && event.preventDefault());

  document.addEventListener("click", ({ target }) => {
    const form = target.closest("[data-chosen-drop]")?.form;
    if (!form) return;
    form.dispatchEvent(new Event("htmx:abort", { bubbles: true }));
    const input = form.querySelector("[type=file]");
    input.value = "";
    form.querySelector("[data-chosen]").hidden = true;
    input.focus();
  });
  document.addEventListener("change", ({ target }) => {
    if (target.matches("form:has([data-chosen]) [type=file]")) target.form.querySelector("[data-chosen]").hidden = true;
  });

  // Unlike a draft, a file does not go again when the line is back.
  const tellBroken = ({ target }) => {
    const input = target.matches("form[data-upload]") && chosenIn(target);
    if (input) tell(input, "broken");
  };
  document.addEventListener("htmx:sendError", tellBroken);
  document.addEventListener("htmx:responseError", (event) => OF_A_PROXY.has(event.detail.xhr.status) && tellBroken(event));
  document.addEventListener("click", ({ target }) => target.closest("[data-chosen-again]")?.form.requestSubmit());
  document.addEventListener("htmx:beforeRequest", ({ target }) => {
    if (target.matches("form[data-upload]:has([data-chosen])")) target.querySelector("[data-chosen]").hidden = true;
  });
}

function chosenIn(part) {
  return [...part.querySelectorAll("form:has([data-chosen]) [type=file]")].find((input) => input.files.length > 0);
}

// Says at the file that it is not added, where `sender` would replace the `part` of the page that holds it.
export function holdsBack(sender, part) {
  const input = !sender.matches("form[data-upload]") && chosenIn(part);
  if (!input) return false;
  document.querySelector("dialog[open]")?.close();
  const notice = tell(input, "chosen");
  notice.focus({ preventScroll: true });
  notice.scrollIntoView({ block: "center", behavior: "instant" });
  return true;
}

function tell(input, what) {
  const notice = input.form.querySelector("[data-chosen]");
  const names = [...input.files].map((file) => file.name).join(", ");
  const again = notice.querySelector("[data-chosen-again]");
  notice.querySelector("p").textContent = notice.dataset[what].replace("{name}", () => names);
  again.hidden = what !== "broken" && (notice.hidden || again.hidden);
  notice.hidden = false;
  for (let fold = notice.closest("details"); fold; fold = fold.parentElement.closest("details")) fold.open = true;
  return notice;
}
