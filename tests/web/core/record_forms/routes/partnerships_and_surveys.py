"""The routes of partnerships and surveys."""

from saanphaen.web.participation.partnerships.forms import EditAgreementForm
from saanphaen.web.participation.surveys.forms import PeriodForm, QuestionForm, SettingsForm
from tests.web.core.record_forms.routes import ADDS, CHANGES_STATE, NoOverwrite, OwnVersion, Versioned

ROUTES = {
    "partnerships.new": ADDS,
    "partnerships.edit": Versioned(EditAgreementForm, "test_edits_to_different_cells_are_merged"),
    "partnerships.sign": CHANGES_STATE,
    "partnerships.deliver": OwnVersion("seen", "test_an_owner_records_help_in_kind_and_a_double_click_counts_once"),
    "partnerships.change_state": CHANGES_STATE,
    "partnerships.offer_list": NoOverwrite("It declines only the held offers up to the last one that the page showed."),
    "surveys.create": ADDS,
    "surveys.save_settings": Versioned(SettingsForm, "test_a_conflict_shows_both_values_and_keeps_what_was_typed"),
    "surveys.save_question": Versioned(QuestionForm, "test_a_form_that_does_not_merge_shows_every_change"),
    "surveys.set_period": Versioned(PeriodForm, "test_an_older_form_does_not_reopen_a_survey_that_a_colleague_closed"),
    "surveys.review": OwnVersion("shown", "test_an_older_page_does_not_delete_replies_that_were_held_later"),
    "surveys.make_need": ADDS,
    "surveys.delete": NoOverwrite("It deletes a whole survey on request, and refuses one that has replies."),
    "surveys.change_invitees": NoOverwrite("It adds invitees, or replaces a link, which nobody types."),
    "surveys.read_upload": ADDS,
    "surveys.apply": NoOverwrite("It adds replies. The import refuses a survey whose questions have changed."),
}
