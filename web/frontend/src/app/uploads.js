// File uploads: shows progress, checks the size before sending, and selects a newly uploaded edition in
// the task form.

export function startUploads(htmx) {
  // Listens in the capture phase to stop an oversized upload before htmx sends it.
  document.addEventListener(
    "submit",
    (event) => {
      if (!event.target.matches("form[data-upload]") || checkSize(event.target)) return;
      event.preventDefault();
      event.stopImmediatePropagation();
    },
    { capture: true },
  );

  // Upload at once, because submitting the neighbouring form would discard the selected file.
  document.addEventListener("change", ({ target }) => {
    if (target.matches("[data-upload-at-once] [type=file]") && target.files.length > 0) target.form.requestSubmit();
    // A task's upload field is saved with the draft through a hidden button, which does not complete the task.
    if (target.matches("[data-attach-with]") && target.files.length > 0) document.getElementById(target.dataset.attachWith).click();
  });

  document.addEventListener("htmx:xhr:progress", (event) => {
    const form = event.target.closest?.("form[data-upload]");
    if (!form) return;
    const { loaded, total, lengthComputable } = event.detail;
    showProgress(form, lengthComputable && total > 0 ? Math.round((loaded / total) * 100) : 0);
  });

  // A rejected upload returns the form with error messages, so let htmx swap it in.
  document.addEventListener("htmx:beforeSwap", (event) => {
    if (event.detail.requestConfig?.elt?.matches?.("form[data-upload]") && [422, 503].includes(event.detail.xhr.status)) {
      event.detail.shouldSwap = true;
      event.detail.isError = false;
    }
  });

  for (const eventName of ["htmx:afterRequest", "htmx:xhr:abort", "htmx:sendError"]) {
    document.addEventListener(eventName, (event) => {
      const bar = event.target.closest?.("form[data-upload]")?.querySelector("[data-upload-progress]");
      if (bar) bar.hidden = true;
    });
  }

  document.addEventListener("click", (event) => {
    const cancel = event.target.closest("[data-upload-cancel]");
    if (cancel) htmx.trigger(cancel.closest("form"), "htmx:abort");
  });

  // After the file list reloads, copy its current files into the task form.
  document.addEventListener("htmx:afterSwap", (event) => {
    const offered = event.target.dataset?.offered;
    if (offered === undefined) return;
    for (const input of document.querySelectorAll("input[data-follows-files]")) input.value = offered;
  });

  document.addEventListener("change", ({ target }) => {
    if (!target.matches("select[data-reference]") || !target.value) return;
    if (target.hasAttribute("aria-invalid")) withdrawError(target);
    for (const error of target.form.querySelectorAll("[data-about-record]")) {
      const field = document.getElementById(error.id.replace(/-error$/, ""));
      if (field) withdrawError(field);
    }
  });

  // Response header HX-Trigger: {"reference-added": {"kind": "edition", "value": "2", "label": "…"}}
  document.addEventListener("reference-added", (event) => {
    const { kind, value, label } = event.detail;
    for (const select of document.querySelectorAll(`select[data-reference="${CSS.escape(kind)}"]`)) {
      if (select.disabled || select.closest("fieldset[disabled]")) continue;
      let option = [...select.options].find((candidate) => candidate.value === value);
      if (!option) {
        option = new Option(label, value);
        select.options[0].textContent = select.dataset.choose;
        select.options[0].after(option);
      }
      option.textContent = label;
      select.value = value;
      select.dispatchEvent(new Event("input", { bubbles: true }));
      select.dispatchEvent(new Event("change", { bubbles: true })); // the draft keeps it
    }
  });
}

// Removes a field's error, which applied to its previous value.
function withdrawError(field) {
  const id = `${field.id}-error`;
  document.getElementById(id)?.remove();
  field.removeAttribute("aria-invalid");
  const others = (field.getAttribute("aria-describedby") ?? "").split(" ").filter((describedById) => describedById && describedById !== id);
  if (others.length > 0) field.setAttribute("aria-describedby", others.join(" "));
  else field.removeAttribute("aria-describedby");
  field.closest(".field")?.classList.remove("has-error", "has-question");
  const link = document.querySelector(`.error-summary li a[href="#${CSS.escape(field.id)}"]`);
  if (!link) return;
  const summary = link.closest(".error-summary");
  link.replaceWith(Object.assign(document.createElement("s"), { textContent: link.textContent }));
  if (!summary.querySelector("li a")) summary.remove();
}

function checkSize(form) {
  const input = form.querySelector('input[type="file"]');
  const limit = Number(form.dataset.uploadLimit);
  const files = [...input.files];
  const total = files.reduce((sum, file) => sum + file.size, 0);
  const error = document.getElementById(`${input.id}-error`);
  if (total <= limit) {
    error.hidden = true;
    return true;
  }
  const largest = files.reduce((largestSoFar, file) => (file.size > largestSoFar.size ? file : largestSoFar));
  error.querySelector("[data-upload-error]").textContent = form.dataset.uploadTooLarge.replace("{name}", largest.name);
  error.hidden = false;
  input.focus();
  return false;
}

function showProgress(form, percent) {
  const bar = form.querySelector("[data-upload-progress]");
  bar.hidden = false;
  bar.querySelector("progress").value = percent;
  const label = bar.querySelector("[data-upload-words]");
  label.textContent = percent < 100 ? label.dataset.sending.replace("{percent}", percent) : label.dataset.checking;
}
