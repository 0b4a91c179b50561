"""The errors with which a survey command is rejected."""

from __future__ import annotations

from collections.abc import Sequence
from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class SurveyNotFound(DomainError):
    """Expected a survey, question or result that exists and that the user may see.

    The survey, question or result does not exist, or the user may not see it.
    """

    code = "survey_not_found"
    status = HTTPStatus.NOT_FOUND


class SurveyChanged(DomainError):
    """Expected the revision that the page showed, but somebody has changed the survey."""

    code = "survey_changed"
    status = HTTPStatus.CONFLICT
    user_message = N_("Someone else has changed this survey. Check it and save again.")


class SettingsInvalid(DomainError):
    """Expected a title of up to 200 characters, an introduction of up to 2,000, and a group size from 3 to 100."""

    code = "survey_settings_invalid"
    user_message = N_(
        "Enter a title of up to 200 characters, a note of up to 2,000, and a smallest group from 3 to 100."
    )


class QuestionInvalid(DomainError):
    """Expected a question with a text and, unless it asks for free text, up to 60 different options."""

    code = "survey_question_invalid"
    user_message = N_(
        "A question needs a text, and a choice needs 1 to 60 different options. Keep each within 500 characters."
    )


class QuestionCount(DomainError):
    """Expected 1 to 100 questions with different texts."""

    code = "survey_question_count"
    user_message = N_("A survey needs 1 to 100 different questions. Add, remove or reword a question.")


class AlreadyAnswered(DomainError):
    """Expected a change that keeps the meaning of the existing replies."""

    code = "survey_already_answered"
    user_message = N_("People have already answered. You can only correct the wording, and add options at the end.")


class OptionsReworded(DomainError):
    """Expected a confirmation that the reworded options of an answered question keep their meaning."""

    code = "survey_options_reworded"
    user_message = N_(
        "People have already answered. Their answers will count for the new wording, so check that each option keeps "
        "its meaning."
    )

    def __init__(self, rewordings: Sequence[tuple[str, str]], version: str) -> None:
        super().__init__(field="options")
        self.rewordings = rewordings
        self.version = version  # the value that confirms exactly these rewordings


class LastDayPassed(DomainError):
    """Expected today or a later day as the last day."""

    code = "survey_last_day_passed"
    user_message = N_("The last day has passed. Choose today or a later day.")


class SurveyClosed(DomainError):
    """Expected a survey that is open for replies."""

    code = "survey_closed"
    user_message = N_("This survey has closed, so your answers were not recorded.")


class ColumnRepeated(DomainError):
    """Expected at most one column for the district, for the sector and for each question."""

    code = "survey_column_repeated"
    user_message = N_("Two columns are imported as the same thing. Change or skip one of them.")


class ColumnUndecided(DomainError):
    """Expected a decision on a column whose heading is either a new question or rewords one of the survey's."""

    code = "survey_column_undecided"
    user_message = N_(
        "The survey does not know a heading of this file. Choose the question that it rewords, or add a question."
    )


class RepeatsUndecided(DomainError):
    """Expected a decision on the rows of a file that look like replies from an earlier import."""

    code = "survey_repeats_undecided"
    user_message = N_("Choose what to do with the rows that look like imported replies.")


class ImportedMeanwhile(DomainError):
    """Expected a file whose rows are in no survey, but another import has stored some since the upload."""

    code = "survey_imported_meanwhile"
    status = HTTPStatus.CONFLICT
    user_message = N_(
        "Since you uploaded this file, another import has created a survey with its replies. "
        "Upload the file again to add only the new rows to that survey."
    )


class NoDraftPlan(DomainError):
    """Expected a development plan that the unit is writing."""

    code = "survey_no_plan"
    user_message = N_("No development plan is being written. Start the plan first.")


class QuestionRemoved(DomainError):
    """Somebody has removed the question that is being saved."""

    code = "survey_question_removed"
    status = HTTPStatus.CONFLICT
    user_message = N_(
        "Somebody else has removed this question. Your text is below, and you can add it as a new question."
    )


class HeldRepliesChanged(DomainError):
    """More replies have been held since the page showed their number."""

    code = "survey_held_changed"
    status = HTTPStatus.CONFLICT
    user_message = N_("More replies have arrived from this network. Check their number, and decide again.")


class LinkAlreadyUsed(DomainError):
    """Expected an invitee that has not replied yet."""

    code = "survey_link_used"
    status = HTTPStatus.CONFLICT
    user_message = N_(
        "This link has already been used, so these answers were not recorded. They are still below, and you can send"
        " them as a reply of your own."
    )
