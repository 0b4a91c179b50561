"""The routes of process drafts, versions, running cases and tasks."""

from saanphaen.web.processes.editor.forms.form_properties import FormProperties
from saanphaen.web.processes.repairs.requests import ApprovalRuleForm
from saanphaen.web.processes.roles import RenameRoleForm
from tests.web.core.record_forms.routes import ADDS, CHANGES_STATE, OWN_DATA, READS, NoOverwrite, OwnVersion, Versioned

OWN_TEST_RUN = NoOverwrite("It changes only the sender's own trial of a draft.")

ROUTES = {
    "processes.draft_action": CHANGES_STATE,
    "processes.instance_action": CHANGES_STATE,
    "processes.scenario_action": OwnVersion("seen", "test_only_the_result_that_the_page_showed_is_accepted"),
    "processes.answer_repair_request": OwnVersion("revision", "test_who_approves_sees_what_would_happen_now"),
    "processes.begin_decision": OwnVersion("assigned", "test_a_step_gets_its_new_table_which_then_stays"),
    "processes.begin_draft": ADDS,
    "processes.begin_draft_test_run": OWN_TEST_RUN,
    "processes.begin_form": OwnVersion("assigned", "test_a_new_form_does_not_replace_a_colleagues_unseen"),
    "processes.carry_out_repair": OwnVersion("revision", "test_what_was_not_seen_is_not_done"),
    "processes.change_draft_files": OwnVersion("revision", "test_a_file_is_taken_out_and_that_is_undone"),
    "processes.change_steps": OwnVersion("seen", "test_a_stale_form_changes_nothing_and_keeps_what_was_typed"),
    "processes.choose": CHANGES_STATE,
    "processes.choose_system_answer": OWN_TEST_RUN,
    "processes.comment_on_draft": NoOverwrite("It adds a comment, or the answer to one that has none yet."),
    "processes.compare_meanwhile": READS,
    "processes.copy_draft": ADDS,
    "processes.create_role": ADDS,
    "processes.deploy_submit": ADDS,
    "processes.edit_step": NoOverwrite("The canvas saves the edit itself, and the list sends the draft's revision."),
    "processes.import_decisions": OwnVersion("revision", "test_an_older_list_neither_replaces_nor_removes_a_decision"),
    "processes.keep_scenario": NoOverwrite("It adds a scenario, and refuses a name that somebody else has used."),
    "processes.migrate": NoOverwrite("It moves only cases that still run on the version that the page showed."),
    "processes.move_back": CHANGES_STATE,
    "processes.name_form": Versioned(FormProperties, "test_older_form_settings_keep_a_colleagues_button_label"),
    "processes.name_role": Versioned(RenameRoleForm, "test_an_older_form_does_not_undo_a_new_role_name"),
    "processes.play_test_run": OWN_TEST_RUN,
    "processes.present_at_draft": OWN_DATA,
    "processes.preview_form": READS,
    "processes.propose_draft": CHANGES_STATE,
    "processes.put_back": ADDS,
    "processes.remove_decision": OwnVersion("revision", "test_an_older_list_neither_replaces_nor_removes_a_decision"),
    "processes.remove_form": OwnVersion("revision", "test_a_form_that_a_colleague_has_changed_is_not_removed_unseen"),
    "processes.save_condition": OwnVersion("seen", "test_an_older_page_neither_replaces_nor_undoes_a_condition"),
    "processes.save_decision": OwnVersion("began", "test_who_comes_late_overwrites_nothing_and_sees_both_at_the_cell"),
    "processes.save_draft": OwnVersion("revision", "test_a_stale_save_names_who_was_faster_and_mine_becomes_a_copy"),
    "processes.save_form": OwnVersion("began", "test_who_comes_late_overwrites_nothing_and_sees_the_difference"),
    "processes.save_repair_rule": Versioned(
        ApprovalRuleForm, "test_an_older_rule_form_does_not_drop_what_a_colleague_has_added"
    ),
    "processes.save_step": OwnVersion(
        "began", "test_a_step_keeps_what_she_did_not_touch_and_shows_both_where_both_did"
    ),
    "processes.save_translations": OwnVersion(
        "-before", "test_a_stale_page_shows_a_colleagues_translation_of_the_same_text"
    ),
    "processes.start": ADDS,
    "processes.tell_drawn": READS,
    "processes.undo_test_run_steps": OWN_TEST_RUN,
    "processes.undo_migration": CHANGES_STATE,
    "processes.undo_step": OwnVersion("revision", "test_an_older_page_neither_replaces_nor_undoes_a_condition"),
    "tasks.claim": CHANGES_STATE,
    "tasks.complete": OwnVersion("draft_version", "test_two_windows_are_joined_and_sending_waits_for_a_true_choice"),
    "tasks.draft": OwnVersion("draft_version", "test_a_stale_draft_shows_the_difference_and_loses_nothing"),
    "tasks.hand_over": NoOverwrite("It gives an open task to a colleague, and the task's draft goes with it."),
    "tasks.make_correction": OwnVersion(
        "decision", "test_a_record_is_corrected_in_the_words_of_its_body_until_the_next_has_acted"
    ),
    "tasks.release": NoOverwrite("Only the holder or an administrator releases a task, and its draft stays with it."),
    "tasks.unite": CHANGES_STATE,
}
