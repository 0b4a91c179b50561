// A form that the server would turn away unread for its size is not sent: it stays as it is, and says why.

export function startSizes() {
  const { mostSent } = document.documentElement.dataset;
  if (!mostSent) return;
  const notice = Object.assign(document.createElement("p"), { className: "notice notice-late", role: "alert", tabIndex: -1 });
  notice.dataset.tooLarge = "";
  document.addEventListener(
    "submit",
    (event) => {
      const form = event.target;
      if (!form.matches("[method=post]:not([data-upload])")) return; // uploads.js names the file
      const entries = new FormData(form);
      const hasFiles = form.matches("[enctype='multipart/form-data']");
      const [most, words] = JSON.parse(mostSent)[hasFiles ? "files" : form.matches("[data-long-form]") ? "long" : "text"];
      const size = hasFiles ? new Blob([...entries.values()]).size : new URLSearchParams(entries).toString().length;
      notice.remove();
      if (size <= most) return;
      event.preventDefault();
      event.stopImmediatePropagation();
      form.querySelector("[data-unread]")?.remove(); // it has said the same of the last attempt
      notice.textContent = words;
      form.prepend(notice);
      notice.focus();
    },
    true,
  );
}
