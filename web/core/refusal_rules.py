"""The rule behind each refusal of the domain and the engine, by its code: what is in the way, and what to do."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

RULES: Final[Mapping[str, LazyString]] = {
    "already_requested": _l("Another record of this is waiting. Confirm, return or withdraw that one first."),
    "body_works_here": _l("This body works in this system and records its own work. Ask it to do so."),
    "date_in_future": _l("This date is in the future. Check the day and the year."),
    "date_out_of_order": _l("This date is before the previous event, on %(limit)s. Check both dates."),
    "evidence_missing": _l("This stage needs evidence. Attach the file."),
    "letter_recorded_already": _l("A letter with this number is already on record for this plan. Check the number."),
    "letter_required": _l("Record the letter to complete this task."),
    "not_before_adoption": _l("This date is not before adoption, on %(limit)s. Do later stages in their own tasks."),
    "outcome_not_possible": _l("This body cannot decide after the plan was returned or postponed. Check the outcomes."),
    "paper_incomplete": _l("This is needed for the record. Copy it from the paper."),
    "plan_moved_on": _l("The plan has changed, is paused or is at another step. Check the page of the plan."),
    "process_blocked": _l("An added or failing step is in the way. Record the earlier stages, then do that step."),
    "refusal_note_required": _l("Say what needs correcting, in at most 1,000 characters."),
    "stage_missing": _l("Enter the date of this stage. Every stage up to the last finished one needs its date."),
    "wet_signatures_off": _l("The signer has not allowed signatures on paper. Ask them to allow it or to sign online."),
    "observation_required": _l(
        "An outcome “with observations” needs at least one observation. Write it, or choose another outcome."
    ),
    "input_too_late": _l("The cluster has signed: this input cannot go into this edition. Keep it for the next one."),
    "giving_refused": _l(
        "Choose an office of the list and a day from today on. Once the answers are closed, none is asked."
    ),
    "groups_unanswered": _l(
        "Some topics of your office have no answer yet. Answer them, or tick that they go back and say why."
    ),
    "opinion_refused": _l("An opinion needs its text, of at most 5,000 signs. Correct it, and send again."),
    "keying_refused": _l("Choose way and sector, and type a day of the last two years, such as 14/11/2569."),
    "withholding_refused": _l("To withhold, choose a ground and write a reason of at most 1,000 signs."),
    "opinion_changed": _l("Somebody has changed this opinion meanwhile. Look at it, and save again."),
    "round_not_open": _l("This round takes no more opinions: its answers are closed. Keep them for the next round."),
    "window_open": _l("The public may still send opinions. Go on when the last day that it was promised is over."),
    "effects_missing": _l(
        "Something accepted has no effect to show in the edition that was sent. Name it in the register, "
        "send the amended edition, or change the answer."
    ),
    "effect_refused": _l(
        "Choose what the draft really has, or write at most 1,000 signs. Only an accepted topic has effects, up to 20."
    ),
    "nothing_struck": _l("Copy 2 to 100 signs that stand in this topic, and not its whole reason."),
    "round_at_work": _l("This round is still at work. Publish it by its task."),
    "answers_final": _l("This round has ended, so its answers do not change any more."),
    "group_refused": _l("A topic needs a name of at most 300 signs. Correct it, and save again."),
    "answer_refused": _l(
        "An answer needs its result, a reason of at most 5,000 signs and, where it is passed on, the office."
    ),
    "only_a_template": _l("A template or the name of the result is no reason yet. Say why, in your own words."),
    "reason_template_refused": _l("A template has at most 500 signs, and a unit at most 30. Correct it or remove one."),
    "opinions_not_chosen": _l("Choose the opinions, and choose or name the topic that they go into."),
    "group_changed": _l("Somebody has changed this topic or its opinions meanwhile. Look at it, and save again."),
    "opinions_unanswered": _l("Some opinions are held or have no answer yet. Settle them in the register first."),
    "nothing_sent": _l("No edition has been sent to be decided on. Return the plan, so that its writers send one."),
    "reason_required": _l("This outcome needs its reason."),
    "note_required": _l("This change needs its reason. Write it, and send again."),
    "calendar_refused": _l("Every step needs its date. Fill in those that are missing."),
    "proof_required": _l("Say where and how the remark is answered."),
    "edition_cannot_answer": _l(
        "This edition was sent back or is older than a remark, so it cannot answer it. "
        "Send a later edition, or carry the remark on with a reason."
    ),
    "observation_closed": _l("Somebody has closed this remark already; their proof stands."),
    "observation_not_due": _l("This remark is no longer due here. Answer it in the edition in which it is due."),
    "edition_frozen": _l("This edition has been sent on and does not change any more. Begin a new edition."),
    "not_uploaded": _l(
        "The system writes this file from the content of the plan, so it cannot be replaced or removed. Change "
        "the content instead."
    ),
    "content_refused": _l("A field cannot hold what was entered. Correct it, and save again."),
    "content_misplaced": _l("This part of the plan cannot stand there. Choose another place."),
    "content_has_parts": _l("Other parts of the plan stand below this one. Move them, or remove them with it."),
    "content_too_large": _l("The plan cannot hold more parts. Remove those that are no longer needed."),
    "registration_unit": _l("Choose a province or cluster that plans in this installation."),
    "registration_period": _l("Enter a period of four or five years of the Buddhist era, such as 2566-2570."),
    "registration_period_taken": _l(
        "The unit already has a plan for these years. Correct the period, or choose the registration that this one "
        "supersedes."
    ),
    "registration_future": _l("The approval date is in the future. Enter the date that the letter gives."),
    "registration_after_adoption": _l(
        "Only a plan approved before the unit started using this system can be registered. Correct the date, or "
        "record the approval in a planning cycle."
    ),
    "registration_dates_out_of_order": _l(
        "The approval must fall within the period or the three fiscal years before it. Correct the date or the period."
    ),
    "registration_letter": _l("Enter the number of the approval letter, in at most 200 characters."),
    "registration_letter_repeated": _l(
        "This letter is already registered. Correct its number, or choose the registration that this one supersedes."
    ),
    "registration_scan": _l("Attach a scan of the approval letter."),
    "registration_book": _l("Attach the plan book as a PDF or a text document."),
    "registration_supersedes": _l("Choose a registration that has not been superseded."),
    "registration_rows": _l(
        "Some rows have no name or are marked for removal. Complete or delete them, and attach the list again."
    ),
    "nothing_offered": _l("Tick the projects that are to be offered."),
    "gain_untold": _l("Say what the provinces gain together by these projects."),
    "no_answer_chosen": _l("Choose what you decide."),
    "offer_nameless": _l("A project without a name cannot be offered. Name it first."),
    "too_many_offers": _l("The province has made as many offers to this plan as it can. Offer fewer projects."),
    "offer_changed": _l("This offer was answered, withdrawn or sent anew meanwhile. Look at how it stands now."),
    "offer_not_admitted": _l(
        "This offer came after the closing. It can go into the plan once its addendum is taken in."
    ),
    "offer_in_the_plan": _l("The project that was made of this offer is still in the plan. Remove it first."),
    "nothing_to_merge_into": _l("Choose the project of this plan into which it is merged."),
    "content_begun": _l("This plan has content already. Go on with that."),
    "stale_revision": _l("Somebody has changed this part meanwhile. Compare both texts, and save again."),
    "findings_block": _l("The content has findings that block this step. They are listed above the button."),
    "comments_open": _l("Comments on the content are still open. Settle them first; the link is above the button."),
    "comment_refused": _l("A comment needs some words, and neither it nor its answer has more than 2,000 characters."),
    "owner_refused": _l("Choose from the list who is to see to the comment."),
    "too_many_comments": _l("This plan cannot take more open comments. Settle some first."),
    "comment_settled": _l("Somebody has settled this comment meanwhile. To add to it, write a new one."),
    "part_handed_in": _l("Your office has handed this part in. It can only be read now."),
    "finding_gone": _l("This finding was mended, changed or answered meanwhile. Look at the list as it is now."),
    "node_refused": _l("This target cannot be chosen for the plan. Choose one from the list."),
    "tree_refused": _l("This file is no tree of codes. Correct it, and import it again."),
    "nothing_to_pin": _l("Remarks are pinned only while a national body decides on a plan with content."),
    "too_many_pins": _l("This edition cannot take more remarks. Join some of them."),
    "seal_broken": _l("This content is no longer the one that was sent on. Ask the operator to restore a backup."),
    "plan_closed": _l("The work on this plan has ended, so nothing in it can be changed."),
    "not_correctable": _l("Somebody has gone on from this decision, or has corrected it. Look at what stands now."),
    "request_answered": _l("This request has been answered or taken back. Look at what stands now."),
    "own_work": _l("Nobody signs what they have written. Hand the task over to somebody else."),
    "period_refused": _l("The last day must not be before the first. Correct one of them."),
    "position_taken": _l("Somebody holds this position in that period. Choose other days, or end their term first."),
    "unknown_person": _l("This person is not in the register. Search for the name again."),
    "office_exists": _l("The province has an office of this name already. Use that one, or give another name."),
    "list_unreadable": _l("This file cannot be read as a list. Save it as .xlsx or .csv, and choose it again."),
    "period_too_long": _l(
        "A period is at most a hundred years long and ends within the calendar. Enter a shorter one."
    ),
    "holiday_refused": _l("A day off needs a name and a day, and stands in the calendar only once. Check both."),
    "year_unknown": _l("No calendar has this year. Enter a year of the Buddhist era, such as 2570."),
    "unknown_unit": _l("This unit is not in the register. Choose one from the list."),
    "office_refused": _l(
        "Only an open office of a province, with a name, can be used here. Check its name and whether it is closed."
    ),
    "unknown_role": _l("This unit has no such position. Choose one from the list."),
    "unknown_record": _l("This term, order or absence is not in the register. Open the page anew, and choose again."),
    "order_refused": _l(
        "An acting order needs its number, and a person who may act in the position and is not in it yet. Check "
        "number, person and days."
    ),
    "absence_refused": _l(
        "An absence needs days that are not over or entered already, and a substitute who is at work then. Check both."
    ),
    "staffing_refused": _l(
        "Only whoever heads the office, or an administrator, says who holds this position. Ask one of them."
    ),
    "substitutes_refused": _l(
        "Only roles of the same office or the one above it act for a role, each named once. Choose again."
    ),
    "unit_refused": _l("A period is counted in working days, calendar days, months or years. Choose one of these."),
    "ladder_refused": _l(
        "A ladder needs a name, a reason, and rungs that each tell somebody or do something. Check these."
    ),
    "clock_order_refused": _l(
        "A due date is changed only by an order that has been made and fits how the date stands now. Check the order "
        "and the new day."
    ),
    "translation_changes_formula": _l(
        "Copy the formulas of the Thai text unchanged. Translate only the words around them and in quotation marks."
    ),
    "translation_invalid": _l("Use at most 4,000 characters, and remove any invisible control characters."),
    "role_name_taken": _l("Another role has this name. Give another one."),
    "file_refused": _l(
        "Only whole documents of an accepted kind and size are taken, without password or macros. Save it anew as "
        "PDF, or choose another file."
    ),
    "scanner_unavailable": _l(
        "The virus scanner does not answer, so the file was not taken. Try again later, or tell the administrator."
    ),
    "store_full": _l("There is no room for files any more, so this one was not taken. Tell the administrator."),
    "already_reminded": _l("A reminder is sent once a day, and today's has gone. Remind again tomorrow."),
    "nobody_to_remind": _l(
        "Nobody is in this position or above it, so nobody can be reminded. Ask an administrator to fill it."
    ),
    "cause_refused": _l(
        "A cause is given only for a step that is late. Choose one from the list, and describe it if it is another one."
    ),
    "cycle_refused": _l(
        "A cycle is opened once, and takes units that are not in it yet while it is under way. Check its years, its "
        "units and how it stands."
    ),
    "cycle_outdated": _l(
        "This cycle runs on an earlier version that takes no further units in. Ask an administrator to move it to the"
        " present one."
    ),
    "intake_open": _l(
        "An intake is opened again only when it is closed and plans are missing. Look at what stands now."
    ),
    "value_refused": _l(
        "An answer is not of the kind that this step takes. Check dates, numbers and the outcome, or tell the "
        "administrator."
    ),
    "papers_not_ready": _l("The forms of this edition are not ready yet. Decide when they are, or return it."),
    "papers_settled": _l("The forms are ready, or are being made. Look at what stands now."),
    "not_printed": _l("The forms could not be printed. Try again, or tell the administrator."),
    "font_refused": _l("This file holds no font. Choose a TrueType or OpenType file (.ttf, .otf)."),
    "emblem_refused": _l("This is no picture that can be printed. Choose a PNG or JPEG file of at most 500 KB."),
    "enclosures_missing": _l("Files that this step asks for are missing. Add them, then send again."),
    "named_twice": _l("An edition holds one file of a kind and name. Take the others out."),
    "still_on_its_way": _l("This message is still on its way. Wait for how it ends before you send it again."),
    "nothing_enclosed": _l(
        "The link in this letter is not kept, so it cannot be sent again. Send a new link from the person's account."
    ),
    "mute_refused": _l(
        "Messages about a plan rest for at most three months, and with a reason. Give the plan, the reason and the "
        "last day."
    ),
    "too_many_addresses": _l("Messages go to at most ten addresses. Take one out first."),
    "date_followed": _l("Something has come of this date already, so it cannot be taken back. Issue it anew instead."),
    "still_acting": _l(
        "Only the name of somebody who has left is taken out. End their positions and hand their tasks over first."
    ),
    "nothing_to_erase": _l(
        "Nothing is kept of this person that could still be taken out. Check whether you have chosen the right one."
    ),
    "task_not_active": _l("This task is finished or withdrawn already. Look at what stands now."),
    "task_followed": _l(
        "A task is taken back only while nothing has come of it. Ask whoever has the next step to send it back."
    ),
    "task_already_claimed": _l("Somebody else has taken this task. Ask them to give it back or hand it over."),
    "instance_not_active": _l("This work has ended or is paused, so it cannot go on. Look at what stands now."),
    "draft_changed": _l("Somebody has saved this draft since you opened it. Look at what stands now."),
    "draft_overtaken": _l("Nothing is approved yet: merge the draft with the version in force first."),
    "draft_not_editable": _l(
        "The draft is no longer in the state that this act needs. Look on its page at what can be done now."
    ),
    "idempotency_mismatch": _l(
        "This form was sent before with other entries, and those stand. Open the page anew to change them."
    ),
    "decided_by_others": _l(
        "Only those who decide at a step write what comes of it, and only the unit chooses its edition. "
        "Ask them to correct it, or send the plan back to their step."
    ),
    "second_person_needed": _l(
        "This takes effect only when a second person has approved it. Ask for their approval first."
    ),
    "invalid_variables": _l("An answer cannot be kept as it is. Check very long numbers and unusual characters."),
    "invalid_argument": _l(
        "An entry that this act needs is empty or not in its form. Fill in what is missing, and send again."
    ),
    "expression_error": _l(
        "A condition of the process cannot be worked out with these answers. Look them over, or tell the administrator."
    ),
    "deployment_rejected": _l(
        "The check has found something in this process that must be mended first. Open its draft, and mend it there."
    ),
    "unreadable_xml": _l("This file cannot be read as a diagram. Export it again as BPMN 2.0."),
    "repair_refused": _l(
        "The plan could not go on after this repair, so nothing was changed. Look at what would happen, and choose "
        "another."
    ),
}
"""A view that knows more, such as which file or whose term, says that instead."""
