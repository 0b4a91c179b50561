"""The routes of plans: cycles, files, checks, letters, paper records, projects and chapters."""

from saanphaen.web.plans.checks.alignment_form import AlignmentForm
from saanphaen.web.plans.documents.letterhead_form import LetterheadForm
from saanphaen.web.plans.writing.baseline_form import BaselineForm
from saanphaen.web.plans.writing.offices import AssignmentForm
from tests.web.core.record_forms.routes import ADDS, CHANGES_STATE, OWN_DATA, READS, NoOverwrite, OwnVersion, Versioned
from tests.web.core.record_forms.routes.imports import PREVIEWED

PRINTS = NoOverwrite("It orders or waives a print, and keeps every earlier one.")
ASKS = NoOverwrite("It asks to record a letter once, and the command refuses work that is already done.")

ROUTES = {
    "cycles.create": ADDS,
    "cycles.join": ADDS,
    "cycles.open_intake": CHANGES_STATE,
    "cycles.reschedule_submit": OwnVersion("effects", "test_what_is_confirmed_is_what_was_seen"),
    "required_files.save": OwnVersion("was:", "test_an_older_page_does_not_replace_a_colleagues_rule"),
    "findings.align": Versioned(AlignmentForm, "test_an_older_page_keeps_a_colleagues_reason_for_a_link"),
    "findings.answer": OwnVersion("seen", "test_an_older_page_does_not_withdraw_a_colleagues_explanation"),
    "findings.fix_cause": OwnVersion("seen", "test_a_colleagues_edits_are_never_overwritten"),
    "findings.match_names": NoOverwrite("It links only names that are still unmatched."),
    "findings.pin": NoOverwrite("It adds a remark or removes one by its id. Remarks cannot be edited."),
    "findings.save_funders": OwnVersion("shown-", "test_an_older_page_does_not_replace_a_colleagues_funder"),
    "findings.save_rules": OwnVersion("was:", "test_an_older_page_does_not_replace_a_colleagues_rule"),
    "paper_records.allow_signatures": NoOverwrite(
        "The signer's button states a yes or no, and there is no other value."
    ),
    "paper_records.closing_order": NoOverwrite("It adds an order, which can only shorten the present comment period."),
    "paper_records.earlier_work": ASKS,
    "paper_records.record": ASKS,
    "corrections.add": ASKS,
    "seals.add": ADDS,
    "seals.withdraw": CHANGES_STATE,
    "documents.check_seal": READS,
    "documents.add_font": ADDS,
    "documents.ask_book": PRINTS,
    "documents.ask_forms": PRINTS,
    "documents.retry_printing": PRINTS,
    "documents.renew_letter": PRINTS,
    "documents.save": OwnVersion("seen", "test_a_new_version_waits_until_a_colleagues_version_is_seen"),
    "documents.save_letterhead": Versioned(LetterheadForm, "test_an_older_letterhead_form_keeps_a_colleagues_changes"),
    "plan_exchange.import_file": ASKS,
    "plan_exchange.index": ADDS,
    "plan_exchange.record_sent": ASKS,
    "plans.files.begin": CHANGES_STATE,
    "plans.files.remove": NoOverwrite("It removes a file by its id, and a replaced file has another id."),
    "plans.files.upload": NoOverwrite(
        "It refuses to replace a chosen file that is already replaced. A file of the same kind and name is replaced "
        "without a question, and the next page says so."
    ),
    "plans.remarks.carry": CHANGES_STATE,
    "plans.remarks.close": CHANGES_STATE,
    "plans.publication.index": NoOverwrite("It refuses a decision on a file that has changed or is already decided."),
    "plans.publication.replace": NoOverwrite("It refuses to replace a file other than the one that the page showed."),
    "plans.returns.attach": ADDS,
    "plans.returns.detach": NoOverwrite("It removes one file from the task that the sender has claimed."),
    "plans.withholding.change": NoOverwrite("It adds an entry to a file's history, unless the file is in that state."),
    "projects.add": ADDS,
    "projects.answer_offer": NoOverwrite(
        "The command refuses an offer whose turn is not the one that the page showed."
    ),
    "projects.answer_proposals": NoOverwrite("The command refuses all proposals if one changed since it was shown."),
    "projects.assign_set": Versioned(AssignmentForm, "test_an_older_form_does_not_replace_a_colleagues_assignment"),
    "projects.change_many": OwnVersion("token", "test_a_preview_is_applied_once_and_only_while_it_is_current"),
    "projects.change_set": OwnVersion("revision", "test_an_older_form_does_not_rename_a_set_again"),
    "projects.end_call": NoOverwrite("It ends the offices' tasks, and keeps their drafts and proposals."),
    "projects.explain_disagreement": ADDS,
    "projects.invite_offices": NoOverwrite("It starts new tasks, and a replaced task stays in the history."),
    "projects.list_submit": READS,
    "projects.list_take": OwnVersion(
        "seen", "test_a_list_is_previewed_by_cell_taken_and_the_rest_comes_back_to_be_sent_again"
    ),
    "projects.mark_offer": NoOverwrite(
        "The command refuses a remedy if the amounts are not those that the page showed."
    ),
    "projects.remove": OwnVersion("revision", "test_two_who_write_at_once_lose_nothing"),
    "projects.save": OwnVersion("base", "test_two_who_write_at_once_lose_nothing"),
    "projects.save_grid": OwnVersion("base:", "test_simultaneous_edits_are_merged_by_cell"),
    "projects.seek_duplicates": READS,
    "projects.send_offers": NoOverwrite(
        "It seals the present projects as new offers, and earlier offers stay on record."
    ),
    "projects.send_to_call": NoOverwrite("It seals drafts as new revisions, and earlier revisions stay on record."),
    "projects.start_intake": ADDS,
    "projects.text_submit": READS,
    "projects.text_take": OwnVersion("seen", "test_a_document_is_previewed_taken_and_taken_anew_around_what_was_typed"),
    "references.upload_tree": PREVIEWED,
    "registration.send": NoOverwrite("It adds a plan. A plan that it supersedes stays on record."),
    "writing.add": ADDS,
    "writing.arrange": NoOverwrite("It moves one part to the place that was chosen, and changes none of its values."),
    "writing.assign": Versioned(AssignmentForm, "test_an_older_form_does_not_replace_a_colleagues_assignment"),
    "writing.baseline": Versioned(
        BaselineForm, "test_an_older_page_does_not_replace_a_baseline_that_a_colleague_has_typed"
    ),
    "writing.begin": ADDS,
    "writing.comment": ADDS,
    "writing.copy_project": ADDS,
    "writing.draft_chapters": NoOverwrite("It appends to the present text of chapters."),
    "writing.present": OWN_DATA,
    "writing.remove": OwnVersion("revision", "test_a_plan_begins_with_chapters_that_are_looked_at_ordered_and_removed"),
    "writing.save": OwnVersion("base", "test_two_writers_merge_by_paragraph_and_see_both_versions_of_the_same"),
    "writing.seen": NoOverwrite("It marks parts as reviewed, and changes none of their values."),
    "writing.settle": CHANGES_STATE,
    "writing.undo": OwnVersion("answer", "test_own_changes_are_undone_and_never_silently_over_a_later_one"),
    "writing.upload_image": ADDS,
}
