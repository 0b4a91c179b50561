// Tells where this person writes, shows where others do, and marks the words that comments are about.
import { poll } from "../app/polling.js";

const EVERY = 20_000;
const AFTER_MOVING = 1500;
const IDLE = 5 * 60_000; // a page that was left open claims nothing

export function startOthers(desk, parts, freshen) {
  let { stamp } = desk.dataset;
  let [part] = parts;
  let [spot, told, marks, usedAt, timer] = ["", "", [], Date.now(), null];

  const send = (facts, keepalive = false) => {
    const headers = { Accept: "application/json", "X-CSRFToken": document.querySelector('meta[name="csrf-token"]').content };
    return poll(desk.dataset.present, { method: "POST", body: new URLSearchParams(facts), headers, keepalive });
  };
  const leave = () => {
    if (told) send({ uid: told, left: "1" }, true);
    told = "";
  };

  async function tell() {
    clearTimeout(timer);
    timer = setTimeout(tell, EVERY);
    if (document.hidden || Date.now() - usedAt > IDLE) return;
    const uid = part?.form.dataset.part ?? "";
    if (uid !== told) leave();
    told = uid;
    const answer = await send({ uid, spot });
    const said = answer?.ok && (await answer.json().catch(() => null));
    if (!said) return;
    ({ marks } = said);
    if (said.stamp !== stamp && "freshens" in desk.dataset) await freshen();
    ({ stamp } = said);
    show();
  }

  function show() {
    for (const { form, fields } of parts) {
      const own = marks.filter(({ uid }) => uid === form.dataset.part);
      const quotes = [...desk.querySelectorAll("[data-quote]")].filter(({ dataset }) => dataset.quoteOf === form.dataset.part);
      fields.blocks?.mark(own, quotes.map(({ dataset }) => dataset.quote));
      for (const field of form.querySelectorAll("[name]")) {
        const words = own.find((mark) => mark.spot === field.name)?.words;
        if (words || field.classList.contains("is-written-in")) field.title = words ?? "";
        field.classList.toggle("is-written-in", Boolean(words));
      }
    }
  }

  function moved() {
    const wasIdle = Date.now() - usedAt > IDLE;
    usedAt = Date.now();
    const field = document.activeElement;
    const within = parts.find(({ form }) => form.contains(field));
    const next = within ? (field.id === "blocks" ? within.fields.blocks.spot() : (field.name ?? "")) : spot;
    if (!wasIdle && next === spot && (within ?? part) === part) return;
    [part, spot] = [within ?? part, next];
    clearTimeout(timer);
    timer = setTimeout(tell, AFTER_MOVING);
  }

  // What is selected when somebody goes to comment is what the comment is about.
  desk.addEventListener("pointerdown", ({ target }) => {
    const link = target.closest("[data-to-comment]");
    if (!link) return;
    const field = document.activeElement;
    const words = (field.selectionEnd > field.selectionStart ? field.value.slice(field.selectionStart, field.selectionEnd) : String(getSelection())).trim();
    const address = new URL(link.href);
    address.searchParams.set("quote", words.split("\n")[0].slice(0, 300));
    const anchor = field.id === "blocks" && parts.find(({ form }) => form.contains(field))?.fields.blocks.anchor();
    if (anchor) address.searchParams.set("anchor", anchor);
    else address.searchParams.delete("anchor");
    link.href = address;
  });
  for (const event of ["focusin", "keyup", "pointerup"]) document.addEventListener(event, moved);
  document.addEventListener("visibilitychange", () => document.hidden || tell());
  window.addEventListener("pagehide", leave);
  show();
  tell();
}
