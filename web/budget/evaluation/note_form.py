"""The form for one note of an evaluation: a judgement of a development issue, or a lesson for the next plan."""

from __future__ import annotations

from collections.abc import Mapping

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.budget.evaluation import labels
from saanphaen.web.budget.evaluation.page import EvaluationView
from saanphaen.web.core.record_forms import Choice, EditForm, LongText
from saanphaen.workflows.budget.evaluation import commands
from saanphaen.workflows.budget.evaluation.figures import OVERALL
from saanphaen.workflows.budget.evaluation.models import EvaluationNote
from saanphaen.workflows.budget.ledger.command_support import MAX_TEXT
from saanphaen.workflows.core.names.short_names import short_names


class NoteForm(EditForm[EvaluationNote | None]):
    """Writes, changes or removes a note. A judgement's key is that of its issue."""

    about: Choice[str] = Choice(_l("Lesson about"))
    text = LongText(_l("Evaluators’ judgement"), limit=MAX_TEXT, height=5)

    def __init__(self, view: EvaluationView, key: str, *, is_lesson: bool) -> None:
        self.scope = view.scope
        self.key = key
        self.is_lesson = is_lesson
        evaluation_notes = (note for note in view.notes if note.evaluation is view.evaluation)
        note = next((note for note in evaluation_notes if (note.key, note.is_lesson) == (key, is_lesson)), None)
        super().__init__(note)
        if note:
            self.change("text", required=False, hint=_("To remove it, save it without text."))
        if is_lesson:
            self.change("about", choices=_subjects(view, note))
            self.change("text", label=_("What should the next plan keep or do differently?"))
        else:
            self.omit("about")

    @override
    def values_of(self, note: EvaluationNote | None, /) -> Mapping[str, object]:
        return {} if note and note.text else {"about": OVERALL, "text": ""}

    @override
    def lock(self, uow: UnitOfWork) -> EvaluationNote | None:
        return commands.lock_note(uow, self.scope, self.key, is_lesson=self.is_lesson)

    def save(self, uow: UnitOfWork) -> bool:
        """Save the note. Return whether anything changed."""
        if self.is_lesson:
            return commands.save_lesson(uow, self.scope, self.key, self.about, self.text) is not None
        return commands.save_judgement(uow, self.scope, self.key, self.text)


def _subjects(view: EvaluationView, note: EvaluationNote | None) -> dict[str, str]:
    figures = view.figures
    kinds = {
        _("Development issue"): {issue.key: labels.issue_name(issue.name) for issue in figures.issues},
        _("Indicator"): {indicator.key: indicator.name for indicator in figures.indicators},
        _("Project"): {project.key: project.name for project in figures.projects},
    }
    subjects = {OVERALL: str(_("The whole evaluation"))}
    for kind, names in kinds.items():
        short = short_names(names.values())
        subjects |= {key: f"{kind}: {short[name]}" for key, name in names.items()}
    if note:
        subjects.setdefault(note.about, labels.subject(note))
    return subjects
