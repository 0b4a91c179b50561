// @ts-check
// A busy server sends no picture of a document's first page. The page asks again, and then does without it.

const RETRY_DELAYS_MS = [1000, 3000];

/** @param {HTMLImageElement} image */
function retryOrRemove(image) {
  const attempts = Number(image.dataset.attempts ?? 0);
  const delay = RETRY_DELAYS_MS[attempts];
  if (delay === undefined) {
    image.closest("[data-first-page]")?.remove();
    return;
  }
  image.dataset.attempts = String(attempts + 1);
  const url = image.src;
  setTimeout(() => image.setAttribute("src", url), delay);
}

export function startFirstPages() {
  document.addEventListener(
    "error",
    ({ target }) => {
      if (target instanceof HTMLImageElement && target.closest("[data-first-page]")) retryOrRemove(target);
    },
    true,
  );
  // The picture may have failed before this script ran.
  const image = document.querySelector("[data-first-page] img");
  if (image instanceof HTMLImageElement && image.complete && !image.naturalWidth) retryOrRemove(image);
}
