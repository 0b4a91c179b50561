// Does the work of a form's ticket while its sender types. Whatever fails here, the form is sent: it is held then.
import { solveChallenge } from "altcha-lib";
import { deriveKey } from "altcha-lib/algorithms/web/pbkdf2";

const PATIENCE = 8000; // ms for which a tap on "send" waits for the work
const form = document.querySelector("[data-challenge]");
const status = form.querySelector("[role=status]");
const { text, form_token: token, work_token: work } = form.elements;

async function solve([ticket, challenge]) {
  const { derivedKey } = await solveChallenge({ challenge, deriveKey });
  return { ticket, derivedKey };
}

async function solveAnother() {
  const answer = await fetch(form.action, { headers: { Accept: "application/json" } });
  return solve(await answer.json());
}

let solved = solve([token.value, JSON.parse(form.dataset.challenge)]).catch(() => null);

// A telephone reloads a page that is pulled down; the words stay with this entry of its history.
let keeping;
text.value ||= history.state?.typed ?? history.state?.text ?? "";
text.addEventListener("input", () => {
  clearTimeout(keeping);
  keeping = setTimeout(() => history.replaceState({ ...history.state, typed: text.value }, ""), 400);
});

// A page that "back" brings out of the browser's memory has used its ticket.
addEventListener("pageshow", ({ persisted }) => {
  status.textContent = "";
  if (persisted) solved = solveAnother().catch(() => null);
});

form.addEventListener("submit", async (event) => {
  event.preventDefault();
  // Some browsers inside apps are wrong about being offline, so a second tap sends anyway.
  const waits = !navigator.onLine && status.textContent !== status.dataset.offline;
  status.textContent = waits ? status.dataset.offline : status.dataset.sending;
  if (waits) return;
  try {
    // The same words after "back" go with the same ticket, and so lead to the same receipt.
    const before = history.state?.text === text.value && history.state;
    const proof = before || (await Promise.race([solved, new Promise((end) => setTimeout(end, PATIENCE))]));
    if (proof) [token.value, work.value] = [proof.ticket, proof.derivedKey];
    history.replaceState({ text: text.value, ticket: token.value, derivedKey: work.value }, "");
  } finally {
    clearTimeout(keeping);
    form.submit();
  }
});
