// Solves the opinion form's proof-of-work challenge while the user types. If that fails, the form is still
// submitted, and the server holds the opinion.
import { solveChallenge } from "altcha-lib";
import { deriveKey } from "altcha-lib/algorithms/web/pbkdf2";

const PROOF_TIMEOUT_MS = 8000; // how long submitting waits for the proof
const form = document.querySelector("[data-challenge]");
const status = form.querySelector("[role=status]");
const { text, form_token: token, work_token: proofInput } = form.elements;

async function solve([ticket, challenge]) {
  const { derivedKey } = await solveChallenge({ challenge, deriveKey });
  return { ticket, derivedKey };
}

async function solveAnother() {
  const response = await fetch(form.action, { headers: { Accept: "application/json" } });
  return solve(await response.json());
}

let solved = solve([token.value, JSON.parse(form.dataset.challenge)]).catch(() => null);

// Keep the text in the history entry, so that it survives pull-to-refresh on a phone.
let saveTimer;
text.value ||= history.state?.typed ?? history.state?.text ?? "";
text.addEventListener("input", () => {
  clearTimeout(saveTimer);
  saveTimer = setTimeout(() => history.replaceState({ ...history.state, typed: text.value }, ""), 400);
});

// A page that Back restores from the browser's cache has already used its ticket.
addEventListener("pageshow", ({ persisted }) => {
  status.textContent = "";
  if (persisted || history.state?.ticket) solved = solveAnother().catch(() => null);
});

form.addEventListener("submit", async (event) => {
  event.preventDefault();
  // Some browsers inside apps are wrong about being offline, so a second tap sends anyway.
  const warnsOffline = !navigator.onLine && status.textContent !== status.dataset.offline;
  status.textContent = warnsOffline ? status.dataset.offline : status.dataset.sending;
  if (warnsOffline) return;
  try {
    // Resubmitting the same text after Back reuses the ticket, and so returns the same receipt.
    const previousProof = history.state?.text === text.value && history.state;
    const proof = previousProof || (await Promise.race([solved, new Promise((resolve) => setTimeout(resolve, PROOF_TIMEOUT_MS))]));
    if (proof) [token.value, proofInput.value] = [proof.ticket, proof.derivedKey];
    history.replaceState({ text: text.value, ticket: token.value, derivedKey: proofInput.value }, "");
  } finally {
    clearTimeout(saveTimer);
    form.submit();
  }
});
