// Buttons that copy the value beside them. Without HTTPS there is no clipboard API, so the value is selected instead.

async function copy(button) {
  try {
    await navigator.clipboard.writeText(button.dataset.clipboard);
    return true;
  } catch {
    getSelection().selectAllChildren(button.previousElementSibling.lastElementChild);
    return document.execCommand("copy");
  }
}

export function startClipboard() {
  for (const button of document.querySelectorAll("[data-clipboard]")) {
    button.hidden = false;
    button.addEventListener("click", async () => {
      button.firstElementChild.textContent = (await copy(button)) ? button.dataset.copied : button.dataset.selected;
    });
  }
}
