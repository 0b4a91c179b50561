// Keeps what is drawn on the server a moment after each change; what others drew meanwhile is put together with it.
import { isBusy, replaceDiagram } from "./view.js";

const PAUSE = 1500;

/** Send a diagram, and the one that it was made of, with some more fields and files. */
export function sendDrawn(address, file, { xml, before, forms = {}, ...fields }) {
  const body = new FormData();
  for (const [name, value] of Object.entries({ file, ...fields })) body.append(name, value);
  body.append("files", new Blob([xml], { type: "application/xml" }), file);
  if (before) body.append("before", new Blob([before], { type: "application/xml" }), file);
  for (const [name, content] of Object.entries(forms)) body.append("files", new Blob([content], { type: "application/json" }), name);
  const token = document.querySelector('meta[name="csrf-token"]').content;
  return fetch(address, { method: "POST", headers: { "X-CSRFToken": token }, body });
}

export function startSaving({ modeler, settings, addresses, state, conflict, onChecked }) {
  let revision = settings.revision;
  let timer;
  let running = Promise.resolve();
  let unsaved = false;
  let kept = settings.xml; // on which is drawn: what the server had of this page when it answered last
  let decided = {}; // whose change is kept where both changed the same step
  let seen;
  const brought = {}; // forms of pieces that the draft does not have yet, by file name
  const dropped = new Set(); // form files that the server deletes unless a step uses them

  const say = (words) => {
    state.textContent = state.dataset[words];
    state.dataset.state = words;
  };
  const drawn = async () => (await modeler.saveXML({ format: true })).xml;
  const send = (address, xml, before, more) => sendDrawn(address, settings.file, { xml, before, revision, forms: brought, drop: [...dropped].join("/"), ...more });
  const save = async () => {
    if (!unsaved || conflict.open) return;
    unsaved = false;
    say("saving");
    try {
      const xml = await drawn();
      const [sent, gone] = [Object.keys(brought), [...dropped]];
      const answer = await send(addresses.save, xml, kept, decided);
      decided = {};
      if (answer.status === 409) {
        unsaved = true;
        await tellConflict(await answer.json(), xml);
        return;
      }
      if (!answer.ok) throw new Error(`the server answered ${answer.status}`);
      const told = await answer.json();
      kept = xml;
      for (const name of sent) delete brought[name];
      for (const name of gone) dropped.delete(name);
      if (told.merged) takeOver(told);
      else revision = told.revision;
      onChecked(told);
      say(unsaved ? "changed" : "saved");
    } catch (error) {
      unsaved = true;
      say("failed");
      timer = setTimeout(queue, 5000);
      console.error("the draft could not be saved", error);
    }
  };
  // What others drew is shown once nobody is in the middle of something here; until then each save is put together anew.
  const takeOver = (told) => {
    const drawnOn = kept;
    const show = async () => {
      if (unsaved || kept !== drawnOn) return;
      if (isBusy(modeler)) return void setTimeout(() => (running = running.then(show)), 300);
      await replaceDiagram(modeler, told.merged);
      [revision, kept] = [told.revision, told.merged];
      onChecked(told);
      say("merged");
    };
    running = running.then(show).catch((error) => console.error("what others drew could not be shown", error));
  };
  const tellConflict = async ({ title, by, at, same, revision: theirs }, xml) => {
    seen = theirs;
    conflict.querySelector("[data-same]").textContent = same ?? "";
    for (const part of conflict.querySelectorAll("[data-if-same]")) part.hidden = !same;
    Object.assign(state, { textContent: title }).dataset.state = "stale";
    conflict.querySelector("h2").textContent = title;
    conflict.querySelector("[data-by]").textContent = `${by} · ${at}`;
    conflict.showModal();
    const answer = await send(addresses.meanwhile, xml, kept);
    const sides = conflict.querySelector("[data-sides]");
    if (answer.ok) sides.innerHTML = await answer.text();
    sides.dispatchEvent(new Event("htmx:load", { bubbles: true })); // so that its diagrams are drawn
  };
  const queue = () => {
    running = running.then(save);
    return running;
  };

  for (const button of conflict.querySelectorAll("[data-winner]")) {
    button.addEventListener("click", () => {
      decided = { winner: button.dataset.winner, seen };
      conflict.close();
      queue();
    });
  }
  modeler.on("commandStack.changed", ({ trigger }) => {
    if (trigger === "clear") return;
    unsaved = true;
    say("changed");
    clearTimeout(timer);
    timer = setTimeout(queue, PAUSE);
  });
  conflict.querySelector("[data-keep-copy]").addEventListener("click", async () => {
    const answer = await send(addresses.copy, await drawn());
    if (!answer.ok) return;
    unsaved = false;
    const { id } = await answer.json();
    location.assign(addresses.edit.replace(/\/\d+\//, `/${id}/`));
  });
  conflict.querySelector("[data-take-saved]").addEventListener("click", () => {
    unsaved = false;
    location.reload();
  });
  window.addEventListener("beforeunload", (event) => {
    if (unsaved) event.preventDefault();
  });
  document.addEventListener("click", async (event) => {
    const link = event.target.closest("a[href]");
    if (!link || !(unsaved || state.dataset.state === "saving") || link.hasAttribute("download")) return;
    event.preventDefault();
    await queue();
    if (!unsaved) location.assign(link.href);
  });
  const bring = (forms) => {
    const known = settings.choices.forms;
    for (const [name, content] of Object.entries(forms)) {
      const id = name.replace(/\.form$/, "");
      if (known.some(({ value }) => value === id)) continue;
      known.push({ value: id, label: id });
      brought[name] = content;
    }
  };
  const changeForms = (added, removed) => {
    const known = settings.choices.forms;
    for (const name of Object.keys(added)) dropped.delete(name);
    for (const name of Object.keys(removed)) {
      delete brought[name];
      dropped.add(name);
    }
    known.splice(0, Infinity, ...known.filter(({ value }) => !dropped.has(`${value}.form`)));
    bring(added);
    Object.assign(brought, added);
  };
  // Nothing is saved or merged until `work` is done.
  const paused = (work) => {
    const done = running.then(work);
    running = done.catch(() => {});
    return done;
  };
  const again = () => {
    unsaved = true;
    return queue();
  };
  return { bring, again, changeForms, paused, saved: queue };
}
