"""The routes of the stakeholder register, invitations, committees and opinions."""

from saanphaen.web.participation.committees.forms import RescheduleForm, SeatsForm
from saanphaen.web.participation.committees.session_forms import AttendanceForm, ItemForm
from saanphaen.web.participation.invitations.forms import ArrivalForm, EmailForm, ReplyForm
from saanphaen.web.participation.opinions.forms import CorrectOpinionForm, ForumForm
from saanphaen.web.participation.opinions.topics.corrections import AnswerCorrectionForm
from saanphaen.web.participation.opinions.topics.forms import AssignmentForm, OfficePhonesForm
from saanphaen.web.participation.stakeholders.forms import EditOrganisationForm, QuotasForm
from tests.web.core.record_forms.routes import ADDS, CHANGES_STATE, NoOverwrite, OwnVersion, Versioned

_REGISTER = "test_older_forms_of_the_register_keep_a_colleagues_values"
_INVITEE = "test_an_older_page_does_not_replace_an_invitees_own_reply_or_address"
_ARRIVAL = "test_a_changed_reply_does_not_rename_a_representative_who_is_checked_in"
_MEETING = "test_older_forms_of_a_meeting_keep_a_colleagues_values"
_NOTES = "test_older_pages_do_not_replace_attendance_or_notes"
_TOPICS = "test_topics_are_renamed_merged_and_removed_and_a_reply_comes_after_the_end"
_NAME = "test_an_older_page_neither_renames_nor_reassigns_a_topic_unseen"
_IMPORT = NoOverwrite("It adds the new rows of a file, or takes back what that import added.")
_SORTS = NoOverwrite("It moves only opinions that are still unsorted, and says how many it skipped.")

ROUTES = {
    "stakeholders.create": ADDS,
    "stakeholders.save": Versioned(EditOrganisationForm, _REGISTER),
    "stakeholders.save_quotas": Versioned(QuotasForm, _REGISTER),
    "stakeholders.remove": NoOverwrite("It takes a whole entry off the register, and says that it erases the contact."),
    "stakeholders.read_file": ADDS,
    "stakeholders.apply": NoOverwrite("The import refuses a preview whose fingerprint no longer matches the register."),
    "stakeholders.choose": OwnVersion(
        "draft_version", "test_planning_names_who_is_missing_and_creates_no_work_for_invitees_without_accounts"
    ),
    "invitations.add": ADDS,
    "invitations.change": (
        Versioned(ReplyForm, _INVITEE),
        Versioned(EmailForm, _INVITEE),
        Versioned(ArrivalForm, _ARRIVAL),
    ),
    "invitations.arrive": NoOverwrite("It records who stands at the desk now, and answers with that person's state."),
    "invitations.walk_in": NoOverwrite("It adds or removes one visitor, and changes no stored value."),
    "invitations.save_list": OwnVersion("shown", "test_an_older_list_keeps_a_presence_that_the_desk_recorded"),
    "committees.new": ADDS,
    "committees.seats": Versioned(SeatsForm, _MEETING),
    "committees.schedule": Versioned(RescheduleForm, _MEETING),
    "committees.attendance": Versioned(AttendanceForm, _NOTES),
    "committees.item": Versioned(ItemForm, _NOTES),
    "committees.change": (
        OwnVersion("seen", "test_an_older_agenda_does_not_remove_an_item_with_a_colleagues_notes"),
        NoOverwrite("Its other buttons add or move an agenda item, or complete the meeting's step."),
    ),
    "opinions.save_forum": Versioned(ForumForm, "test_drafters_say_who_may_come_and_overwrite_no_colleague"),
    "opinions.key_in": ADDS,
    "opinions.correct_keyed": Versioned(
        CorrectOpinionForm, "test_a_keyed_opinion_counts_once_and_keeps_its_receipt_through_a_correction"
    ),
    "opinions.give_slips": ADDS,
    "opinions.list_submit": _IMPORT,
    "opinions.list_take": _IMPORT,
    "opinions.list_undo": _IMPORT,
    "opinions.judge": NoOverwrite("It acts only on opinions that are still in the state that the page listed."),
    "opinions.change_reasons": NoOverwrite("It adds or removes one template, which it names by its whole text."),
    "opinions.put": OwnVersion("opinion", "test_filters_find_and_only_what_was_shown_is_moved"),
    "opinions.by_object": _SORTS,
    "opinions.sort_page": _SORTS,
    "opinions.join_copies": _SORTS,
    "opinions.join_group": _SORTS,
    "opinions.undo_sorting": NoOverwrite("It takes out only what the named sorting put in and what is still there."),
    "opinions.compare_now": NoOverwrite("It computes similarities, which nobody enters."),
    "opinions.release_texts": OwnVersion(
        "seen-<id>", "test_only_what_was_read_is_released_and_it_can_be_withheld_after_publication"
    ),
    "opinions.publish": CHANGES_STATE,
    "opinions.rename": OwnVersion("seen_name", _NAME),
    "opinions.strike": NoOverwrite("It removes the typed words from the present texts, and keeps the rest of them."),
    "opinions.take_out": NoOverwrite("It moves only opinions that are still in the topic that the page showed."),
    "opinions.merge": OwnVersion("revision", _TOPICS),
    "opinions.remove": OwnVersion("revision", _TOPICS),
    "opinions.reply": OwnVersion("revision", _TOPICS),
    "opinions.correct_answer": Versioned(AnswerCorrectionForm, "test_a_repeat_or_a_colleagues_correction_does_no_harm"),
    "opinions.confirm_phones": Versioned(OfficePhonesForm, "test_only_a_confirmed_number_is_shown"),
    "opinions.move_published": NoOverwrite("It moves only opinions that are still in the topic that the page showed."),
    "opinions.give": Versioned(AssignmentForm, _NAME),
    "opinions.unassign": OwnVersion("position", "test_an_older_page_does_not_recall_a_topic_from_another_office"),
    "opinions.answer": OwnVersion("revision", "test_what_happened_meanwhile_is_shown_beside_what_was_typed"),
    "opinions.answer_single": NoOverwrite("It adds a topic, and refuses an opinion that has got one in the meantime."),
    "opinions.change_effects": OwnVersion(
        "revision", "test_a_reason_is_checked_and_masked_and_a_redaction_loses_no_effect"
    ),
}
