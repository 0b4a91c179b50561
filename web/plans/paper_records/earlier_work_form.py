"""The form for the stages of a plan that were done before the office adopted the application.

A second person confirms the record, and sees the description that this module registers. `earlier_command` prefills the
form from a previous request.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.record_forms import Group, PastDay, Text, Upload
from saanphaen.web.core.text.formatting import date_time, long_date
from saanphaen.web.organization.approvals.descriptions import CommandDescription, describes
from saanphaen.web.organization.approvals.forms import ApprovalForm, earlier_command
from saanphaen.web.plans.attachments.personal_data import attachment_concerns
from saanphaen.web.plans.paper_records.letter_fields import MAX_NUMBER_LENGTH, RECENT_PAST, plan_url
from saanphaen.workflows.plans.paper_records.before_adoption import STAGES_REQUIRING_FILE, DoneStage, RecordEarlierWork
from saanphaen.workflows.plans.paper_records.errors import StageMissing

_STAGE_LABELS: Final = {
    "review_decision": _l("The committee decided to revise the plan"),
    "work_plan": _l("The work was planned and assigned"),
    "data_returns": _l("The agencies' data was collected"),
    "analysis": _l("The area was analysed"),
    "survey": _l("The public was surveyed"),
    "cluster_inputs": _l("The provinces' input was collected"),
    "consolidate": _l("The projects were consolidated"),
    "draft": _l("The plan was drafted"),
    "consultation": _l("The consultative meeting was held"),
    "committee": _l("The committee approved the plan"),
    "submission": _l("The plan was signed and submitted"),
}
_FILE_LABELS: Final = {
    "review_decision": _l("Minutes of the meeting"),
    "survey": _l("Survey report, if there is one"),
    "draft": _l("The draft plan book"),
    "consultation": _l("Minutes of the meeting"),
    "committee": _l("Minutes of the meeting"),
    "submission": _l("Scan of the letter"),
}
_AMENDED_BOOK_FIELD: Final = "amended_book"


class EarlierWorkForm(ApprovalForm):
    """A section for each stage that can still be recorded."""

    def __init__(self, read: Reading, stages: Sequence[str]) -> None:
        super().__init__()
        self.stages = stages
        for stage in stages:
            self._add_section(stage)
        if earlier := earlier_command(read, RecordEarlierWork):
            self.initial[_AMENDED_BOOK_FIELD] = earlier.amended_book
            for done in earlier.stages:
                parts = {"date": done.done_on, "reference": done.reference, "file": done.file}
                self.initial |= {f"{done.stage}_{part}": value for part, value in parts.items()}

    def command(self, plan_key: str, edition_hash: str) -> RecordEarlierWork:
        """Return the command of a valid form. Raises `StageMissing` for evidence without a date."""
        done = []
        book = self.values.get(_AMENDED_BOOK_FIELD)
        for stage in self.stages:
            reference = self.values.get(f"{stage}_reference", "")
            file = self.values.get(f"{stage}_file")
            if date := self.values[f"{stage}_date"]:
                done.append(DoneStage(stage, date, reference, file))
            elif reference or file or (book and stage == "committee"):
                raise StageMissing(field=f"{stage}_date")
        return RecordEarlierWork(plan_key, tuple(done), edition_hash, book)

    def _add_section(self, stage: str) -> None:
        group = Group(_STAGE_LABELS[stage])
        # `one_of` keeps a field that is only sometimes required from being labelled as optional.
        self.add(
            f"{stage}_date", PastDay(_("Actual date"), required=False, within=RECENT_PAST, one_of=True, group=group)
        )
        if stage in _FILE_LABELS:
            self.add(f"{stage}_file", Upload(_FILE_LABELS[stage], required=False, photographs=stage != "draft"))
        if stage == "committee":
            label = _("The plan book that the committee approved, if it was amended")
            self.add(_AMENDED_BOOK_FIELD, Upload(label, required=False, photographs=False))
        if stage == "submission":
            number = Text(_("Letter number"), limit=MAX_NUMBER_LENGTH, required=False, one_of=True, group=group)
            self.add(f"{stage}_reference", number)
        elif stage not in STAGES_REQUIRING_FILE:
            label = _("Evidence, such as the number of an order or the title of a report")
            self.add(f"{stage}_reference", Text(label, limit=300, required=False, one_of=True, group=group))


def _describe(read: Reading, command: RecordEarlierWork) -> CommandDescription:
    facts = []
    for stage in command.stages:
        parts = (long_date(stage.done_on), stage.reference, stage.file.name if stage.file else "")
        facts.append((str(_STAGE_LABELS[stage.stage]), " · ".join(filter(None, parts))))
    if command.amended_book is not None:
        facts.append((_("The plan book that the committee approved, if it was amended"), command.amended_book.name))
    if files := command.affected_files(read):
        lines = (f"{file.name} · {date_time(file.uploaded_at)}" for file in files)
        facts.append((_("Files now in the plan"), "\n".join(lines)))
    return CommandDescription(
        facts,
        _("When you confirm, these stages are marked as done before adoption and the next task opens."),
        result_url=plan_url("plans.plan", command.plan_key),
        form_url=plan_url("paper_records.earlier_work", command.plan_key),
        warnings=[concern for book in command.books() for concern in attachment_concerns(read, book)],
    )


describes(RecordEarlierWork, _l("Work done before adoption"), _describe)
