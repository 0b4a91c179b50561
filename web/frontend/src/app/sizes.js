// Blocks a form that exceeds the server's size limit and shows a message, so that the input is not lost.

export function startSizes() {
  const { mostSent: sizeLimits } = document.documentElement.dataset;
  if (!sizeLimits) return;
  const notice = Object.assign(document.createElement("p"), { className: "notice notice-late", role: "alert", tabIndex: -1 });
  notice.dataset.tooLarge = "";
  document.addEventListener(
    "submit",
    (event) => {
      const form = event.target;
      if (!form.matches("[method=post]:not([data-upload])")) return; // uploads.js names the file
      const entries = new FormData(form);
      const hasFiles = form.matches("[enctype='multipart/form-data']");
      const [maxBytes, message] = JSON.parse(sizeLimits)[hasFiles ? "files" : form.matches("[data-long-form]") ? "long" : "text"];
      const size = hasFiles ? new Blob([...entries.values()]).size : new URLSearchParams(entries).toString().length;
      notice.remove();
      if (size <= maxBytes) return;
      event.preventDefault();
      event.stopImmediatePropagation();
      notice.textContent = message;
      form.prepend(notice);
      notice.focus();
    },
    true,
  );
}
