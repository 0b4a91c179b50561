// Autosaves the diagram shortly after each change. The server merges it with other users' changes.
import { PROXY_ERROR_STATUSES } from "../app/line.js";
import { isSignedOut, reportEndedSession } from "../app/sessions.js";
import { unsavedEdits } from "../app/unsaved-diagrams.js";
import { askBeforeLeaving } from "../compat/leaving.js";
import { isBusy, replaceDiagram } from "./view.js";

const SAVE_DELAY_MS = 1500;
const RETRY_MS = 5000;
const TIMEOUT_MS = 120_000;
const TOO_LARGE_STATUSES = [413, 422];

/** Post a diagram with the version that it is based on (`before`), plus any form files and extra fields. */
export function postDiagram(url, file, { xml, before, forms = {}, ...fields }) {
  const body = new FormData();
  for (const [name, values] of Object.entries({ file, ...fields })) for (const value of [values].flat()) body.append(name, value);
  body.append("files", new Blob([xml], { type: "application/xml" }), file);
  if (before) body.append("before", new Blob([before], { type: "application/xml" }), file);
  for (const [name, content] of Object.entries(forms)) body.append("files", new Blob([content], { type: "application/json" }), name);
  const token = document.querySelector('meta[name="csrf-token"]').content;
  return fetch(url, { method: "POST", headers: { "X-CSRFToken": token }, body, redirect: "manual", signal: AbortSignal.timeout(TIMEOUT_MS) });
}

/** Return why a request failed, as the name of a notice on the page. `response` is null if none arrived. */
function obstacleOf(response) {
  if (!response || PROXY_ERROR_STATUSES.has(response.status)) return "offline";
  if (reportEndedSession(response)) return "signed-out";
  if (TOO_LARGE_STATUSES.includes(response.status)) return "too-large";
  return response.status === 403 ? "forbidden" : "server";
}

