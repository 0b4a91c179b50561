"""The form for a letter that reports the decisions of national bodies (committees) on a plan.

A second person confirms the record, and sees the description that this module registers. `earlier_command` prefills the
form from a previous request.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.record_forms import Choice, FormField, Group, LongText, PastDay, PlannedDay, Text
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.labels import BODIES, label
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.organization.approvals.descriptions import CommandDescription, describes
from saanphaen.web.organization.approvals.forms import ApprovalForm, earlier_command
from saanphaen.web.plans.paper_records.letter_fields import (
    MAX_COPIED_TEXT_LENGTH,
    MAX_NUMBER_LENGTH,
    RECENT_PAST,
    letter_facts,
    letter_from_form,
    letter_values,
    plan_url,
    scan_field,
)
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.paper_records.errors import PaperIncomplete
from saanphaen.workflows.plans.paper_records.external_decisions import (
    SCREENING_LETTER,
    RecordDecisions,
    ReportedDecision,
    outcome_labels_for_body,
    remaining_review_bodies,
)
from saanphaen.workflows.plans.states import ADVANCING_OUTCOMES

# The fields of each body's section, in the order of the fields of `ReportedDecision`.
_SECTION_FIELDS = ("outcome", "date", "observations", "reason", "meeting")


class DecisionsForm(ApprovalForm):
    """A letter, with a section for each body that has not passed the plan yet."""

    document_number = Text(_l("Letter number"), limit=MAX_NUMBER_LENGTH)
    document_date = PastDay(_l("Date of the letter"), within=RECENT_PAST)
    scan = scan_field()
    fix_by = PlannedDay(
        _l("Deadline for corrections"),
        required=False,
        within={"earliest": limit_years_from_today(-5), "latest": limit_years_from_today(2)},
        folded=True,
    )

    def __init__(self, read: Reading, document: Document) -> None:
        earlier = earlier_command(read, RecordDecisions)
        super().__init__(
            _values(earlier) if earlier else {"document_number": SCREENING_LETTER.get()(read.session, document)}
        )
        for body in remaining_review_bodies(document):
            self._add_section(body, outcome_labels_for_body(read.session, document, body))

    def command(self, task: Task) -> RecordDecisions:
        """Return the command of a valid form. Raises `PaperIncomplete` for a section that is partly filled in."""
        reported = []
        for body in DecisionBody:
            answers = {part: self.values.get(f"{body}_{part}") for part in _SECTION_FIELDS}
            if not any(answers.values()):
                continue
            if missing := [part for part in ("outcome", "date") if not answers[part]]:
                raise PaperIncomplete(field=f"{body}_{missing[0]}")
            outcome, *details = (self.values[f"{body}_{part}"] for part in _SECTION_FIELDS)
            reported.append(ReportedDecision(body, DecisionOutcome(outcome), *details))
        return RecordDecisions(task.id, letter_from_form(self), tuple(reported), self.fix_by)

    def _add_section(self, body: DecisionBody, outcome_labels: Mapping[DecisionOutcome, str]) -> None:
        group = Group(label(BODIES, body))
        outcomes = {str(outcome): translated(outcome_label) for outcome, outcome_label in outcome_labels.items()}
        # `one_of` keeps a field that is only sometimes required from being labelled as optional.
        fields: dict[str, FormField[Any]] = {
            "outcome": Choice(_("Outcome"), outcomes, required=False, one_of=True),
            "date": PastDay(_("Date of the decision"), required=False, within=RECENT_PAST, one_of=True),
            "meeting": Text(_("Meeting number"), limit=40, required=False),
            "observations": LongText(_("Observations, one per line"), limit=MAX_COPIED_TEXT_LENGTH, required=False),
            "reason": LongText(
                _("Reason, if the plan did not pass"), limit=MAX_COPIED_TEXT_LENGTH, required=False, one_of=True
            ),
        }
        for part, field in fields.items():
            field.group = group
            self.add(f"{body}_{part}", field)


def _values(command: RecordDecisions) -> dict[str, object]:
    values = {**letter_values(command.letter), "fix_by": command.fix_by}
    for decision in command.decisions:
        answers = (
            str(decision.outcome),
            decision.decided_on,
            decision.observations,
            decision.reason,
            decision.meeting_no,
        )
        values |= {f"{decision.body}_{part}": value for part, value in zip(_SECTION_FIELDS, answers, strict=True)}
    return values


def _describe(read: Reading, command: RecordDecisions) -> CommandDescription:
    document = get_document(read.session, read.tasks.get(command.task_id).business_key or "")
    facts = letter_facts(command.letter)
    for decision in command.decisions:
        outcome_label = outcome_labels_for_body(read.session, document, decision.body)[decision.outcome]
        details = (
            (_("Meeting number"), decision.meeting_no),
            (_("Reason"), decision.reason),
            (_("Remarks"), decision.observations),
        )
        lines = [
            f"{translated(outcome_label)} · {long_date(decision.decided_on)}",
            *(f"{name}: {detail}" for name, detail in details if detail),
        ]
        facts.append((str(label(BODIES, decision.body)), "\n".join(lines)))
    if command.fix_by is not None:
        facts.append((_("Deadline for corrections"), long_date(command.fix_by)))
    return CommandDescription(
        facts,
        _effect(command.decisions[-1]),
        result_url=plan_url("plans.plan", document.plan_key),
        form_url=plan_url("paper_records.record", document.plan_key, command.task_id),
    )


def _effect(last: ReportedDecision) -> str:
    if last.outcome in {DecisionOutcome.RETURN, DecisionOutcome.REJECT}:
        return str(_("When you confirm, the plan goes back to its planners."))
    if last.body is DecisionBody.CABINET and last.outcome in ADVANCING_OUTCOMES:
        return str(_("When you confirm, the plan can be announced."))
    return str(_("When you confirm, the plan waits for the next letter."))


describes(RecordDecisions, _l("Decisions received by letter"), _describe)
