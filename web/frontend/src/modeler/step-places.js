// @ts-check
// The list in the step dialog that says where a new step goes and moves it elsewhere.

/** @typedef {{ act: string, step: string }} Request */

const BEFORE_DECISION = 2; // `Rank` in web/processes/editor/whole_view.py

/**
 * @param {string} value
 * @returns {Request}
 */
function requestOf(value) {
  const [act, ...step] = value.split(":");
  return { act, step: step.join(":") };
}

/**
 * Start the list of places.
 * @param {HTMLElement} map The whole process, with which the server sends the places.
 * @param {HTMLDialogElement} dialog
 * @param {(request: Request) => Promise<unknown>} move Adapts the open dialog to another place.
 */
export function startStepPlaces(map, dialog, move) {
  const row = /** @type {HTMLElement} */ (dialog.querySelector("[data-step-place]"));
  const list = /** @type {HTMLSelectElement} */ (row.querySelector("select"));
  const places = () => /** @type {HTMLTemplateElement} */ (map.querySelector("[data-places]")).content;

  list.addEventListener("change", async () => {
    await move(requestOf(list.value));
    list.focus();
  });

  return {
    /**
     * Return the likeliest place in a stage, or in the whole process.
     * @param {string | undefined} stage
     */
    suggest(stage) {
      const options = [...places().querySelectorAll("option")].filter((option) => stage === undefined || option.parentElement?.dataset.stageCode === stage);
      /** @type {(option: HTMLOptionElement) => number} */
      const rankOf = ({ dataset }) => (stage !== undefined && Number(dataset.rank) === BEFORE_DECISION ? 0 : Number(dataset.rank));
      const best = options.sort((first, second) => rankOf(first) - rankOf(second)).at(-1);
      return best && requestOf(best.value);
    },
    /**
     * Show the place for which the dialog is open. One that the list lacks is named only by the dialog's heading.
     * @param {Request} request
     */
    show({ act, step }) {
      list.replaceChildren(document.importNode(places(), true));
      list.value = `${act}:${step}`;
      row.hidden = !list.value;
      if (row.hidden) return;
      dialog.querySelector("#step-dialog-title")?.replaceChildren(row.dataset.stepPlace ?? "");
      dialog.querySelector(".step-heading")?.after(row);
    },
  };
}
