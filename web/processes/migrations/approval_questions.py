"""The migration page's questions about approvals that cases would pass, and about steps whose removal ends them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _

from saanphaen.engine import ApprovalChoice, MigrationPlan, MigrationVerdict
from saanphaen.web.processes.migrations.forms import APPROVAL_FIELD_PREFIX, BASIS_FIELD_PREFIX


@dataclass(frozen=True, slots=True)
class ApprovalQuestion:
    """A field that chooses what the cases do about one step. The empty option leaves them on their version."""

    field: str
    text: str
    chosen: str
    options: Mapping[str, str]
    basis_field: str  # It is empty unless a skip needs a legal basis.
    basis: str


def approval_questions(
    plan: MigrationPlan, verdicts: Sequence[MigrationVerdict], old: Mapping[str, str], new: Mapping[str, str]
) -> list[ApprovalQuestion]:
    """Return the open questions and those already answered. `old` and `new` are the step names of both versions."""
    steps = dict.fromkeys((*plan.approvals, *(step for verdict in verdicts for step in verdict.undecided_approvals)))
    protected = {*plan.legal_bases, *(step for verdict in verdicts for step in verdict.protected)}
    questions = []
    for step in steps:
        options = {str(ApprovalChoice.SKIP): _("Skip it, and record my name in the history")}
        if step in new:
            text = _(
                "Some cases are already past “%(step)s” and have not done it. What should they do?", step=new[step]
            )
            options = {str(ApprovalChoice.GO_BACK): _("Go back to it, and repeat the steps after it"), **options}
        else:
            text = _(
                "Without “%(step)s”, the cases that wait there may end at once. A case that has ended cannot go back. "
                "What should they do?",
                step=old[step],
            )
        options[""] = _("Stay on their version")
        questions.append(
            ApprovalQuestion(
                field=APPROVAL_FIELD_PREFIX + step,
                text=text,
                chosen=plan.approvals.get(step, ""),
                options=options,
                basis_field=BASIS_FIELD_PREFIX + step if step in protected else "",
                basis=plan.legal_bases.get(step, ""),
            )
        )
    return sorted(questions, key=lambda question: question.field)
