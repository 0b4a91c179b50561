"""Applies one outcome to all undecided rows of a list, which the user then reviews.

Each row holds a committee's decision on one plan, and its remarks ("observations").
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.bulk_entry.pasting import Filled, OptionsOf
from saanphaen.web.core.task_forms.decisions import DECISION, OBSERVATIONS, is_outcomes_list
from saanphaen.web.core.task_forms.field_tree import FieldNode, Tree
from saanphaen.web.core.task_forms.values import RawInputs
from saanphaen.workflows.plans.states import REQUIRED_FIELD_BY_OUTCOME

OUTCOME: Final = "all"
"""The input name suffix for the outcome that applies to all rows."""
REMARKS: Final = "all-observations"
SET: Final = "set-all"
"""The input name suffix of the button that applies the outcome."""
REPLACE: Final = "replace"
"""The value of the button that also overwrites existing outcomes."""


def apply_outcome_to_all(tree: Tree, typed: RawInputs, options: OptionsOf) -> tuple[RawInputs, dict[str, Filled]]:
    """Return the inputs with the common outcome applied, and the result for each list by node ID.

    Whichever button was pressed, the user sees the result before it is recorded. Rows keep an existing outcome unless
    the user pressed the replace button.
    """
    inputs: dict[str, Sequence[str]] = dict(typed)
    results: dict[str, Filled] = {}
    for node in tree.walk():
        if node.row or not is_outcomes_list(node.field):
            continue
        name = node.field.name
        pressed = inputs.pop(f"{name}:{SET}", ())
        if pressed or _input_text(inputs, f"{name}:{OUTCOME}") or _input_text(inputs, f"{name}:{REMARKS}"):
            results[node.id] = _apply_outcome(node, inputs, options, replaces=REPLACE in pressed)
    return inputs, results


def _apply_outcome(node: FieldNode, inputs: dict[str, Sequence[str]], options: OptionsOf, *, replaces: bool) -> Filled:
    name = node.field.name
    code = _input_text(inputs, f"{name}:{OUTCOME}")
    remarks = _input_text(inputs, f"{name}:{REMARKS}")
    offered = options(next(child for child in node.field.children if child.key == DECISION))
    chosen = next((option for option in offered if option.code == code), None)
    if (
        chosen is None or REQUIRED_FIELD_BY_OUTCOME.get(code) == "comment"
    ):  # Outcomes that need a reason are set per plan.
        return Filled(_("Choose the outcome for all first, then apply it to the rows."), (), is_done=False)
    rows = [{child.field.key: child.field.name for child in row.children} for row in node.children]
    target_rows = [row for row in rows if replaces or not _input_text(inputs, row[DECISION])]
    for row in target_rows:
        inputs[row[DECISION]] = [code]
        if remarks and OBSERVATIONS in row and remarks not in _input_text(inputs, row[OBSERVATIONS]):
            inputs[row[OBSERVATIONS]] = ["\n".join(filter(None, [_input_text(inputs, row[OBSERVATIONS]), remarks]))]
    if not target_rows:
        message = _("Every plan has an outcome already; nothing was changed. Empty “One outcome for all” to continue.")
        return Filled(message, (), is_done=False)
    del inputs[f"{name}:{OUTCOME}"]
    inputs.pop(f"{name}:{REMARKS}", None)
    message = _(
        "“%(outcome)s” has been applied to %(count)s of %(all)s plans. Nothing is recorded until you review and "
        "submit.",
        outcome=chosen.label,
        count=len(target_rows),
        all=len(rows),
    )
    return Filled(message, ())


def _input_text(typed: RawInputs, name: str) -> str:
    return "".join(typed.get(name, ())[:1]).strip()
