// Collapses groups on the board without a reload, and moves between cells by arrow key. The URL stores the
// collapsed groups.

export function startBoard() {
  const board = document.querySelector("[data-board]");
  if (!board) return;

  const more = document.querySelector("[data-board-more]");
  const before = document.querySelector("[data-board-before]");
  const updateScrollHints = () => {
    more?.classList.toggle("is-seen", board.scrollLeft + board.clientWidth >= board.scrollWidth - 1);
    before?.classList.toggle("is-seen", board.scrollLeft < 1);
    board.style.setProperty("--board-unit", `${board.querySelector(".board-unit")?.offsetWidth ?? 0}px`);
  };
  document.fonts.ready.then(() => scrollToCurrentSteps(board));
  board.addEventListener("scroll", updateScrollHints, { passive: true });
  new ResizeObserver(updateScrollHints).observe(board);

  board.addEventListener("click", (event) => {
    const link = event.target.closest("[data-fold]");
    if (!link || event.metaKey || event.ctrlKey || event.shiftKey) return;
    event.preventDefault();
    toggleFold(board, link);
  });
  board.addEventListener("keydown", (event) => {
    const link = event.target.closest("[data-fold]");
    if (link && event.code === "Space") {
      event.preventDefault();
      toggleFold(board, link);
      return;
    }
    const step = { ArrowRight: [0, 1], ArrowLeft: [0, -1], ArrowDown: [1, 0], ArrowUp: [-1, 0] }[event.code];
    const cell = event.target.closest(".board-row > *");
    if (step && cell && !event.altKey && !event.ctrlKey && !event.metaKey && moveFocus(board, cell, step)) event.preventDefault();
  });
}

// Scrolls the units' current steps into view, aligned to a column. If they do not all fit, shows the
// earliest.
function scrollToCurrentSteps(board) {
  const columns = [...board.querySelectorAll("[data-now]")].map((cell) => cell.cellIndex);
  if (!columns.length || board.scrollLeft) return;
  const heads = [...board.querySelectorAll("thead th")].map((head) => head.getBoundingClientRect());
  const availableWidth = board.clientWidth - heads[0].width;
  const end = heads[Math.max(...columns)].right;
  const first = heads.slice(1, Math.min(...columns) + 1).find((head) => end - head.left <= availableWidth) ?? heads[Math.min(...columns)];
  board.scrollLeft = first.left - heads[1].left;
}

function toggleFold(board, link) {
  const { fold, level } = link.dataset;
  const folded = link.getAttribute("aria-expanded") === "true";
  link.setAttribute("aria-expanded", String(!folded));
  if (level === "region") {
    for (const body of board.querySelectorAll(`tbody[data-region="${CSS.escape(fold)}"]`)) body.hidden = folded;
  } else {
    for (const row of board.querySelectorAll(`tbody[data-cluster="${CSS.escape(fold)}"] .board-row`)) row.hidden = folded;
  }
  saveFolds(board);
}

// Writes the collapsed groups to the URL, the toggle links and the filter form, so that all three agree.
function saveFolds(board) {
  const links = [...board.querySelectorAll("[data-fold]")];
  const folded = links.filter((link) => link.getAttribute("aria-expanded") === "false").map((link) => link.dataset.fold).sort();
  const urlWithFolds = (codes) => {
    const url = new URL(window.location.href);
    url.searchParams.delete("fold");
    for (const code of codes) url.searchParams.append("fold", code);
    return url;
  };
  window.history.replaceState(null, "", urlWithFolds(folded));
  for (const link of links) {
    const code = link.dataset.fold;
    link.href = urlWithFolds(folded.includes(code) ? folded.filter((other) => other !== code) : [...folded, code]);
  }
  const form = document.querySelector(".filter-bar");
  for (const input of form.querySelectorAll('input[name="fold"]')) input.remove();
  for (const code of folded) form.prepend(Object.assign(document.createElement("input"), { type: "hidden", name: "fold", value: code }));
}

function moveFocus(board, cell, [down, right]) {
  const rows = [...board.querySelectorAll(".board-row")].filter((row) => row.getClientRects().length > 0);
  let row = rows.indexOf(cell.parentElement);
  let column = [...cell.parentElement.children].indexOf(cell);
  for (;;) {
    row += down;
    column += right;
    const next = rows[row]?.children[column];
    if (!next) return false;
    const link = next.querySelector("a");
    if (link) {
      link.focus();
      next.scrollIntoView({ block: "nearest", inline: "nearest" });
      return true;
    }
  }
}
