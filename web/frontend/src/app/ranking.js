// Reorders the ranked list by arrow key, number or drag. A row moves at once, and goes back if the move is not saved.
// The server computes every amount. If a row moves to another page of a long list, that page replaces this one.
import { askBeforeLeaving } from "../compat/leaving.js";
import { poll } from "./polling.js";
import { isSessionProblem, reportSessionProblem } from "./sessions.js";

const FOLLOW_EVERY = 3000;
const TIMEOUT = 15_000;

const find = (name) => document.querySelector(`[data-ranking-${name}]`);
const rows = () => [...document.querySelectorAll("tbody[data-ranked]")];
const rowOf = (uid) => document.getElementById(`project-${uid}`);
const uidOf = (row) => row.dataset.ranked;
const offset = () => Number(find("list").dataset.offset); // the number of ranks on earlier pages
const lastRank = () => Number(find("list").dataset.lastRank);
const rankOf = (row) => offset() + rows().indexOf(row) + 1;
const rowAt = (rank) => rows()[rank - offset() - 1] ?? null; // null if the rank is on another page

const pendingMoves = []; // moves that the server has not confirmed; the first one is being sent
const undoable = [];
let savedOrder = []; // the saved order
let moveCount = 0;
let dragged = null;

function startRanking() {
  const page = find("page");
  if (!page) return;
  page.classList.add("is-scripted");
  page.addEventListener("keydown", (event) => {
    if (!event.target.matches("[data-handle]") || event.ctrlKey || event.metaKey || event.altKey) return;
    const row = event.target.closest("tbody");
    const currentRank = rankOf(row);
    const rank = { ArrowUp: currentRank - 1, ArrowDown: currentRank + 1, Home: 1, End: lastRank() }[event.key];
    if (rank === undefined && event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    if (rank === undefined) row.querySelector("[name=rank]").focus();
    else if (rank >= 1 && rank <= lastRank()) move(row, rank);
  });
  page.addEventListener("focusin", ({ target }) => target.name === "rank" && target.select());
  page.addEventListener("input", ({ target }) => target.name === "rank" && showTyped(target));
  page.addEventListener("submit", (event) => {
    if (!event.target.matches("[data-move]")) return;
    const text = event.target.elements.rank.value.trim().replace(/[๐-๙]/g, (digit) => digit.charCodeAt(0) - 0x0e50);
    event.preventDefault();
    event.stopPropagation();
    const field = event.target.elements.rank;
    field.focus();
    if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= lastRank()) return move(field.closest("tbody"), Number(text));
    field.setCustomValidity(page.dataset.invalid);
    field.reportValidity();
  });
  find("undo").addEventListener("click", () => {
    const last = pendingMoves.length === 0 && undoable.pop();
    if (!last) return;
    rowOf(last.uid).querySelector("[data-handle]").focus();
    move(rowOf(last.uid), last.rank, { isUndo: true });
  });
  window.addEventListener("beforeunload", (event) => pendingMoves.length > 0 && askBeforeLeaving(event));
  startDragging(page);
  if (page.dataset.follow) pollForChanges(page.dataset.follow);
}

function startDragging(page) {
  const clear = () => page.querySelector("[data-drop]")?.removeAttribute("data-drop");
  const targetOf = (event) => dragged && event.target.closest?.("tbody[data-ranked]");
  page.addEventListener("dragstart", (event) => {
    dragged = event.target.matches?.("[data-handle]") ? event.target.closest("tbody") : null;
    if (!dragged) return;
    event.dataTransfer.effectAllowed = "move";
    event.dataTransfer.setData("application/x-project", uidOf(dragged));
    event.dataTransfer.setDragImage(dragged, 20, 20);
  });
  for (const name of ["dragenter", "dragover"]) {
    page.addEventListener(name, (event) => {
      const target = targetOf(event);
      clear();
      if (!target || target === dragged) return;
      event.preventDefault();
      target.dataset.drop = dragged.compareDocumentPosition(target) & Node.DOCUMENT_POSITION_FOLLOWING ? "below" : "above";
    });
  }
  page.addEventListener("drop", (event) => {
    const target = targetOf(event);
    if (!target) return;
    event.preventDefault();
    move(dragged, rankOf(target));
  });
  page.addEventListener("dragend", () => {
    clear();
    dragged = null;
  });
}

function move(row, rank, { isUndo = false } = {}) {
  const target = rowAt(rank);
  const isTurningPage = pendingMoves.some((pending) => !rowAt(pending.rank));
  if (target === row || isTurningPage) return;
  if (pendingMoves.length === 0) savedOrder = rows().map(uidOf);
  moveCount += 1;
  keepingFocus(() => target?.[rankOf(row) < rank ? "after" : "before"](row));
  renumber();
  mark(row, "moved");
  find("list").setAttribute("aria-busy", "true");
  find("saved")?.remove();
  if (pendingMoves.length > 1 && pendingMoves.at(-1).uid === uidOf(row)) pendingMoves.at(-1).rank = rank; // a key is held down
  else if (pendingMoves.push({ uid: uidOf(row), rank, isUndo }) === 1) sendNextMove();
}

