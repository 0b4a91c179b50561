// @ts-check
// Opens the row of an edition's content to which a link points.

/** @returns {void} */
function openLinkedRow() {
  const row = document.getElementById(location.hash.slice(1))?.closest(".content-row");
  row?.setAttribute("open", "");
}

/** @returns {void} */
export function startContentRows() {
  openLinkedRow();
  window.addEventListener("hashchange", openLinkedRow);
}