export function startSaving({ modeler, settings, addresses: urls, state, isWhole, conflict, onChecked }) {
  let revision = settings.revision;
  let timer;
  let saveQueue = Promise.resolve();
  let unsaved = false;
  let baseXml = settings.xml; // the merge base: this page's diagram as the server last acknowledged it
  let conflictChoice = {}; // whose change is kept where both changed the same step
  let seenRevision;
  const pendingForms = {}; // forms of pieces that the draft does not have yet, by file name
  const removedForms = new Set(); // form files that the server deletes unless a step uses them
  const kept = unsavedEdits(`${urls.save}:${settings.begunAt}:${settings.file}`);
  const notices = [...document.querySelectorAll("[data-save-obstacle]")];

  const showObstacle = (name) => {
    for (const notice of notices) notice.hidden = notice.dataset.saveObstacle !== name;
  };
  const showStatus = (status) => {
    state.textContent = state.dataset[status];
    state.dataset.state = status;
  };
  const currentXml = async () => (await modeler.saveXML({ format: true })).xml;
  const send = (url, xml, before, extraFields) => postDiagram(url, settings.file, { xml, before, revision, forms: pendingForms, drop: [...removedForms].join("/"), ...extraFields }).catch(() => null);
  const keepEdits = (xml) => kept.keep({ xml, before: baseXml, revision, forms: pendingForms, removedForms: [...removedForms] });
  const saveIn = (delay) => {
    clearTimeout(timer);
    timer = setTimeout(queueSave, delay);
  };
  const fail = async (obstacle) => {
    unsaved = true;
    showStatus("failed");
    showObstacle(obstacle);
    if (obstacle === "incomplete") return;
    if (obstacle === "too-large") return kept.forget(); // the next page could neither save nor undo them
    keepEdits(await currentXml());
    saveIn(RETRY_MS);
  };
  const save = async () => {
    if (!unsaved || conflict.open) return;
    if (!(await isWhole())) return fail("incomplete");
    unsaved = false;
    showStatus("saving");
    try {
      const xml = await currentXml();
      const [sentForms, sentRemovals] = [Object.keys(pendingForms), [...removedForms]];
      keepEdits(xml); // on a dead network, the user may close the page before the request fails
      const response = await send(urls.save, xml, baseXml, conflictChoice);
      if (!response?.ok && response?.status !== 409) return await fail(obstacleOf(response));
      conflictChoice = {};
      showObstacle(null);
      if (response.status === 409) {
        unsaved = true;
        await showConflict(await response.json(), xml);
        return;
      }
      const result = await response.json();
      baseXml = xml;
      kept.forget();
      for (const name of sentForms) delete pendingForms[name];
      for (const name of sentRemovals) removedForms.delete(name);
      if (result.merged) applyMerged(result);
      else revision = result.revision;
      onChecked(result);
      showStatus(unsaved ? "changed" : "saved");
    } catch (error) {
      await fail("server");
      console.error("the draft could not be saved", error);
    }
  };
  // Shows the merged diagram once the user is not editing. Until then, the server merges each save again.
  const applyMerged = (result) => {
    const mergeBase = baseXml;
    const show = async () => {
      if (unsaved || baseXml !== mergeBase) return;
      if (isBusy(modeler)) return void setTimeout(() => (saveQueue = saveQueue.then(show)), 300);
      await replaceDiagram(modeler, result.merged);
      [revision, baseXml] = [result.revision, result.merged];
      if (!(await isWhole())) showObstacle("incomplete");
      onChecked(result);
      showStatus("merged");
    };
    saveQueue = saveQueue.then(show).catch((error) => console.error("what others drew could not be shown", error));
  };
  const showConflict = async ({ title, by, at, same, revision: serverRevision }, xml) => {
    seenRevision = serverRevision;
    conflict.querySelector("[data-same]").textContent = same ?? "";
    for (const part of conflict.querySelectorAll("[data-if-same]")) part.hidden = !same;
    Object.assign(state, { textContent: title }).dataset.state = "stale";
    conflict.querySelector("h2").textContent = title;
    conflict.querySelector("[data-by]").textContent = `${by} · ${at}`;
    conflict.showModal();
    const response = await send(urls.meanwhile, xml, baseXml);
    const sides = conflict.querySelector("[data-sides]");
    if (response?.ok) sides.innerHTML = await response.text();
    sides.dispatchEvent(new Event("htmx:load", { bubbles: true })); // so that its diagrams are drawn
  };
  const queueSave = () => {
    saveQueue = saveQueue.then(save);
    return saveQueue;
  };

  for (const button of conflict.querySelectorAll("[data-winner]")) {
    button.addEventListener("click", () => {
      conflictChoice = { winner: button.dataset.winner, seen: seenRevision };
      conflict.close();
      queueSave();
    });
  }
  modeler.on("commandStack.changed", ({ trigger }) => {
    if (trigger === "clear") return;
    unsaved = true;
    showStatus("changed");
    saveIn(SAVE_DELAY_MS);
  });
  document.addEventListener("session-problem", () => isSignedOut() && showObstacle("signed-out"));
  document.addEventListener("session-back", async () => {
    showObstacle((await isWhole()) ? null : "incomplete");
    queueSave();
  });
  window.addEventListener("online", queueSave);
  const continueInCopy = async () => {
    const response = await send(urls.copy, await currentXml());
    if (!response?.ok) {
      conflict.close(); // it would cover the notice, and the next save opens it again
      return fail(obstacleOf(response));
    }
    unsaved = false;
    kept.forget();
    const { id } = await response.json();
    location.assign(`${urls.edit.replace(/\/\d+\//, `/${id}/`)}?file=${encodeURIComponent(settings.file)}`);
  };
  for (const button of document.querySelectorAll("[data-keep-copy]")) button.addEventListener("click", continueInCopy);
  conflict.querySelector("[data-take-saved]").addEventListener("click", () => {
    unsaved = false;
    kept.forget();
    location.reload();
  });
  window.addEventListener("beforeunload", (event) => {
    if (unsaved) askBeforeLeaving(event);
  });
  document.addEventListener("click", async (event) => {
    const link = event.target.closest("a[href]");
    if (!link || !(unsaved || state.dataset.state === "saving") || link.matches("[download], [target]")) return;
    event.preventDefault();
    await queueSave();
    if (!conflict.open) location.assign(link.href); // the browser asks first if the save failed
  });
  const addForms = (forms) => {
    const formChoices = settings.choices.forms;
    for (const [name, content] of Object.entries(forms)) {
      const id = name.replace(/\.form$/, "");
      if (formChoices.some(({ value }) => value === id)) continue;
      formChoices.push({ value: id, label: id });
      pendingForms[name] = content;
    }
  };
  const changeForms = (added, removed) => {
    const formChoices = settings.choices.forms;
    for (const name of Object.keys(added)) removedForms.delete(name);
    for (const name of Object.keys(removed)) {
      delete pendingForms[name];
      removedForms.add(name);
    }
    formChoices.splice(0, Infinity, ...formChoices.filter(({ value }) => !removedForms.has(`${value}.form`)));
    addForms(added);
    Object.assign(pendingForms, added);
  };
  // Nothing is saved or merged until `work` is done.
  const paused = (work) => {
    const done = saveQueue.then(work);
    saveQueue = done.catch(() => {});
    return done;
  };
  const saveAgain = () => {
    unsaved = true;
    return queueSave();
  };
  // Takes up the edits that an earlier page could not save. The server merges them with any changes since.
  const resume = async () => {
    if (!(await isWhole())) return showObstacle("incomplete");
    const edits = kept.takeUp();
    if (!edits) return;
    await replaceDiagram(modeler, edits.xml);
    [revision, baseXml] = [edits.revision, edits.before];
    changeForms(edits.forms, Object.fromEntries(edits.removedForms.map((name) => [name, ""])));
    saveAgain();
  };
  return { resume, bring: addForms, again: saveAgain, changeForms, paused, saved: queueSave };
}
