"""The forms for a survey's settings, its questions and its period."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import asdict, replace
from itertools import zip_longest
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.inputs import Button, Code, Parameter, RecordId
from saanphaen.web.core.record_forms import (
    Checkbox,
    Choice,
    EditForm,
    Form,
    Group,
    Lines,
    LongText,
    PlannedDay,
    Text,
    WholeNumber,
)
from saanphaen.web.participation.surveys.labels import KINDS
from saanphaen.workflows.core.places.calendar_areas import proposed_due_day
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.participation.surveys.commands import GROUP_SIZES, MAX_TITLE, lock_survey
from saanphaen.workflows.participation.surveys.errors import QuestionRemoved
from saanphaen.workflows.participation.surveys.models import Survey
from saanphaen.workflows.participation.surveys.queries import get_question
from saanphaen.workflows.participation.surveys.questions import (
    MAX_ANSWER_LENGTH,
    MAX_LABEL_LENGTH,
    MAX_OPTIONS,
    QuestionKind,
    SurveyQuestion,
)
from saanphaen.workflows.participation.surveys.scales import SCORES

_USUAL_PERIOD: Final = dt.timedelta(days=30)
_SCORE_KEYS: Final = tuple(f"score_{number}" for number in range(1, MAX_OPTIONS + 1))


class SurveyForm(EditForm[Survey]):
    """A form that edits a part of a survey."""

    @override
    def lock(self, uow: UnitOfWork) -> Survey:
        return lock_survey(uow, self.record.id)


class SettingsForm(SurveyForm):
    """The texts above the questions, and the protection of small groups."""

    title = Text(_l("Survey title"), limit=MAX_TITLE)
    introduction = LongText(_l("Note to respondents"), limit=MAX_ANSWER_LENGTH, required=False, height=3)
    smallest_group = WholeNumber(
        _l("Smallest group shown in results"),
        within=GROUP_SIZES,
        hint=_l("The default of 5 people is provisional. We know of no rule that sets it."),
    )


class QuestionForm(SurveyForm):
    """The form for one question. The key 0 means a new question."""

    merges = False  # The options belong to the wording and the type of the question.

    text = Text(_l("Question"), limit=MAX_LABEL_LENGTH)
    kind = Choice(_l("Type of answer"), KINDS, required=False, one_of=True, empty=QuestionKind.SINGLE)
    options = Lines(
        _l("Options, one per line"),
        limit=MAX_OPTIONS * (MAX_LABEL_LENGTH + 1),
        required=False,
        one_of=True,
        height=11,
        hint=_l(
            "Leave a rating empty for five levels. Its scores are proposed when you save, "
            "and you can change them here. "
            "Keep the order once paper forms are printed."
        ),
    )
    has_other = Checkbox(_l("Offer “Other” with a text box"))
    position = WholeNumber(_l("Question number"), required=False, one_of=True)
    # confirms that the reworded options keep their meaning
    same_meaning = Parameter(str)
    remove = Button()
    # saves a question that a colleague has removed as a new one
    add_again = Button()

    def __init__(self, survey: Survey, key: int) -> None:
        self.key = key
        self.is_removed = self._is_removed_from(survey)
        self._question = get_question(survey, key) if key and not self.is_removed else None
        super().__init__(survey, None if key else {"position": len(survey.questions) + 1})
        if self._question:
            self._add_scores(self._question)

    def _add_scores(self, question: SurveyQuestion) -> None:
        group = Group(_l("Scores (leave one empty to keep that answer out of the average)"))
        for key, option in zip(_SCORE_KEYS, question.options if question.scores else (), strict=False):
            self.add(key, WholeNumber(option, required=False, one_of=True, within=SCORES, group=group))

    @override
    def values_of(self, survey: Survey, /) -> Mapping[str, object]:
        if not self.key or self.is_removed:
            return {**asdict(SurveyQuestion(0, "", QuestionKind.SINGLE)), "position": None}
        question = get_question(survey, self.key)
        scores = dict(zip_longest(_SCORE_KEYS, question.scores))
        return {**asdict(question), **scores, "position": survey.questions.index(question) + 1}

    @override
    def check(self, _read: Reading, /) -> None:
        # Options that the question had before are dropped with its type, but newly typed ones must not vanish.
        if self.kind == QuestionKind.TEXT and not set(self.options) <= set(self._stored["options"]):
            self.add_error("options", _("A written answer has no options. Remove them, or choose another type."))

    @override
    def prepare(self, uow: UnitOfWork) -> None:
        self.is_removed = self._is_removed_from(self.lock(uow))
        if not self.is_removed:
            super().prepare(uow)
        elif not self.add_again:
            raise QuestionRemoved

    def _is_removed_from(self, survey: Survey) -> bool:
        """Return whether the submitted page showed a question that has since been removed."""
        return self._is_sent() and self.key not in {0, *(question.key for question in survey.questions)}

    def question(self) -> SurveyQuestion:
        """Return the question as it was entered."""
        key = 0 if self.is_removed else self.key
        question = SurveyQuestion(key, tidy(self.text), self.kind, self.options, self.has_other)
        if not (self._question and self._question.scores):
            return question
        # The score fields belong to the options that the page showed.
        scores = tuple(self.values[field] for field in _SCORE_KEYS if field in self.fields)
        return replace(question, options=self._question.options, scores=scores).with_options(self.options)


class PeriodForm(SurveyForm):
    """The last day of a survey. A survey that is not open gets a suggestion."""

    # the same prefix for input names as in task forms
    name_prefix = "v:"
    merges = False  # Saving opens the survey, so a colleague's closing day must not be merged in silently.

    last_day = PlannedDay(
        _l("Last day for replies"), within={"earliest": limit_years_from_today(0), "latest": limit_years_from_today(2)}
    )
    close = Button()

    def __init__(self, read: Reading, survey: Survey) -> None:
        self.now = read.now
        if survey.is_open(read.now):
            super().__init__(survey)
        else:
            super().__init__(survey, {"last_day": proposed_due_day(read.session, survey.unit, read.now, _USUAL_PERIOD)})

    @override
    def state_of(self, survey: Survey, /) -> object:
        return survey.is_open(self.now)


class NeedForm(Form):
    """Adds a result, or one written answer, to the plan as a need."""

    name = Text(
        _l("Problem or need"),
        limit=MAX_LABEL_LENGTH,
        required=False,
        hint=_l("The survey, the question and the figures are added as its source."),
    )
    district = Code()
    answer = Code()
    option = RecordId()
    invited = Parameter(lambda text: text == "1", default=False)
