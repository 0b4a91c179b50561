// @ts-check
// Opens the step dialog from a page of the list editor. The server saves the edit in the draft.
import { startStepDialog } from "./step-dialog.js";

const tools = /** @type {HTMLElement} */ (document.querySelector("[data-step-tools]"));
const refusal = /** @type {HTMLElement} */ (tools.querySelector("[role=status]"));
const { file = "", step = "" } = tools.dataset;
let revision = tools.dataset.revision ?? "";
let isSaving = false;

const { dialog, leftAt, open, post, showError } = startStepDialog(file, async (fields) => {
  if (isSaving) return;
  isSaving = true;
  /** @type {import("./step-dialog.js").Reply & { revision?: number }} */
  const reply = await post({ ...fields, revision, store: "1" });
  if (reply.url) {
    dialog.close();
    location.assign(reply.url);
    return;
  }
  isSaving = false;
  revision = String(reply.revision ?? revision); // The user has now been told of a colleague's change.
  showError(reply);
});

tools.querySelectorAll("button").forEach((button) => {
  button.addEventListener("click", async () => {
    refusal.textContent = await open({ act: button.value, step });
  });
});
tools.hidden = false;
if (leftAt) open(leftAt);
