// Browsers silently truncate text pasted beyond `maxlength`, so fields use `data-longest` instead (search
// fields get it on focus). The text is kept, the field shows an error, and the form cannot be submitted.

const SHORT_FIELD_LENGTH = 10; // days, years and codes, where truncation is obvious

export function startLengths() {
  const replaceMaxLength = ({ target: field }) => {
    if (!(field.maxLength > SHORT_FIELD_LENGTH) || field.type === "password") return;
    field.dataset.longest = field.maxLength;
    field.removeAttribute("maxlength");
  };
  document.addEventListener("focusin", replaceMaxLength);
  document.addEventListener("drop", replaceMaxLength, true);
  document.addEventListener("input", ({ target }) => target.dataset?.longest && flagIfTooLong(target));
  document.addEventListener(
    "submit",
    (event) => {
      if (event.submitter?.formNoValidate) return;
      const visibleFields = [...event.target.querySelectorAll("[data-longest]")].filter((field) => field.offsetParent);
      const [first] = visibleFields.filter(flagIfTooLong);
      if (!first) return;
      event.preventDefault();
      event.stopImmediatePropagation();
      first.focus();
    },
    true,
  );
}

const notes = new WeakMap();

// Returns whether the field's value is too long, and shows or clears its error.
function flagIfTooLong(field) {
  const limit = Number(field.dataset.longest);
  const length = field.value.length > limit ? [...field.value.trim()].length : 0;
  notes.get(field)?.remove();
  if (length <= limit) {
    if (notes.delete(field)) field.removeAttribute("aria-invalid");
    return false;
  }
  const note = document.createElement("p");
  note.className = "field-error";
  note.setAttribute("role", "status");
  note.textContent = document.documentElement.dataset.tooLong
    .replace("{length}", length.toLocaleString("en"))
    .replace("{limit}", limit.toLocaleString("en"));
  (field.closest(".with-unit") ?? field).after(note);
  field.setAttribute("aria-invalid", "true");
  notes.set(field, note);
  return true;
}
