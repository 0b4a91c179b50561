// One choice for many questions that have the same answers: it sets them all, and each can still be answered otherwise.
// The questions are `[data-question]` with radio buttons; the list is hidden where no script runs.
// A list with `data-checks` belongs to the radio button with that id, and choosing from it selects the button.

export function startSameChoice() {
  const show = () => {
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
    } else if (target.closest("[data-question]")) show();
  });
  window.addEventListener("pageshow", show); // back in the history the browser restores answers, not what they have in common
}

const questions = (list) => [...list.form.querySelectorAll("[data-question]")];
