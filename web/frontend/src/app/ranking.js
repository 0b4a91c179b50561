// Reorders the ranked list by arrow key, number or drag. A row moves at once, and goes back if the move is not saved.
// The server computes every amount.
import { poll } from "./polling.js";
import { isSessionProblem, reportSessionProblem } from "./sessions.js";

const FOLLOW_EVERY = 3000;
const TIMEOUT = 15_000;

const find = (name) => document.querySelector(`[data-ranking-${name}]`);
const rows = () => [...document.querySelectorAll("tbody[data-ranked]")];
const rowOf = (uid) => document.getElementById(`project-${uid}`);
const uidOf = (row) => row.dataset.ranked;

const waiting = []; // moves that the server has not confirmed; the first one is being sent
const undoable = [];
let confirmed = []; // the saved order
let moves = 0;
let dragged = null;

function startRanking() {
  const page = find("page");
  if (!page) return;
  page.classList.add("is-scripted");
  page.addEventListener("keydown", (event) => {
    if (!event.target.matches("[data-handle]") || event.ctrlKey || event.metaKey || event.altKey) return;
    const row = event.target.closest("tbody");
    const all = rows();
    const now = all.indexOf(row) + 1;
    const rank = { ArrowUp: now - 1, ArrowDown: now + 1, Home: 1, End: all.length }[event.key];
    if (rank === undefined && event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    if (rank === undefined) row.querySelector("[name=rank]").focus();
    else if (rank >= 1 && rank <= all.length) move(row, rank);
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
    if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= rows().length) return move(field.closest("tbody"), Number(text));
    field.setCustomValidity(page.dataset.invalid);
    field.reportValidity();
  });
  find("undo").addEventListener("click", () => {
    const last = waiting.length === 0 && undoable.pop();
    if (!last) return;
    rowOf(last.uid).querySelector("[data-handle]").focus();
    move(rowOf(last.uid), last.rank, { isUndo: true });
  });
  window.addEventListener("beforeunload", (event) => waiting.length > 0 && event.preventDefault());
  startDragging(page);
  if (page.dataset.follow) follow(page.dataset.follow);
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
    move(dragged, rows().indexOf(target) + 1);
  });
  page.addEventListener("dragend", () => {
    clear();
    dragged = null;
  });
}

function move(row, rank, { isUndo = false } = {}) {
  const all = rows();
  if (all[rank - 1] === row) return;
  if (waiting.length === 0) confirmed = all.map(uidOf);
  moves += 1;
  keepingFocus(() => all[rank - 1][all.indexOf(row) < rank ? "after" : "before"](row));
  renumber();
  mark(row, "moved");
  find("list").ariaBusy = "true";
  find("saved")?.remove();
  if (waiting.length > 1 && waiting.at(-1).uid === uidOf(row)) waiting.at(-1).rank = rank; // a key is held down
  else if (waiting.push({ uid: uidOf(row), rank, isUndo }) === 1) send();
}

async function send() {
  const { uid, rank, isUndo } = waiting[0];
  const form = rowOf(uid).querySelector("[data-move]");
  const body = new URLSearchParams(new FormData(form));
  body.set("rank", rank);
  const options = { method: "POST", body, headers: { Accept: "application/json" }, redirect: "manual", signal: AbortSignal.timeout(TIMEOUT) };
  const response = await fetch(form.action, options).catch(() => null);
  const answer = await response?.json().catch(() => null);
  if (!response?.ok || !answer) return fail(uid, rank, response, answer);

  confirmed = answer.rows.map(([one]) => one);
  for (const [one, running] of answer.rows) {
    const cell = rowOf(one).querySelector("[data-running]");
    if (cell.textContent !== running) cell.textContent = running;
  }
  Object.assign(find("list").dataset, { version: answer.version, state: answer.state });
  for (const field of find("list").querySelectorAll("[name=version]")) field.value = answer.version;
  for (const line of lines()) line.dataset.after = answer.lines[line.dataset.line] ?? line.dataset.after;
  if (!isUndo) undoable.push({ uid, rank: answer.former_rank });
  waiting.shift();
  if (waiting.length > 0) return send();
  settle(answer.message, "");
}

async function fail(uid, rank, response, answer) {
  const words = find("page").dataset;
  const isSignedOut = response && (response.type === "opaqueredirect" || isSessionProblem((name) => response.headers.get(name)));
  if (isSignedOut) reportSessionProblem();
  const reason = isSignedOut ? words.signedOut : answer ? [answer.title, answer.detail].join(" ") : words.offline;
  waiting.length = 0;
  undoable.length = 0;
  keepingFocus(() => rowOf(uid).parentElement.append(...confirmed.map(rowOf)));
  renumber();
  settle("", `${words.notSaved} ${reason}`);
  mark(rowOf(uid), "failed");
  if (!(await reload())) return;
  if (!answer && rows()[rank - 1] === rowOf(uid)) settle(words.saved, ""); // only the answer was lost
  else mark(rowOf(uid), "failed");
}

const lines = () => [...find("list").querySelectorAll("tbody[data-line]")];

function settle(status, error) {
  const all = rows();
  for (const line of lines()) line.parentElement.insertBefore(line, all[Number(line.dataset.after)] ?? null);
  find("list").ariaBusy = null;
  find("status").textContent = status;
  find("error").textContent = error;
  find("undo").hidden = undoable.length === 0;
}

function renumber() {
  rows().forEach((row, index) => {
    const field = row.querySelector("[name=rank]");
    if (field.value === `${index + 1}` && field.defaultValue === field.value) return;
    field.value = field.defaultValue = index + 1;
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
  const before = moves;
  const response = await fetch(find("page").dataset.rankingPage, { redirect: "manual" }).catch(() => null);
  const text = response?.ok ? await response.text().catch(() => "") : "";
  const list = new DOMParser().parseFromString(text, "text/html").querySelector("[data-ranking-list]");
  if (!list || moves !== before) return false;
  keepingFocus(() => find("list").replaceWith(list));
  undoable.length = 0;
  return true;
}

// The projector shows what is changed on another computer.
async function follow(url) {
  const before = moves;
  const response = await poll(url, { signal: AbortSignal.timeout(TIMEOUT) });
  const saved = response?.ok ? await response.json().catch(() => null) : null;
  const { version, state } = find("list").dataset;
  const field = document.activeElement;
  const isBusy = waiting.length > 0 || moves !== before || dragged || find("editor") || (field.name === "rank" && field.value !== field.defaultValue);
  find("outdated").hidden = saved !== null;
  if (saved && !isBusy && (saved.version !== version || saved.state !== state) && (await reload())) settle("", "");
  setTimeout(follow, FOLLOW_EVERY, url);
}

startRanking();
