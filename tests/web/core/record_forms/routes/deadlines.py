"""The routes of due dates, escalation policies and holidays."""

from saanphaen.web.deadlines.due_dates.forms import OrderForm
from saanphaen.web.deadlines.escalation.forms import AssignmentForm, EditPolicyForm
from saanphaen.web.deadlines.holidays.forms import AnnouncedForm
from saanphaen.web.deadlines.overview.due_date import CauseForm
from tests.web.core.record_forms.routes import ADDS, NoOverwrite, OwnVersion, Versioned

PREVIEWED = OwnVersion("seen", "test_a_change_that_was_previewed_before_a_colleagues_is_previewed_again")

ANSWERS_REQUEST = NoOverwrite("Only the first answer to a request counts, and a due date only moves later.")

ROUTES = {
    "conversation.comment": ADDS,
    "conversation.ask": ADDS,
    "conversation.note": ADDS,
    "conversation.request_more_time": ADDS,
    "conversation.give_time": ANSWERS_REQUEST,
    "conversation.ask_back": ADDS,
    "conversation.give_back": ANSWERS_REQUEST,
    "conversation.decline": ANSWERS_REQUEST,
    "conversation.reassign": NoOverwrite("It gives an open task to another person, and the draft goes with it."),
    "deadlines.remind_owner": ADDS,
    "deadlines.give_cause": (Versioned(CauseForm, "test_a_cause_does_not_replace_the_one_that_a_colleague_gave"), ADDS),
    "due_dates.order": Versioned(OrderForm, "test_an_extension_does_not_replace_a_due_date_that_its_page_did_not_show"),
    "escalation.assign": Versioned(AssignmentForm, "test_an_assignment_from_an_older_table_is_shown_again"),
    "escalation.save": (
        Versioned(EditPolicyForm, "test_a_policy_does_not_replace_the_version_that_a_colleague_saved"),
        ADDS,
    ),
    "holidays.go_on": NoOverwrite("It continues to move due dates for a change that is already saved."),
    "holidays.add": OwnVersion("seen", "test_who_has_looked_at_another_calendar_looks_again"),
    "holidays.correct_submit": PREVIEWED,
    "holidays.withdraw_submit": PREVIEWED,
    "holidays.hours_submit": PREVIEWED,
    "holidays.file_submit": OwnVersion("revision", "test_a_correction_outdates_the_page_in_another_tab"),
    "holidays.announced_submit": Versioned(
        AnnouncedForm, "test_the_announced_period_does_not_replace_the_one_that_a_colleague_saved"
    ),
}
