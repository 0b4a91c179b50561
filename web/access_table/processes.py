"""Who gets which answer at the addresses of processes: versions, drafts, trials, runs and their repairs."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.access_table.terms import ADMINISTRATORS, OVERSEERS, SIGNED_IN, Answer, Route, managed_lines, page_lines

PROCESSES: Final = (
    Route("GET", "processes.index", _l("The deployed processes"), page_lines(OVERSEERS)),
    Route("GET", "processes.version", _l("A version of a process"), managed_lines(who=OVERSEERS)),
    Route(
        "GET", "processes.standing", _l("Where the running plans of a version stand"), managed_lines(who=OVERSEERS)
    ),
    Route("GET", "processes.plans_at_step", _l("The running plans at a step"), managed_lines(who=OVERSEERS)),
    Route("GET", "processes.diagram", _l("The diagram of a version"), managed_lines(who=OVERSEERS)),
    Route("GET", "processes.file", _l("A file of a version"), managed_lines(who=OVERSEERS)),
    Route("GET", "processes.archive", _l("All files of a version"), managed_lines(who=OVERSEERS)),
    Route("GET", "processes.compare", _l("Two versions of a process compared"), managed_lines(who=OVERSEERS)),
    Route("GET", "processes.undone", _l("What going back to an earlier version changes"), managed_lines()),
    Route("POST", "processes.put_back", _l("Propose to go back to an earlier version"), managed_lines()),
    Route("GET", "processes.deploy", _l("The form for a new version"), page_lines(ADMINISTRATORS)),
    Route("POST", "processes.deploy_submit", _l("Propose a new version by its files"), page_lines(ADMINISTRATORS)),
    Route("GET", "processes.drafts", _l("The drafts of processes"), page_lines(ADMINISTRATORS)),
    Route("POST", "processes.begin_draft", _l("Begin a draft"), page_lines(ADMINISTRATORS)),
    Route("GET", "processes.draft", _l("A draft with what the check says"), managed_lines()),
    Route("GET", "processes.held_back", _l("Running plans that could not go over to a draft"), managed_lines()),
    Route("GET", "processes.edit_draft", _l("The editor of diagrams"), managed_lines()),
    Route("GET", "processes.draft_steps", _l("The steps of a draft as a list"), managed_lines()),
    Route("GET", "processes.draft_step", _l("A step of a draft"), managed_lines()),
    Route("POST", "processes.save_step", _l("Say who does a step, and until when"), managed_lines()),
    Route("GET", "processes.draft_condition", _l("When a way of a draft is taken"), managed_lines()),
    Route("POST", "processes.save_condition", _l("Say when a way is taken"), managed_lines()),
    Route("POST", "processes.change_steps", _l("Add, move, connect or take out steps"), managed_lines()),
    Route("POST", "processes.undo_step", _l("Undo the latest change from the list"), managed_lines()),
    Route("GET", "processes.draft_forms", _l("The forms of a draft"), managed_lines()),
    Route("GET", "processes.draft_form", _l("A form of a draft, and how people see it"), managed_lines()),
    Route("POST", "processes.begin_form", _l("Begin a form"), managed_lines()),
    Route("POST", "processes.save_form", _l("Change the fields of a form"), managed_lines()),
    Route("POST", "processes.name_form", _l("Give a form another name"), managed_lines()),
    Route("POST", "processes.preview_form", _l("Try a form out"), managed_lines()),
    Route(
        "POST", "processes.remove_form", _l("Take a form out of a draft"), managed_lines(answer=Answer.CHECKED)
    ),
    Route("GET", "processes.draft_decisions", _l("The decisions of a draft"), managed_lines()),
    Route("GET", "processes.draft_decision", _l("The table of a decision"), managed_lines()),
    Route("GET", "processes.decision_file", _l("A decision file of a draft"), managed_lines()),
    Route("POST", "processes.begin_decision", _l("Begin a table"), managed_lines()),
    Route("POST", "processes.save_decision", _l("Change or try the table of a decision"), managed_lines()),
    Route("POST", "processes.import_decisions", _l("Take decisions of other tools into a draft"), managed_lines()),
    Route(
        "POST", "processes.remove_decision", _l("Take a decision out of a draft"),
        managed_lines(answer=Answer.CHECKED),
    ),
    Route("GET", "processes.draft_archive", _l("All files of a draft"), managed_lines()),
    Route("GET", "processes.draft_diagram", _l("The diagram of a draft"), managed_lines()),
    Route("POST", "processes.present_at_draft", _l("Who else has a draft open"), managed_lines()),
    Route("POST", "processes.save_draft", _l("Keep what was drawn"), managed_lines()),
    Route("GET", "processes.new_matter", _l("Start a new matter"), page_lines(SIGNED_IN)),
    Route("POST", "processes.start", _l("Start this matter"), page_lines(SIGNED_IN, answer=Answer.CHECKED)),
    Route("GET", "processes.roles", _l("Names of roles"), page_lines(ADMINISTRATORS)),
    Route("GET", "processes.role", _l("What uses a role, and its name"), managed_lines()),
    Route("POST", "processes.name_role", _l("Rename the role"), managed_lines()),
    Route("GET", "processes.draft_comments", _l("Comments at steps"), managed_lines()),
    Route("POST", "processes.comment_on_draft", _l("Pin a comment to a step, or answer one"), managed_lines()),
    Route("POST", "processes.tell_drawn", _l("What a change of a diagram does"), managed_lines()),
    Route("POST", "processes.compare_meanwhile", _l("What two drew on a draft at the same time"), managed_lines()),
    Route("POST", "processes.copy_draft", _l("Keep what was drawn as a draft of its own"), managed_lines()),
    Route("POST", "processes.propose_draft", _l("Propose a draft to a second person"), managed_lines()),
    Route("POST", "processes.act_on_draft", _l("Approve, return, take back or lay aside a draft"), managed_lines()),
    Route("GET", "processes.migration", _l("Where running plans can go"), managed_lines()),
    Route(
        "POST", "processes.migrate", _l("Move running plans to another version"),
        managed_lines(answer=Answer.CHECKED),
    ),
    Route("GET", "processes.moved", _l("What has become of plans that were moved"), managed_lines()),
    Route("POST", "processes.move_back", _l("Take back the move of many plans"), managed_lines()),
    Route("POST", "processes.undo_migration", _l("Take the move of a plan back"), managed_lines()),
    Route("GET", "processes.try_draft", _l("The own trial of a draft"), managed_lines()),
    Route("POST", "processes.begin_draft_trial", _l("Begin a trial of a draft"), managed_lines()),
    Route("POST", "processes.play_trial", _l("Answer, wait or take a message in the own trial"), managed_lines()),
    Route("GET", "processes.system_answer", _l("What the system answers in the own trial"), managed_lines()),
    Route("POST", "processes.choose_system_answer", _l("Choose what the system answers there"), managed_lines()),
    Route("POST", "processes.turn_trial_back", _l("Take back what was done in the own trial"), managed_lines()),
    Route("POST", "processes.keep_scenario", _l("Keep the own trial as a scenario of the draft"), managed_lines()),
    Route("POST", "processes.act_on_scenarios", _l("Play, accept or remove scenarios of a draft"), managed_lines()),
    Route("GET", "processes.instance", _l("A run of a process"), managed_lines(who=OVERSEERS)),
    Route("POST", "processes.act_on_instance", _l("Pause a run, let it go on, or end it"), managed_lines()),
    Route("POST", "processes.choose", _l("Begin optional work of a run"), managed_lines()),
    Route("GET", "processes.repair", _l("What can be done to put a run right"), managed_lines()),
    Route(
        "POST", "processes.carry_out_repair", _l("Put a run right, or see what would come of it"),
        managed_lines(),
    ),
    Route("GET", "processes.repair_requests", _l("Repairs that were asked for"), page_lines(OVERSEERS)),
    Route(
        "POST", "processes.save_repair_rule", _l("Say when a second person is asked"),
        page_lines(ADMINISTRATORS),
    ),
    Route("GET", "processes.repair_request", _l("A repair that was asked for"), managed_lines(who=OVERSEERS)),
    Route("POST", "processes.answer_repair_request", _l("Approve, refuse or take back a repair"), managed_lines()),
)  # fmt: skip
