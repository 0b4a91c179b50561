// No limit cuts in silence. A browser drops what is pasted beyond `maxlength` without a word, so texts have `data-longest`
// instead, and searches get it when they are entered: all stays, the field says that it is too long, and the form waits.

const SHORT = 10; // days, years and codes: what does not fit there is seen at once

export function startLengths() {
  const lift = ({ target: field }) => {
    if (!(field.maxLength > SHORT) || field.type === "password") return;
    field.dataset.longest = field.maxLength;
    field.removeAttribute("maxlength");
  };
  document.addEventListener("focusin", lift);
  document.addEventListener("drop", lift, true);
  document.addEventListener("input", ({ target }) => target.dataset?.longest && tell(target));
  document.addEventListener(
    "submit",
    (event) => {
      if (event.submitter?.formNoValidate) return;
      const shown = [...event.target.querySelectorAll("[data-longest]")].filter((field) => field.offsetParent);
      const [first] = shown.filter(tell);
      if (!first) return;
      event.preventDefault();
      event.stopImmediatePropagation();
      first.focus();
    },
    true,
  );
}

const notes = new WeakMap();

// Says beside a field whether it holds too much, and answers that.
function tell(field) {
  const longest = Number(field.dataset.longest);
  const length = field.value.length > longest ? [...field.value.trim()].length : 0;
  notes.get(field)?.remove();
  if (length <= longest) {
    if (notes.delete(field)) field.removeAttribute("aria-invalid");
    return false;
  }
  const note = document.createElement("p");
  note.className = "field-error";
  note.setAttribute("role", "status");
  note.textContent = document.documentElement.dataset.tooLong
    .replace("{length}", length.toLocaleString("en"))
    .replace("{limit}", longest.toLocaleString("en"));
  (field.closest(".with-unit") ?? field).after(note);
  field.setAttribute("aria-invalid", "true");
  notes.set(field, note);
  return true;
}
