"""The routes of action plans, the ledger, project changes, monitoring and evaluation."""

from saanphaen.web.budget.action_plans.ministries.forms import AnswerForm
from saanphaen.web.budget.action_plans.overview.envelope_form import EnvelopeForm
from saanphaen.web.budget.contracts.forms import AmendContractForm
from saanphaen.web.budget.evaluation.note_form import NoteForm
from saanphaen.web.budget.ledger.project_form import ProjectForm
from saanphaen.web.budget.ledger.schedule_page import ScheduleForm
from saanphaen.web.budget.monitoring.indicators.forms import ActualForm
from saanphaen.web.budget.monitoring.spending.forms import TargetsForm
from saanphaen.web.budget.monitoring.visits.forms import CorrectVisitForm
from saanphaen.web.budget.monitoring.year_end.forms import ExtensionForm, LeftoverForm
from tests.web.core.record_forms.routes import ADDS, CHANGES_STATE, NoOverwrite, OwnVersion, Versioned
from tests.web.core.record_forms.routes.imports import PREVIEWED

_ACTION_PLANS = {
    "action_plans.create": ADDS,
    "action_plans.save_envelope": Versioned(
        EnvelopeForm, "test_an_older_form_shows_a_colleagues_envelope_and_keeps_it"
    ),
    "proposals.save": OwnVersion("seen", "test_an_older_request_form_keeps_a_colleagues_value"),
    "proposals.change_many": (
        OwnVersion("was:<uid>", "test_an_older_list_does_not_replace_a_colleagues_ministry"),
        NoOverwrite("Its other choices set one of two values, add evidence, or withdraw proposals that undo restores."),
    ),
    "proposals.adopt_source": NoOverwrite("It moves to the newest sealed edition of the plan, which nobody chooses."),
    "proposals.pick_projects": ADDS,
    "action_rules.answer": NoOverwrite("It answers only the projects that are still unanswered."),
    "action_rules.override": NoOverwrite("It adds or withdraws an override, and refuses to replace a colleague's."),
    "action_rules.adopt": OwnVersion("version", "test_a_table_edited_in_the_grid_applies_once_it_is_adopted"),
    "ranking.move": OwnVersion("version", "test_of_two_simultaneous_moves_one_is_saved_and_the_other_is_refused"),
    "ranking.change": OwnVersion("version", "test_the_secretary_cuts_drops_and_undoes_without_touching_other_money"),
    "ranking.undo": NoOverwrite("It undoes the sender's own step, unless somebody has changed the same values since."),
    "screening.save": OwnVersion("revision", "test_the_grid_takes_a_range_with_exceptions_and_keeps_corrections"),
    "screening.read_file": ADDS,
    "screening.apply": PREVIEWED,
    "objections.add": ADDS,
    "objections.raise_objection": ADDS,
    "objections.record_reply": CHANGES_STATE,
    "ministry_answers.record": Versioned(AnswerForm, "test_an_answer_does_not_replace_a_colleagues_unseen"),
}
_LEDGER = {
    "budget.correct": Versioned(ProjectForm, "test_an_older_project_form_keeps_a_colleagues_code"),
    "budget.schedule": Versioned(ScheduleForm, "test_an_extension_needs_a_letter_and_keeps_the_original_end"),
    "budget.record": OwnVersion("revision", "test_letters_add_up_and_can_be_corrected_or_withdrawn"),
    "withdrawals.submit": CHANGES_STATE,
    "budget_statements.read_file": ADDS,
    "budget_statements.apply": PREVIEWED,
    "budget_statements.confirm": OwnVersion("seen", "test_a_pool_is_matched_and_corrected_with_one_save"),
    "budget_statements.save_split": OwnVersion("version", "test_bad_input_is_explained_and_kept"),
    "budget_statements.add_project": ADDS,
    "lapsing.chase": CHANGES_STATE,
    "project_changes.new": OwnVersion("seen", "test_an_old_form_does_not_silently_revert_a_change"),
    "project_changes.record": CHANGES_STATE,
    "project_changes.lower_compensation": CHANGES_STATE,
}
_MONITORING = {
    "spending.save_targets": Versioned(TargetsForm, "test_an_older_targets_form_keeps_a_colleagues_target"),
    "spending.read_file": ADDS,
    "spending.apply": PREVIEWED,
    "progress_sheet.read_file": ADDS,
    "progress_sheet.apply": PREVIEWED,
    "progress.record": OwnVersion("seen", "test_an_older_report_form_keeps_a_colleagues_values"),
    "progress.frequency": NoOverwrite("It sets one of two frequencies, so two people who change it agree."),
    "plan_indicators.record": Versioned(ActualForm, "test_an_actual_value_does_not_replace_a_colleagues_unseen"),
    "signals.decide": OwnVersion("seen", "test_postponed_and_dismissed_warnings_stay_quiet"),
    "contracts.record": ADDS,
    "contracts.amend": Versioned(AmendContractForm, "test_an_older_contract_form_shows_a_colleagues_value"),
    "contracts.cancel": CHANGES_STATE,
    "visits.record": ADDS,
    "visits.correct": Versioned(CorrectVisitForm, "test_an_older_correction_of_a_visit_keeps_a_colleagues_changes"),
    "visits.follow_up": NoOverwrite("It assigns the first follow-up task of a visit, and refuses a second one."),
    "visits.report_photo": ADDS,
    "visits.upload": ADDS,
    "visits.review": OwnVersion("seen", "test_an_older_page_does_not_replace_a_colleagues_caption"),
    "year_end.settle": OwnVersion("seen", "test_an_older_year_end_list_is_not_recorded"),
    "year_end.extend": Versioned(ExtensionForm, "test_an_older_extension_form_shows_a_colleagues_last_day"),
    "year_end.release": Versioned(LeftoverForm, "test_an_older_form_shows_both_totals_before_it_changes_a_release"),
    "delivery_releases.release": OwnVersion(
        "previewed", "test_only_the_previewed_snapshot_is_public_until_it_is_withdrawn"
    ),
}
_EVALUATION = {
    "evaluation.save": Versioned(NoteForm, "test_no_text_is_lost_in_a_conflict"),
    "evaluation.conclude": CHANGES_STATE,
    "previous_plan.answer": OwnVersion("seen", "test_the_next_plan_opens_with_results_and_lessons"),
    "previous_plan.chapter": NoOverwrite("It replaces only the lines that the system wrote into the chapter."),
}

ROUTES = _ACTION_PLANS | _LEDGER | _MONITORING | _EVALUATION
