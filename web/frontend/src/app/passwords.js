// Lets users reveal a password while typing. It is masked again on submit, because browsers remember text
// fields.
export function startPasswords() {
  for (const choice of document.querySelectorAll("[data-show-typed]")) {
    const form = choice.closest("form");
    const box = choice.querySelector("input");
    const fields = [...form.querySelectorAll('input[type="password"]')];
    const show = () => {
      for (const field of fields) field.type = box.checked ? "text" : "password";
    };
    choice.hidden = false;
    box.checked = false;
    box.addEventListener("change", show);
    form.addEventListener("submit", () => {
      box.checked = false;
      show();
    });
  }
}
