// The workspace of a plan: its forms save themselves, nothing leaves the page before them, and the findings follow.
import { make } from "./dom.js";
import { allKept, keep } from "./kept.js";
import { startOthers } from "./others.js";
import { inWords, Part } from "./part.js";

const desk = document.querySelector("[data-writing]");
const state = desk.querySelector("[data-state]");
const words = desk.dataset;
const parts = [...desk.querySelectorAll("form[data-part]")].map((form) => new Part(form, tell)).filter((part) => !part.isPlain);
const saveAll = () => Promise.all(parts.map((part) => part.save()));
let lastSaved = "";
let freshening = 0;

// "Saved" never stands beside what is not.
function tell(saved) {
  if (saved) {
    lastSaved = saved;
    freshen();
  }
  const open = parts.filter((part) => part.isChanged);
  const isHeld = open.some((part) => part.hasFailed && part.isKept);
  const waiting = parts.some((part) => part.hasClash) ? words.choose : open.length > 0 && (isHeld ? words.kept : words.unsaved);
  if (state.textContent !== (waiting || lastSaved)) state.textContent = waiting || lastSaved;
  state.classList.toggle("is-waiting", Boolean(waiting));
}

async function freshen() {
  const turn = ++freshening;
  const answer = await fetch(location.pathname + location.search, { redirect: "manual", headers: { "X-Refresh": "1" } }).catch(() => null);
  const text = answer?.ok && (await answer.text().catch(() => ""));
  if (!text || turn !== freshening) return;
  const scrolled = desk.querySelector(".writing-entries")?.scrollTop;
  const page = new DOMParser().parseFromString(text, "text/html");
  for (const old of desk.querySelectorAll("[data-fresh]")) {
    const fresh = page.getElementById(old.id);
    for (const fold of old.querySelectorAll("[data-kind] > [open]")) fresh?.querySelector(`[data-kind="${fold.parentNode.dataset.kind}"] > details`)?.setAttribute("open", "");
    if (fresh && !old.matches(":focus-within, :active")) old.replaceChildren(...fresh.childNodes);
  }
  desk.querySelector(".writing-entries")?.scrollTo(0, scrolled);
  markFields();
}

function markFields() {
  for (const field of desk.querySelectorAll(".has-finding")) {
    field.classList.remove("has-finding");
    field.removeAttribute("aria-describedby");
  }
  desk.querySelectorAll("[data-about]").forEach((finding, at) => {
    const [uid, key] = finding.dataset.about.split(" ");
    const field = parts.find(({ form }) => form.dataset.part === uid)?.inputs.get(key);
    finding.id = `finding-${at}`;
    field?.classList.add("has-finding");
    field?.setAttribute("aria-describedby", finding.id);
  });
}

// Its part may be elsewhere or gone, so the text itself is shown.
function showLeftover({ id, to, title, values }) {
  const notice = make("div", { className: "notice notice-due d-block", role: "alert" });
  const line = make("p", { textContent: `${words.left} ` });
  line.append(make("a", { href: to, textContent: title }));
  const discard = make("button", { type: "button", className: "btn btn-sm btn-quiet", textContent: words.discard });
  discard.addEventListener("click", () => keep(id, null) && notice.remove());
  notice.append(line, make("textarea", { className: "form-control my-2", readOnly: true, ariaLabel: words.left, value: inWords(values) }), discard);
  desk.querySelector("[data-leftovers]").append(notice);
}

function afterSaving(event, goOn) {
  if (event.defaultPrevented || !parts.some((part) => part.isChanged && !part.hasFailed)) return;
  event.preventDefault();
  event.stopImmediatePropagation();
  saveAll().then(goOn);
}

for (const record of allKept().filter(({ to }) => to?.startsWith(`${words.writing}/`))) {
  if (parts.some((part) => part.takeUp(record) && part.isKept)) keep(record.id, null);
  else showLeftover(record);
}
for (const part of parts) if (part.isChanged) part.changed();
markFields();
startOthers(desk, parts, freshen);
// The outline scrolls by itself on a desk, and the page must not move with it.
const here = desk.querySelector("#outline [aria-current]");
const entries = here?.closest(".writing-entries, #outline");
entries?.scrollTo(0, here.offsetTop - entries.clientHeight / 2);

// A finding may lead to a field in a fold, which not every browser opens by itself.
function unfoldTarget() {
  const field = document.querySelector("details:not([open]) :target");
  if (!field) return;
  field.closest("details").open = true;
  field.focus();
}
unfoldTarget();
window.addEventListener("hashchange", unfoldTarget);

document.addEventListener("click", (event) => {
  const link = event.target.closest("a[href]");
  const staysHere = link?.isContentEditable || (link?.hash && link.pathname === location.pathname);
  if (link && !staysHere && !event.ctrlKey && !event.metaKey && !event.shiftKey) afterSaving(event, () => location.assign(link.href));
});
document.addEventListener("submit", (event) => event.target.matches("[data-part]") || afterSaving(event, () => event.target.requestSubmit(event.submitter)), true);
document.addEventListener("line-back", saveAll);
document.addEventListener("visibilitychange", saveAll);
window.addEventListener("beforeunload", (event) => parts.some((part) => part.isChanged || part.hasClash) && event.preventDefault());
