// @ts-check
// Adapts the step dialog to another place in the diagram. The inputs stay, so nothing that was entered is lost.

const CONDITIONS = "[data-setting=only_if]";

/** @type {(parent: ParentNode, selector: string) => HTMLSelectElement | null} */
const findList = (parent, selector) => parent.querySelector(`select${selector}`);

/**
 * Give a list the options of another. A choice that is no longer offered stays, and the server explains its refusal.
 * @param {HTMLSelectElement | null} list
 * @param {HTMLSelectElement | null} offered
 */
function offer(list, offered) {
  if (!list || !offered) return;
  const [chosen] = list.selectedOptions;
  const options = [...offered.options].map(({ text, value }) => new Option(text, value));
  const isKept = chosen && !options.some(({ value }) => value === chosen.value);
  list.replaceChildren(...options, ...(isKept ? [chosen] : []));
  if (chosen) list.value = chosen.value;
}

/**
 * Offer the subjects of the other place, and keep the rows that were entered.
 * @param {Element} fields
 * @param {DocumentFragment} other
 */
function adaptConditions(fields, other) {
  const rows = [...fields.querySelectorAll(`${CONDITIONS} > .step-row`)];
  const conditions = other.querySelector(CONDITIONS);
  if (!conditions && rows.length) return;
  fields.querySelector(CONDITIONS)?.parentElement?.remove();
  if (!conditions?.parentElement) return;
  const blankRow = /** @type {HTMLTemplateElement} */ (conditions.querySelector("template")).content;
  for (const row of rows) offer(findList(row, "[data-column=subject]"), findList(blankRow, "[data-column=subject]"));
  conditions.prepend(...rows);
  fields.querySelector("[data-setting=due]")?.parentElement?.before(conditions.parentElement);
}

/**
 * Replace the options that depend on the place. The return target follows the place until the user chooses one.
 * @param {Element} fields The dialog's present fields.
 * @param {string} html The blank fields for the other place.
 */
export function adaptToPlace(fields, html) {
  const other = document.createRange().createContextualFragment(html);
  offer(findList(fields, "[name=role]"), findList(other, "[name=role]"));
  for (const name of ["if_late", "late_role"]) offer(findList(fields, `[name=${name}]`), findList(other, `[name=${name}]`));
  const returns = findList(fields, "[name=return_to]");
  if (!returns?.dataset.chosen) returns?.replaceChildren();
  offer(returns, findList(other, "[name=return_to]"));
  adaptConditions(fields, other);
}
