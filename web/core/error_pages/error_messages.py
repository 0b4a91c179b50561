"""The rule behind each refusal of the domain and the engine, by its code: what is in the way, and what to do."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from web.core.error_pages.invitation_messages import INVITATION_RULES
from web.core.error_pages.meeting_messages import MEETING_RULES
from web.core.error_pages.partnership_messages import PARTNERSHIP_RULES
from web.core.error_pages.stakeholder_messages import STAKEHOLDER_RULES
from web.core.error_pages.submission_messages import SUBMISSION_RULES
from web.core.error_pages.survey_messages import SURVEY_RULES

RULES: Final[Mapping[str, LazyString]] = {
    **INVITATION_RULES,
    **PARTNERSHIP_RULES,
    **MEETING_RULES,
    **STAKEHOLDER_RULES,
    **SUBMISSION_RULES,
    **SURVEY_RULES,
    "action_plan_not_submitted": _l("This needs the plan's latest submitted edition. Check the plan's status."),
    "agency_objection_open": _l("An objection to this plan awaits a reply. Wait for it, or record its withdrawal."),
    "ministry_entry_missing": _l("This record needs this entry. Fill it in."),
    "ministry_funding_invalid": _l(
        "Only an accepted request has an amount and a year. Enter a positive amount, and the plan's year or one of "
        "the next ten."
    ),
    "screening_invalid": _l("Some screening results are not valid. Correct them in the grid."),
    "screening_source_missing": _l("Enter the number of the letter, in at most 300 characters."),
    "already_requested": _l("Another record of this is waiting. Confirm, return or withdraw that one first."),
    "analytics_filter_unknown": _l("This version, cycle, region or unit does not exist. Choose one from the list."),
    "body_works_here": _l("This body works in this system and records its own work. Ask it to do so."),
    "progress_report_incomplete": _l("A project has no valid answer. Open the report again and complete it."),
    "completion_check_incomplete": _l("A project has no valid answer. Open the report again and complete it."),
    "completion_check_not_open": _l("No check is open for that date. Change the date, or save without a result."),
    "evaluation_changed": _l("Someone else changed this entry in the meantime. Compare the texts and save again."),
    "evaluation_concluded": _l("The evaluation is concluded. Reopen it to change it."),
    "evaluation_text_invalid": _l("Enter a text of at most 4,000 characters."),
    "budget_changed": _l("Someone else changed this budget record in the meantime. Review it and save again."),
    "budget_entry_invalid": _l("An entry is missing, too long or out of range. Correct it and try again."),
    "signal_date_invalid": _l("Choose a date between tomorrow and one year from today."),
    "budget_total_mismatch": _l("The lines do not add up to the document's total. Check the amounts."),
    "budget_shares_exceed_line": _l("The shares add up to more than the budget line. Reduce one of them."),
    "budget_funds_insufficient": _l("Not enough money is available. Reduce the amount or choose another source."),
    "budget_funds_in_use": _l("This money is reserved, moved, returned or lapsed. Withdraw or reverse that first."),
    "spending_target_invalid": _l("Enter a percentage from 0 to 100. Targets are cumulative, so they cannot fall."),
    "budget_letter_recorded": _l("A letter with this number is already recorded. Check the list of statements."),
    "data_area_unknown": _l("This area code does not exist. Check the province, district or tambon."),
    "data_changed": _l("Someone else changed this data in the meantime. Review it and save again."),
    "data_field_invalid": _l("An entry is missing, too long or out of range. Correct it and try again."),
    "data_jump_unconfirmed": _l("A number differs more than tenfold from the last one. Check its unit and confirm it."),
    "data_link_invalid": _l("Enter a link that begins with https:// or http://."),
    "data_measure_exists": _l("Another measure has or had this name and unit. Use that one, or choose another name."),
    "data_number_invalid": _l("Enter a number with at most 20 digits before and 30 after the decimal point."),
    "data_period_invalid": _l("Enter a period with its year, such as 2567, Q1/2567 or 12/2567."),
    "data_period_mismatch": _l("This period does not fit the measure. Enter the nearest one, %(nearest)s."),
    "date_in_future": _l("This date is in the future. Check the day and the year."),
    "date_out_of_order": _l("This date is before the previous event, on %(limit)s. Check both dates."),
    "evidence_missing": _l("This stage needs evidence. Attach the file."),
    "letter_recorded_already": _l("A letter with this number is already on record for this plan. Check the number."),
    "letter_required": _l("Record the letter to complete this task."),
    "not_before_adoption": _l("This date is not before adoption, on %(limit)s. Do later stages in their own tasks."),
    "outcome_not_possible": _l("This body cannot decide after the plan was returned or postponed. Check the outcomes."),
    "paper_incomplete": _l("This is needed for the record. Copy it from the paper."),
    "plan_moved_on": _l("The plan has changed, is paused or is at another step. Check the plan page."),
    "process_blocked": _l("An added or failing step is in the way. Record the earlier stages, then do that step."),
    "year_end_not_leftover": _l("Enter an amount for an activity whose contract or payment is already imported."),
    "year_end_spending_unknown": _l(
        "Some payments or commitments are unknown. Import them, or confirm that they count as zero."
    ),
    "year_end_amount_too_high": _l("These amounts exceed the unpaid budget or return committed money. Lower them."),
    "year_end_reason_required": _l("Give a reason for changing the suggested amounts."),
    "year_end_expired": _l("The carry-over has ended. Record its extension first, or enter 0."),
    "year_end_compensated": _l(
        "A later year compensates this lapse. Check the spending, or withdraw that request if it is pending."
    ),
    "project_change_not_compensable": _l(
        "A contract can be compensated once, up to the lapsed amount. Check the contract and the amount."
    ),
    "project_change_empty": _l("The request changes nothing. Edit a detail or an amount, or choose a project to fund."),
    "project_change_pending": _l(
        "Another change to this project is pending. Wait for its result, or withdraw it first."
    ),
    "project_change_skips": _l(
        "A Y2 project of a higher rank still needs funds. Choose it, or give a reason for skipping it."
    ),
    "project_change_form_outdated": _l(
        "The project or its route changed while this form was open. Review the request again before you send it."
    ),
    "project_change_outdated": _l(
        "The project or its budget is no longer what was decided on. Withdraw the request and send it again."
    ),
    "project_change_closed": _l("This request is closed or at another step. Check its page."),
    "project_change_decision_missing": _l(
        "This request has no approval from the step “%(step)s”. Ask an administrator to return it to that step."
    ),
    "project_change_no_rule": _l(
        "The decision table names no body for this case. Ask an administrator to correct the table."
    ),
    "refusal_note_required": _l("Say what needs correcting, in at most 1,000 characters."),
    "stage_missing": _l("Enter the date of this stage. Every stage up to the last finished one needs its date."),
    "wet_signatures_off": _l("The signer has not allowed signatures on paper. Ask them to allow it or to sign online."),
    "observation_required": _l(
        "An outcome “with observations” needs at least one observation. Write it, or choose another outcome."
    ),
    "input_too_late": _l("The cluster has signed: this input cannot go into this edition. Keep it for the next one."),
    "giving_refused": _l(
        "Choose an office from the list and a date from today onwards. No office can be asked once the answers are "
        "closed."
    ),
    "data_selection_invalid": _l("A chosen measure or office is no longer available. Check the choice and send again."),
    "data_answer_unconfirmed": _l("A figure is unusual compared with earlier ones. Check it and confirm it."),
    "data_answer_invalid": _l("A figure cannot be read or is no longer requested. Check the table and send again."),
    "data_grid_unknown": _l(
        "This file lacks the codes or headings of this request. Download the table and copy your figures into it."
    ),
    "groups_unanswered": _l(
        "Some topics of your office have no answer yet. Answer them, or tick that they go back and say why."
    ),
    "opinion_refused": _l("Enter the opinion, using at most 5,000 characters, and submit again."),
    "keying_refused": _l(
        "Choose a channel and a sector, and enter a date within the last two years, such as 14/11/2569."
    ),
    "withholding_refused": _l("To withhold, choose a ground and write a reason of at most 1,000 characters."),
    "opinion_changed": _l("Somebody has changed this opinion in the meantime. Review it and save again."),
    "round_not_open": _l(
        "This round no longer accepts opinions: its answers are closed. Keep them for the next round."
    ),
    "window_closed": _l("The comment period is not open, so it cannot be shortened. Return to the plan."),
    "closing_date_refused": _l("Choose today or a later day that is before the advertised date, %(limit)s."),
    "closing_order_incomplete": _l("This field is empty or too long. Enter the order's number and a short reason."),
    "window_open": _l("The public can still send opinions. Continue after the announced closing date."),
    "effects_missing": _l(
        "An accepted topic has no matching change in the submitted edition. Record its effect in the register, submit"
        " the amended edition, or change the answer."
    ),
    "effects_lost": _l(
        "This edition does not keep a change that was promised to the public. The planners must restore the change, "
        "or record a reason under “Effects on the plan”."
    ),
    "loss_changed": _l("The plan has changed, or a reason has already been published. Check this page again."),
    "loss_reason_refused": _l("Write the reason in words, using at most 1,000 characters."),
    "effect_outdated": _l("This change is no longer in the draft. Amend the draft, or choose another change."),
    "effect_refused": _l(
        "Choose a changed part of the draft, or write at most 1,000 characters. Only accepted topics can have "
        "effects, up to 20 each."
    ),
    "nothing_struck": _l("Copy 2 to 100 characters from this topic, but not its whole reason."),
    "round_at_work": _l("This round is still in progress. Publish it from its task."),
    "answers_final": _l("This round has ended, so its answers do not change any more."),
    "group_refused": _l("A topic needs a name of at most 300 characters. Correct it, and save again."),
    "answer_refused": _l(
        "An answer needs a result, a reason of at most 5,000 characters and, if it is referred, an office."
    ),
    "only_a_template": _l("A template or the name of the result is not enough. Give the reason in your own words."),
    "reason_template_refused": _l(
        "A template can have at most 500 characters, and a unit at most 30 templates. Shorten it or remove one."
    ),
    "opinions_not_chosen": _l("Choose the opinions, and choose or name the topic that they go into."),
    "group_changed": _l("Somebody has changed this topic or its opinions in the meantime. Review it and save again."),
    "opinions_unanswered": _l("Some opinions are held or have no answer yet. Resolve them in the register first."),
    "no_projects": _l("The action plan has no projects yet. Add or import them under Proposals first."),
    "nothing_sent": _l(
        "No edition has been submitted for a decision. Return the plan so that its writers can submit one."
    ),
    "reason_required": _l("This outcome requires a reason."),
    "note_required": _l("This change requires a reason. Enter one and submit again."),
    "calendar_refused": _l("Every step needs its date. Fill in those that are missing."),
    "proof_required": _l("Say where and how the remark is answered."),
    "edition_cannot_answer": _l(
        "This edition was sent back or is older than a remark, so it cannot answer it. Send a later edition, or carry"
        " the remark over with a reason."
    ),
    "observation_closed": _l("Someone has already closed this remark. Their evidence is kept."),
    "observation_not_due": _l("This remark is no longer due here. Answer it in the edition in which it is due."),
    "edition_frozen": _l("This edition has been submitted and is read-only. Start a new edition."),
    "not_uploaded": _l(
        "The system writes this file from the plan content, so it cannot be replaced or removed. Change the content "
        "instead."
    ),
    "content_refused": _l("A field contains an invalid value. Correct it and save again."),
    "chapter_too_large": _l(
        "The chapter is too large to save. It can hold 2 MB of text and 50,000 table cells, and one table can have "
        "2,000 rows, 63 columns and 20,000 cells. Split the table, or move some text to a subchapter."
    ),
    "content_misplaced": _l("This part of the plan cannot be placed there. Choose another place."),
    "content_has_parts": _l("This part contains other parts. Move them, or remove them with it."),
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
    "gain_untold": _l("Describe the shared benefit of these projects to the provinces."),
    "no_answer_chosen": _l("Choose a decision."),
    "offer_nameless": _l("A project without a name cannot be offered. Name it first."),
    "too_many_offers": _l("The province has made as many offers to this plan as it can. Offer fewer projects."),
    "offer_changed": _l("This offer was answered, withdrawn or sent again in the meantime. Check the current status."),
    "offer_not_admitted": _l(
        "This offer arrived after the cut-off. It can be added to the plan once its addendum is accepted."
    ),
    "offer_in_the_plan": _l("The project created from this offer is still in the plan. Remove it first."),
    "nothing_to_merge_into": _l("Choose the project of this plan into which it is merged."),
    "structure_read_only": _l("Issues, guidelines and indicators come from the development plan. Change them there."),
    "administration_to_ministry": _l("The administration budget cannot be requested from a ministry. Clear one."),
    "too_much_evidence": _l("A project can have 40 pieces of evidence. Remove some first."),
    "content_begun": _l("This plan has content already. Continue with that."),
    "rank_invalid": _l("Enter a whole number between 1 and the last rank."),
    "ranking_amount_invalid": _l("Enter an amount in baht, such as 2,500,000, or 0."),
    "ranking_changed": _l("The list has changed in the meantime. Review it and try again."),
    "ranking_sealed": _l("The resolution has sealed this list. You can change it if the plan is returned."),
    "stale_revision": _l("Somebody has changed this part in the meantime. Compare both texts, and save again."),
    "answers_incomplete": _l("Select at least one project and the main kind of work."),
    "rules_block": _l("Some projects do not meet the criteria. Change or remove them, or record an override."),
    "tables_changed": _l("The criteria have changed again. Review the latest version before you adopt it."),
    "findings_block": _l("The content has findings that block this step. They are listed above the form."),
    "anchor_refused": _l("The chapter has no such table, figure or cell. Check the row and column, or clear them."),
    "comments_open": _l("Comments on the content are still open. Resolve them first; the link is above the form."),
    "comment_refused": _l("Enter a comment. Comments and replies can have at most 2,000 characters."),
    "owner_refused": _l("Choose an assignee for the comment from the list."),
    "too_many_comments": _l("This plan has too many open comments. Resolve some first."),
    "comment_settled": _l("Somebody has resolved this comment in the meantime. To add to it, write a new one."),
    "part_handed_in": _l("Your office has handed this part in. It can only be read now."),
    "fix_refused": _l("Some values are invalid. Correct them and save again."),
    "finding_gone": _l("This finding was fixed, changed or answered in the meantime. Check the current list."),
    "node_refused": _l("This target cannot be chosen for the plan. Choose one from the list."),
    "data_release_empty": _l(
        "No number would become public. Add values, include provisional figures, or restore an archived measure."
    ),
    "data_release_too_large": _l("A release holds at most 200,000 values. Divide the table into several measures."),
    "data_release_outdated": _l("The data changed after your preview, so nothing was released. Preview it again."),
    "tree_refused": _l("This file is not a valid code hierarchy. Correct it, and import it again."),
    "nothing_to_pin": _l("Remarks are pinned only while a national body decides on a plan with content."),
    "too_many_pins": _l("This edition has too many remarks. Combine some of them."),
    "image_refused": _l("This image cannot be used. Save it as a smaller PNG or JPEG file and insert it again."),
    "image_unavailable": _l("An image is not stored with this plan. Remove it, and insert it again from its file."),
    "seal_broken": _l("This content is no longer the one that was submitted. Ask the operator to restore a backup."),
    "plan_closed": _l("The work on this plan has ended, so nothing in it can be changed."),
    "not_correctable": _l("Someone has already acted on or corrected this decision. Check the current status."),
    "request_answered": _l("This request has been answered or withdrawn. Check the current status."),
    "invalid_change": _l("A value is missing or not allowed. Check your entries."),
    "invalid_template": _l("The message template is not valid. Check its length and placeholders."),
    "request_outdated": _l("Someone has changed this item since the request was made."),
    "requester_not_authorized": _l("The requester no longer has the permission. Someone else must submit the change."),
    "differences_not_seen": _l("Nothing has changed yet. Review the changes below, then approve them again."),
    "own_work": _l("You cannot sign what you wrote. Reassign the task to someone else."),
    "period_refused": _l("The last day must not be before the first. Correct one of them."),
    "position_taken": _l("Somebody holds this position in that period. Choose other days, or end their term first."),
    "unknown_person": _l("This person is not in the register. Search for the name again."),
    "office_exists": _l("The province has an office of this name already. Use that one, or give another name."),
    "import_questions_open": _l("Nothing was imported. Answer the question about the file first."),
    "import_in_use": _l("This import cannot be undone, because later work depends on it."),
    "import_already_undone": _l("This import has already been undone. You can import the file again."),
    "import_nothing_to_undo": _l("This import has no changes to undo."),
    "import_undo_unavailable": _l(
        "This import cannot be undone here. It was made with an earlier release, or the record of its changes has "
        "been deleted. Correct the items individually."
    ),
    "ckan_failed": _l("The catalogue could not be read. Check the address, or try again later."),
    "subscription_not_found": _l("This subscription does not exist, or it has been ended."),
    "import_preview_outdated": _l("This import has changed since the page was opened. Review it again."),
    "invalid_choice": _l("This choice does not fit the file. Open the preview again and choose one of its options."),
    "list_unreadable": _l("This file cannot be read as a list. Save it as .xlsx or .csv, and choose it again."),
    "period_too_long": _l(
        "A period is at most a hundred years long and ends within the calendar. Enter a shorter one."
    ),
    "holiday_refused": _l("A holiday needs a name and a date, and must not be a duplicate. Check both."),
    "year_unknown": _l("This year is not valid. Enter a year of the Buddhist era, such as 2570."),
    "unknown_unit": _l("This unit is not in the register. Choose one from the list."),
    "office_refused": _l(
        "Only an open office of a province, with a name, can be used here. Check its name and whether it is closed."
    ),
    "unknown_role": _l("This unit has no such position. Choose one from the list."),
    "unknown_record": _l("This term, order or absence is not in the register. Reload the page, and choose again."),
    "order_refused": _l(
        "An acting order needs its number, and a person who may act in the position and is not in it yet. Check "
        "number, person and days."
    ),
    "absence_refused": _l(
        "An absence must not be in the past or overlap another, and the substitute must be available. Check both."
    ),
    "account_change_refused": _l("This change does not apply to the account any more. Open its page again."),
    "staffing_refused": _l("Only the head of the office or an administrator can fill this position. Ask one of them."),
    "substitutes_refused": _l(
        "Only roles of the same office or the one above it act for a role, each named once. Choose again."
    ),
    "unit_refused": _l("A period is counted in working days, calendar days, months or years. Choose one of these."),
    "ladder_refused": _l(
        "An escalation policy needs a name and a reason, and each level must notify someone or take an action. Check "
        "these."
    ),
    "clock_order_refused": _l(
        "A due date can only be changed by an issued order that applies to its current status. Check the order and "
        "the new date."
    ),
    "translation_changes_formula": _l(
        "Copy the formulas of the Thai text unchanged. Translate only the words around them and in quotation marks."
    ),
    "translation_invalid": _l("Use at most 4,000 characters, and remove any invisible control characters."),
    "role_invalid": _l("Enter a role name of at most 120 characters without braces, and choose where the role exists."),
    "step_edit_refused": _l(
        "The step cannot be inserted. Check its name, role, due date and where returned work goes."
    ),
    "role_name_taken": _l("Another role has this name. Give another one."),
    "file_refused": _l(
        "Files must be complete, of an allowed type and size, and free of passwords and macros. Save it as a PDF, or "
        "choose another file."
    ),
    "scanner_unavailable": _l(
        "The virus scanner is not responding, so the file was not accepted. Try again later, or tell the administrator."
    ),
    "store_full": _l("File storage is full, so this file was not accepted. Tell the administrator."),
    "already_reminded": _l("A reminder has already been sent today. You can send another tomorrow."),
    "nobody_to_remind": _l(
        "Nobody is in this position or above it, so nobody can be reminded. Ask an administrator to fill it."
    ),
    "cause_refused": _l(
        "A cause can only be recorded for a late step. Choose one from the list, or describe another cause."
    ),
    "cycle_refused": _l(
        "A cycle can only be opened once, and new units can only join while it is in progress. Check its years, units"
        " and status."
    ),
    "cycle_outdated": _l(
        "This cycle uses an earlier version that does not support adding units. Ask an administrator to migrate it to"
        " the current one."
    ),
    "intake_open": _l(
        "An intake can only be reopened when it is closed and plans are missing. Check the current status."
    ),
    "value_refused": _l(
        "An answer has the wrong type for this step. Check dates, numbers and the outcome, or tell the administrator."
    ),
    "papers_not_ready": _l("The forms of this edition are not ready yet. Decide when they are, or return it."),
    "papers_settled": _l("The forms are ready, or are being generated. Check the current status."),
    "not_printed": _l("The forms could not be printed. Try again, or tell the administrator."),
    "font_refused": _l("This file is not a font. Choose a TrueType or OpenType file (.ttf, .otf)."),
    "emblem_refused": _l("This image cannot be printed. Choose a PNG or JPEG file of at most 500 KB."),
    "enclosures_missing": _l("Required files are missing. Add them and submit again."),
    "named_twice": _l("An edition can have only one file with the same type and name. Remove the others."),
    "still_on_its_way": _l("This message is still being sent. Wait for the result before resending it."),
    "nothing_enclosed": _l(
        "The link in this email is not stored, so it cannot be sent again. Send a new link from the person's account."
    ),
    "mute_refused": _l("A plan can be muted for at most three months. Enter the plan, a reason and an end date."),
    "too_many_addresses": _l("You can have at most ten addresses. Remove one first."),
    "date_followed": _l("This date change has already been acted on and cannot be undone. Reschedule it instead."),
    "still_acting": _l(
        "Only people who have left can be anonymised. End their positions and reassign their tasks first."
    ),
    "nothing_to_erase": _l(
        "There is no more data to remove for this person. Check that you have chosen the right one."
    ),
    "task_not_active": _l("This task is finished or withdrawn already. Check the current status."),
    "task_followed": _l(
        "A task can only be reopened before anyone acts on its result. Ask the owner of the next step to send it back."
    ),
    "task_already_claimed": _l("Someone else has claimed this task. Ask them to release or reassign it."),
    "instance_not_active": _l("This work has ended or is paused, so it cannot continue. Check the current status."),
    "draft_changed": _l("Somebody has saved this draft since you opened it. Check the current status."),
    "version_gets_stuck": _l(
        "Cases get stuck in the previous version, so this case cannot return to it. Migrate it to a corrected version."
    ),
    "draft_overtaken": _l("Nothing is approved yet: merge the draft with the version in force first."),
    "draft_not_editable": _l(
        "The draft's status no longer allows this action. See its page for the available actions."
    ),
    "idempotency_mismatch": _l(
        "This form was already submitted with different values, which are kept. Reload the page to change them."
    ),
    "decided_by_others": _l(
        "Only a step's decision makers can set its result, and only the unit can choose its edition. Ask them to "
        "correct it, or send the plan back to their step."
    ),
    "no_authority": _l(
        "Your position has no authority for this resolution or signature. Ask an administrator to restore this step's "
        "role in the process and migrate the plan to that version."
    ),
    "second_person_needed": _l(
        "This takes effect only when a second person has approved it. Ask for their approval first."
    ),
    "invalid_variables": _l("An answer cannot be saved as it is. Check very long numbers and unusual characters."),
    "invalid_argument": _l("A required field is empty or has the wrong format. Correct it and submit again."),
    "expression_error": _l(
        "A condition of the process cannot be evaluated with these answers. Check them, or tell the administrator."
    ),
    "deployment_rejected": _l("This process has validation errors. Open its draft and fix them first."),
    "unreadable_xml": _l("This file cannot be read as a diagram. Export it again as BPMN 2.0."),
    "repair_refused": _l(
        "The plan could not continue after this repair, so nothing was changed. Check the preview and choose another "
        "repair."
    ),
}
"""A view that knows more, such as which file or whose term, says that instead."""
