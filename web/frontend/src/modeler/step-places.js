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
 * @param {(request: Request) => Promise<unknown>} reopen Loads the dialog's fields for another place.
 */
export function startStepPlaces(map, dialog, reopen) {
  const row = /** @type {HTMLElement} */ (dialog.querySelector("[data-step-place]"));
  const list = /** @type {HTMLSelectElement} */ (row.querySelector("select"));
  const places = () => /** @type {HTMLTemplateElement} */ (map.querySelector("[data-places]")).content;
  const controls = () => /** @type {HTMLInputElement[]} */ ([...dialog.querySelectorAll("form :is(input, select, textarea)[name]:not([data-column], [name=return_to])")]);

  // Conditions and returns depend on the place. Everything else that was entered is kept.
  list.addEventListener("change", async () => {
    const entered = new Map(controls().map(({ name, value, checked }) => [name, { value, checked }]));
    await reopen(requestOf(list.value));
    for (const control of controls()) {
      const earlier = entered.get(control.name);
      const isOffered = !(control instanceof HTMLSelectElement) || [...control.options].some(({ value }) => value === earlier?.value);
      if (earlier && isOffered) Object.assign(control, earlier);
    }
    controls()[0]?.dispatchEvent(new Event("input", { bubbles: true }));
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