async function sendNextMove() {
  const { uid, rank, isUndo } = pendingMoves[0];
  const form = rowOf(uid).querySelector("[data-move]");
  const body = new URLSearchParams(new FormData(form));
  body.set("rank", rank);
  const options = { method: "POST", body, headers: { Accept: "application/json" }, redirect: "manual", signal: AbortSignal.timeout(TIMEOUT) };
  const response = await fetch(form.action, options).catch(() => null);
  const result = await response?.json().catch(() => null);
  if (!response?.ok || !result) return rollBack(uid, rank, response, result);
  if (!isUndo) undoable.push({ uid, rank: result.former_rank });
  if (!rowAt(rank)) return followToPage(uid, result);

  savedOrder = result.rows.map(([projectUid]) => projectUid);
  for (const [projectUid, runningTotal] of result.rows) {
    const cell = rowOf(projectUid).querySelector("[data-running]");
    if (cell.textContent !== runningTotal) cell.textContent = runningTotal;
  }
  Object.assign(find("list").dataset, { version: result.version, state: result.state });
  for (const field of find("list").querySelectorAll("[name=version]")) field.value = result.version;
  for (const line of lines()) line.dataset.after = result.lines[line.dataset.line] ?? line.dataset.after;
  pendingMoves.shift();
  if (pendingMoves.length > 0) return sendNextMove();
  showOutcome(result.message, "");
}

async function followToPage(uid, { url, version, message }) {
  const savedMoves = [...undoable];
  find("page").dataset.rankingPage = url;
  history.replaceState(null, "", url);
  const isLoaded = await reload();
  pendingMoves.length = 0;
  if (!isLoaded) return location.reload();
  if (find("list").dataset.version === version) undoable.push(...savedMoves);
  showOutcome(message, "");
  mark(rowOf(uid), "moved");
}

async function rollBack(uid, rank, response, result) {
  const messages = find("page").dataset;
  const isSignedOut = response && (response.type === "opaqueredirect" || isSessionProblem((name) => response.headers.get(name)));
  if (isSignedOut) reportSessionProblem();
  const reason = isSignedOut ? messages.signedOut : result ? [result.title, result.detail].join(" ") : messages.offline;
  pendingMoves.length = 0;
  undoable.length = 0;
  keepingFocus(() => rowOf(uid).parentElement.append(...savedOrder.map(rowOf)));
  renumber();
  showOutcome("", `${messages.notSaved} ${reason}`);
  mark(rowOf(uid), "failed");
  if (!(await reload())) return;
  if (!result && rowAt(rank) === rowOf(uid)) showOutcome(messages.saved, ""); // only the answer was lost
  else mark(rowOf(uid), "failed");
}

const lines = () => [...find("list").querySelectorAll("tbody[data-line]")];

function showOutcome(status, error) {
  for (const line of lines()) line.parentElement.insertBefore(line, rowAt(Number(line.dataset.after) + 1));
  find("list").removeAttribute("aria-busy");
  find("status").textContent = status;
  find("error").textContent = error;
  find("undo").hidden = undoable.length === 0;
}

function renumber() {
  const firstRank = offset() + 1;
  rows().forEach((row, index) => {
    const field = row.querySelector("[name=rank]");
    if (field.value === `${firstRank + index}` && field.defaultValue === field.value) return;
    field.value = field.defaultValue = firstRank + index;
    showTyped(field);
  });
}

// A typed rank shows its Move button until it is sent.
function showTyped(field) {
  field.setCustomValidity("");
  field.form.toggleAttribute("data-typed", field.value !== field.defaultValue);
}

function mark(row, state) {
  find("list").querySelector("[data-mark]")?.removeAttribute("data-mark");
  row?.setAttribute("data-mark", state);
  row?.scrollIntoView({ block: "nearest" });
}

function keepingFocus(change) {
  const { id } = document.activeElement;
  change();
  if (id) document.getElementById(id)?.focus({ preventScroll: true });
}

// Replaces the list with the saved one, unless the user has moved a row meanwhile.
async function reload() {
  const initialMoveCount = moveCount;
  const response = await fetch(find("page").dataset.rankingPage, { redirect: "manual" }).catch(() => null);
  const text = response?.ok ? await response.text().catch(() => "") : "";
  const list = new DOMParser().parseFromString(text, "text/html").querySelector("[data-ranking-list]");
  if (!list || moveCount !== initialMoveCount) return false;
  keepingFocus(() => find("list").replaceWith(list));
  undoable.length = 0;
  return true;
}

// Polls for changes made on another computer, so that a projected list stays current.
async function pollForChanges(url) {
  const initialMoveCount = moveCount;
  const response = await poll(url, { signal: AbortSignal.timeout(TIMEOUT) });
  const saved = response?.ok ? await response.json().catch(() => null) : null;
  const { version, state } = find("list").dataset;
  const field = document.activeElement;
  const isBusy = pendingMoves.length > 0 || moveCount !== initialMoveCount || dragged || find("editor") || (field.name === "rank" && field.value !== field.defaultValue);
  find("outdated").hidden = saved !== null;
  if (saved && !isBusy && (saved.version !== version || saved.state !== state) && (await reload())) showOutcome("", "");
  setTimeout(pollForChanges, FOLLOW_EVERY, url);
}

startRanking();
