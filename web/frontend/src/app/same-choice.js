// A select that gives the same answer to every `[data-question]` radio group. Each can still be changed
// separately. The select is hidden without JavaScript. Choosing from a select with `data-checks` checks
// the radio button with that ID.

export function startSameChoice() {
  const showCommonAnswer = () => {
    for (const list of document.querySelectorAll("[data-same-choice]")) {
      list.closest("[hidden]")?.removeAttribute("hidden");
      const answers = new Set(questions(list).map((question) => question.querySelector(":checked")?.value ?? ""));
      list.value = answers.size === 1 ? [...answers][0] : "";
    }
  };
  document.addEventListener("change", ({ target }) => {
    if (target.dataset.checks && target.value) document.getElementById(target.dataset.checks).checked = true;
    if (target.matches("[data-same-choice]") && target.value) {
      for (const question of questions(target)) question.querySelector(`[value="${target.value}"]`).checked = true;
    } else if (target.closest("[data-question]")) showCommonAnswer();
  });
  window.addEventListener("pageshow", showCommonAnswer); // Back restores the answers but not the select
}

const questions = (list) => [...list.form.querySelectorAll("[data-question]")];
