"""The routes of accounts, staffing, substitutes and confirmations."""

from saanphaen.web.organization.staffing.office_forms import ClosingForm, EditOfficeForm
from saanphaen.web.organization.staffing.staff_members.forms import DepartureForm, PersonForm, TermForm
from saanphaen.web.organization.substitutes.views import RuleForm
from tests.web.core.record_forms.routes import ADDS, CHANGES_STATE, OWN_DATA, READS, NoOverwrite, OwnVersion, Versioned

CREDENTIALS = NoOverwrite("It issues or ends sessions, links, credentials or blocks, and replaces nothing typed.")
OFFICE_TEST = "test_an_office_keeps_what_both_have_corrected_and_is_not_opened_by_closing_it_twice"

ROUTES = {
    "first_steps.colleague": ADDS,
    "accounts.sign_in_submit": OWN_DATA,
    "accounts.second_step_submit": OWN_DATA,
    "accounts.sign_out": OWN_DATA,
    "accounts.capacity": OWN_DATA,
    "accounts.demo_switch": OWN_DATA,
    "with_provider.start": OWN_DATA,
    "beginning.go_on": OWN_DATA,
    "forgotten.ask": OWN_DATA,
    "own_sessions.end": OWN_DATA,
    "own_password.change": OWN_DATA,
    "own_password.confirm_submit": OWN_DATA,
    "own_identities.tie": OWN_DATA,
    "own_identities.take_off": OWN_DATA,
    "own_identities.confirm": OWN_DATA,
    "own_factor.set_up_submit": OWN_DATA,
    "own_factor.new_codes": OWN_DATA,
    "own_factor.turn_off": OWN_DATA,
    "inviting.send": CREDENTIALS,
    "users.end_sessions": CREDENTIALS,
    "users.reset_second_factor": CREDENTIALS,
    "users.take_identity_off": CREDENTIALS,
    "users.send_link": CREDENTIALS,
    "users.clear_waiting": CREDENTIALS,
    "users.clear_bucket": CREDENTIALS,
    "users.set_closed": NoOverwrite(
        "It sets the state that its button names, and every earlier reason stays on record."
    ),
    "staffing.change": (ADDS, CHANGES_STATE),
    "staffing.go": NoOverwrite("It adds an absence, and can shorten only one of the sender's own."),
    "staffing.back": NoOverwrite("It ends only an absence of the sender's own."),
    "staffing.change_office": (Versioned(EditOfficeForm, OFFICE_TEST), Versioned(ClosingForm, OFFICE_TEST), ADDS),
    "staffing.create_office": ADDS,
    "staffing.withdraw": CHANGES_STATE,
    "staffing.confirm_address": NoOverwrite("It is refused unless the address is the one that the page showed."),
    "staffing.invite_again": NoOverwrite("It only replaces the link of an account that was never used."),
    "staffing.request_factor_reset": ADDS,
    "staffing.list_submit": NoOverwrite("It stores a file for a preview, and changes nothing in the register."),
    "staffing.list_change": OwnVersion("revision", "test_a_correction_outdates_the_page_in_another_tab"),
    "staffing.follow": OwnVersion("vacant", "test_a_page_that_showed_a_vacancy_ends_nobodys_term"),
    "staffing.add_member": NoOverwrite(
        "It adds a term, and ends the person's other terms only if the sender chooses that."
    ),
    "staffing.found_people": READS,
    "staffing.change_person": (
        Versioned(PersonForm, "test_of_the_same_field_both_are_shown_and_nothing_is_lost"),
        Versioned(TermForm, "test_title_and_last_day_of_a_position_do_not_undo_each_other"),
        Versioned(DepartureForm, "test_a_last_day_does_not_replace_the_one_that_a_colleague_recorded"),
        NoOverwrite("A transfer or an undo acts on the term that it names, and types no value over another."),
    ),
    "substitutes.change": Versioned(RuleForm, "test_an_older_page_does_not_replace_a_rule_that_begins_later"),
    "confirmations.confirm": OwnVersion(
        "seen", "test_a_book_that_was_uploaded_after_the_page_was_opened_is_shown_first"
    ),
    "confirmations.refuse": CHANGES_STATE,
    "confirmations.withdraw": CHANGES_STATE,
}
