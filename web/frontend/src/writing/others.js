// Reports where this user is editing, shows where colleagues are, and highlights the text that comments
// quote.
import { poll } from "../app/polling.js";

const HEARTBEAT_MS = 20_000;
const MOVE_DELAY_MS = 1500;
const IDLE = 5 * 60_000; // an idle page stops reporting

export function startPresence(workspace, parts, refreshPage) {
  let { stamp } = workspace.dataset;
  let [part] = parts;
  let [spot, reportedUid, marks, usedAt, timer] = ["", "", [], Date.now(), null];

  const send = (params, keepalive = false) => {
    const headers = { Accept: "application/json", "X-CSRFToken": document.querySelector('meta[name="csrf-token"]').content };
    return poll(workspace.dataset.present, { method: "POST", body: new URLSearchParams(params), headers, keepalive });
  };
  const leave = () => {
    if (reportedUid) send({ uid: reportedUid, left: "1" }, true);
    reportedUid = "";
  };

  async function reportPresence() {
    clearTimeout(timer);
    timer = setTimeout(reportPresence, HEARTBEAT_MS);
    if (document.hidden || Date.now() - usedAt > IDLE) return;
    const uid = part?.form.dataset.part ?? "";
    if (uid !== reportedUid) leave();
    reportedUid = uid;
    const response = await send({ uid, spot });
    const presence = response?.ok && (await response.json().catch(() => null));
    if (!presence) return;
    ({ marks } = presence);
    if (presence.stamp !== stamp && "freshens" in workspace.dataset) await refreshPage();
    ({ stamp } = presence);
    showMarks();
  }

  function showMarks() {
    for (const { form, fields } of parts) {
      const partMarks = marks.filter(({ uid }) => uid === form.dataset.part);
      const quotes = [...workspace.querySelectorAll("[data-quote]")].filter(({ dataset }) => dataset.quoteOf === form.dataset.part);
      fields.blocks?.mark(partMarks, quotes.map(({ dataset }) => dataset.quote));
      for (const field of form.querySelectorAll("[name]")) {
        const text = partMarks.find((mark) => mark.spot === field.name)?.words;
        if (text || field.classList.contains("is-written-in")) field.title = text ?? "";
        field.classList.toggle("is-written-in", Boolean(text));
      }
    }
  }

  function onActivity() {
    const wasIdle = Date.now() - usedAt > IDLE;
    usedAt = Date.now();
    const field = document.activeElement;
    const focusedPart = parts.find(({ form }) => form.contains(field));
    const next = focusedPart ? (field.id === "blocks" ? focusedPart.fields.blocks.spot() : (field.name ?? "")) : spot;
    if (!wasIdle && next === spot && (focusedPart ?? part) === part) return;
    [part, spot] = [focusedPart ?? part, next];
    clearTimeout(timer);
    timer = setTimeout(reportPresence, MOVE_DELAY_MS);
  }

  // A new comment quotes the current selection.
  workspace.addEventListener("pointerdown", ({ target }) => {
    const link = target.closest("[data-to-comment]");
    if (!link) return;
    const field = document.activeElement;
    const text = (field.selectionEnd > field.selectionStart ? field.value.slice(field.selectionStart, field.selectionEnd) : String(getSelection())).trim();
    const url = new URL(link.href);
    url.searchParams.set("quote", text.split("\n")[0].slice(0, 300));
    const anchor = field.id === "blocks" && parts.find(({ form }) => form.contains(field))?.fields.blocks.anchor();
    if (anchor) url.searchParams.set("anchor", anchor);
    else url.searchParams.delete("anchor");
    link.href = url;
  });
  for (const event of ["focusin", "keyup", "pointerup"]) document.addEventListener(event, onActivity);
  document.addEventListener("visibilitychange", () => document.hidden || reportPresence());
  window.addEventListener("pagehide", leave);
  showMarks();
  reportPresence();
}
