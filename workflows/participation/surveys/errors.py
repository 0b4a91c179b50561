"""The errors with which a survey command is rejected."""

from __future__ import annotations

from collections.abc import Sequence

from workflows.core.errors import DomainError


class SurveyNotFound(DomainError):
    """Expected a survey, question or result that exists and that the user may see.

    The survey, question or result does not exist, or the user may not see it.
    """

    code = "survey_not_found"


class SurveyChanged(DomainError):
    """Expected the revision that the page showed, but somebody has changed the survey."""

    code = "survey_changed"


class SettingsInvalid(DomainError):
    """Expected a title of up to 200 characters, an introduction of up to 2,000, and a group size from 3 to 100."""

    code = "survey_settings_invalid"


class QuestionInvalid(DomainError):
    """Expected a question with a text and, unless it asks for free text, up to 60 different options."""

    code = "survey_question_invalid"


class QuestionCount(DomainError):
    """Expected 1 to 100 questions with different texts."""

    code = "survey_question_count"


class AlreadyAnswered(DomainError):
    """Expected a change that keeps the meaning of the existing replies."""

    code = "survey_already_answered"


class OptionsReworded(DomainError):
    """Expected a confirmation that the reworded options of an answered question keep their meaning."""

    code = "survey_options_reworded"

    def __init__(self, rewordings: Sequence[tuple[str, str]], version: str) -> None:
        super().__init__(field="options")
        self.rewordings = rewordings
        self.version = version  # the value that confirms exactly these rewordings


class LastDayPassed(DomainError):
    """Expected today or a later day as the last day."""

    code = "survey_last_day_passed"


class SurveyClosed(DomainError):
    """Expected a survey that is open for replies."""

    code = "survey_closed"


class ColumnRepeated(DomainError):
    """Expected at most one column for the district, for the sector and for each question."""

    code = "survey_column_repeated"


class NoDraftPlan(DomainError):
    """Expected a development plan that the unit is writing."""

    code = "survey_no_plan"


class QuestionRemoved(DomainError):
    """Somebody has removed the question that is being saved."""

    code = "survey_question_removed"


class HeldRepliesChanged(DomainError):
    """More replies have been held since the page showed their number."""

    code = "survey_held_changed"
