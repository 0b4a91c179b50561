"""The kinds of notifications and the facts that each one stores. The web layer supplies their wording."""

from __future__ import annotations

from collections.abc import Mapping
from enum import StrEnum
from typing import Final


class MessageKind(StrEnum):
    """The kinds of messages.

    Most are about a task and have these facts: `clock` (the deadline), `task_id`, `name`, `process_id`, `element_id`,
    `business_key`, `unit`, `due` (ISO 8601, UTC), `rung` (the escalation level in working days after the due day,
    negative before it), `working_days_late` (0 until the task is late), `working_days_left` (on the day of the
    notification, 0 from the due day on), `came_late` (the task was overdue on arrival, so its days are counted from
    then), `as` (why the person is notified: `owner`, `superior` or `second_superior`), `group` (the recipient's
    candidate group), `assignee` (a person ID, or null) and `late_seconds` (the delay of the notification itself).
    If planners wait for an office's task, `office` is that office's name.

    `new_task` has `task_id`, `name`, `process_id`, `element_id`, `business_key`, `unit`, `due` (or null), `as`, `group`
    and `assignee`. It adds `how` the task reached the recipient (`NewTaskCause`), `by` (who caused it: a person ID, or
    null) and `reason` (empty if none was given).

    `due_moved` is about one or more tasks. It has the facts of the task that is due first, without the escalation
    facts. It adds `old_due` (the previous due date), `count` (the number of tasks) and `reason`.

    Messages about a process change have `draft` (its ID), `name`, `note`, `result`, `effective` (when it takes effect,
    if that is in the future) and `group`. Instead of `draft`, a repair has `request`, and any other two-person approval
    has `act`. `draft_comment` adds `step`, and its `result` is `asked` or `answered`.

    `not_migrated` has `batch`, `definition` (the old version's ID), `name`, `group` and the `count` of cases.

    `left_out` has `name`, `business_key`, `element_id`, `group`, `reason` and `basis` (the rule under which the
    decision was skipped).

    `nobodys_task` has `name`, `business_key`, `group`, `position` (for which the task waits), `title` (of that
    position) and `exists` (whether the position exists). `unsignable` is set if all holders are away or wrote the plan,
    and `requester_left` with it if the task waits for a requester who has left.
    It adds `excluded` if the diagram keeps people from the task, and the `waiting_task_id` (missing in older messages).

    `own_matter` has `business_key`, `how` and `reason`, and the step (`name`) and outcome (`word`) that caused it. A
    case that has ended adds its `result` and `end_name`, and `expired` if a timer took that step.

    `process_notice` has `business_key`, `group`, and the `name` and `text` of a diagram's notify step.

    `plan_result` has `business_key`, `group`, `outcome`, `reason` and `next` (the recipient's next step). A decision
    adds `body`, `word` (the body's label for the outcome), `remarks` (their number), `corrected`, `edition` and
    `fix_by` (a day, or null). If a substitute decided under an acting order, it adds `by` and `capacity`. For any other
    task that a substitute did for the recipient, `signed` is the task's name. `for_you` marks the holder in whose name
    it was done. A submission has the number of its official `letter`.

    `opinion_answered` has `business_key`, `group` and `answers` (the count for each disposition). For a single opinion
    it adds the `reason` of the answer. `withdrawn` is set once the answers have been withdrawn.

    `opinions_wait` has `business_key`, `group` and `round`. It adds either `threats` (the number of possible threats),
    or `count` (unread opinions) with `held` (how many of them are held) and `read_by` (a day), or `lost` (the number of
    topics whose promised change was dropped without a reason).

    `plan_part` has `business_key`, `group`, `name` and `reason`. A submitted part adds `office` and `part` (its UID).

    `plan_offer` has `business_key` (of the recipient's plan), `group` and `count` (of offers). It describes the first
    offer with `offer` (its ID), `province`, `name`, `how` (its state), `into` (the name of the project into which it
    was merged) and `reason`. If `act` is `relay`, `how` and `reason` are the cluster's answer to an office's project.

    `plan_cut` has `business_key`, `group`, the `count` of projects and the `name` of the first.

    `plan_undo` has `business_key`, `group`, `by`, the `count` of objects, the `name` of the first, and whether the
    recipient wrote as a planner (`is_planner`).

    `plan_comment` has `business_key`, `group`, `name` and `about` (the name and UID of the commented object), and
    `note` (the comment). Once it is resolved, `result` is `settled`, or `answered` with the answer in `note`.

    `task_note` has `note_id`, `how` (the kind of note, or `withdrawn`), `by`, `group` and any wanted or granted `day`.
    Unless it is a question or withdrawn, it adds the task's `name` and `business_key`. It never has the note's text.

    `data_subscription` has `group`, the `subscription`, the `name` of its dataset, and whether the refresh `failed`.

    `budget_event` has `group`, `budget_year` (its ID), `fiscal_year`, `unit` and `how` (a `BudgetEvent`). A year end
    adds the office's `carried` and `lapsed` satang, and the last `day` to pay. Late figures add the `count` of
    projects, the `name` of the first, and the year's totals `before` and `after`. Other events name a `project`.
    Unless they are corrections, they add `affected` (the number of the office's projects with such a result).
    The notice of a last `day` has the unit's `lapsing` satang of all years instead.

    `release_outdated` has `group` and `released_year` (the ID of the budget year).

    `own_matter` has `business_key` and `how` (`returned`, or the case's final state). If they are known, it adds `name`
    (the step that caused this), `word` (the label of that step's outcome) and `reason`, and `refused` after a refusal.
    A project change adds its ID as `project_change` and the requester's `group`.

    `stuck` has `incident`, `code`, `name` (of the step) and `business_key` (of the instance). For a broken seal it
    instead has `seal` (the hash), `edition` and the plan's `business_key`. When LINE's monthly quota is used up, it has
    `line_quota` instead, and after a jump of the system clock `clock_before` and `clock_after` (ISO 8601). Before a
    service account expires, it has that account's name as `service_account`, and its `last_day`.

    `taken_back` is about one or more tasks, and has the `task_id`, `name`, `business_key` and `group` of the first. It
    adds `count`, `how` (a `TaskRemoval`), `reason` (if one was given) and `all_in` (the national intake closed
    automatically). It has `unstarted` if the tasks are simply no longer needed and the recipient had claimed none.
    If the task is an agreement that the recipient gave, `how` is a `RequestChange`.

    `acted_for` has `name` (the order's number), `group` (the position), `person` (the substitute), `by` (who recorded
    it), `how` (the kind of order, missing in older messages), `from` and `until` (timestamps, null for no end) and
    `own` (the recipient is the substitute). `away` names the absent person in a message to their office that the
    substitute is leaving. `ended` is set if someone ended the order early.

    `way_in` has `what` (an `AccountChangeKind`), `by` (a person ID, empty for the operator) and `approved_by` (equal to
    `by` if one person acted alone).

    Account messages have `account` (the sign-in name), `until` (when the link expires), `to` (the email address) and
    `by` (the person who sent it, or empty).
    """

    NEW_TASK = "new_task"  # the recipient has a new task
    DUE_SOON = "due_soon"  # a task is due in some working days
    DUE_TODAY = "due_today"  # a task is due today, or before the next working day
    OVERDUE = "overdue"  # a task is late
    OVERDUE_BELOW = "overdue_below"  # a task of a subordinate position is late
    DUE_MOVED = "due_moved"  # due dates moved because a holiday was announced or withdrawn
    PROPOSAL_WAITS = "proposal_waits"  # a change of a process, or a repair, waits for this person's approval
    PROPOSAL_DECIDED = "proposal_decided"  # the recipient's proposal was approved, returned or took effect
    DRAFT_COMMENT = "draft_comment"  # the recipient's draft got a comment, or their comment got an answer
    NOT_MIGRATED = "not_migrated"  # a migration that the recipient requested left cases on their version
    LEFT_OUT = "left_out"  # a plan skipped a decision that the recipient could have made
    NOBODYS_TASK = "nobodys_task"  # a task is waiting for a vacant position that the recipient can fill
    STUCK = "stuck"  # an incident has stopped an instance until an administrator fixes it
    PLAN_RESULT = "plan_result"  # a body decided on a plan, the plan ended, or a province's input was settled
    OPINION_ANSWERED = "opinion_answered"  # the opinions of the recipient's office on a draft were answered
    OPINIONS_WAIT = "opinions_wait"  # opinions wait to be read by this person, or one may be a threat
    PLAN_PART = "plan_part"  # an office submitted its part of a plan, or the recipient's part was recalled
    PLAN_OFFER = "plan_offer"  # a province's project offer to its cluster was made, withdrawn or answered
    PLAN_CUT = "plan_cut"  # someone else cut the budget of projects of the recipient's office
    PLAN_UNDO = "plan_undo"  # someone else undid or overwrote the recipient's change to a plan
    # a comment on plan content was assigned to the recipient, or theirs was resolved
    PLAN_COMMENT = "plan_comment"
    TASK_NOTE = "task_note"  # a comment, question, request for time or answer on a task concerns the recipient
    DATA_SUBSCRIPTION = "data_subscription"  # a subscribed dataset has changes to review, or cannot be read
    BUDGET_EVENT = "budget_event"  # an office's money was decided on, or late figures changed a year end
    RELEASE_OUTDATED = "release_outdated"  # a report or statement was withdrawn after its public release
    OWN_MATTER = "own_matter"  # a case that the recipient started was returned or has ended
    PROCESS_NOTICE = "process_notice"  # a case reached a notify step that names the recipient's position
    TAKEN_BACK = "taken_back"  # someone else withdrew, reassigned or released the recipient's task
    ACTED_FOR = "acted_for"  # an acting order names the recipient, or covers the recipient's position
    WAY_IN = "way_in"  # someone else changed the access to the recipient's account
    INVITATION = "invitation"  # a link for signing in to a new account
    NEW_PASSWORD = "new_password"  # noqa: S105 - not a secret; a link for setting a new password


class NewTaskCause(StrEnum):
    """How a task reached the recipient."""

    OPENED = "opened"  # the process reached the step
    RETURNED = "returned"  # the work was returned for changes
    REJECTED = "rejected"  # a body has not approved the plan
    HANDED_OVER = "handed_over"  # reassigned to the recipient
    GIVEN_BACK = "given_back"  # released to its candidates
    REOPENED = "reopened"  # the action that closed the task was undone
    WAITING = "waiting"  # already open when the recipient took up the position


class TaskRemoval(StrEnum):
    """How a task was removed from a person."""

    WITHDRAWN = "withdrawn"  # nobody has to do it any more
    HANDED_ON = "handed_on"  # reassigned to someone else
    RELEASED = "released"  # released to its candidates
    COMPLETION_WITHDRAWN = "completion_withdrawn"  # the person had completed it, and a colleague withdrew that
    CASE_WITHDRAWN = "case_withdrawn"  # the person had completed it, and its case was then withdrawn or cancelled


class RequestChange(StrEnum):
    """What happened to a request after the recipient had agreed to it, or had asked to have it back."""

    ASKED_BACK = "asked_back"  # its sender wants to change it
    KEPT = "kept"  # its sender no longer wants to change it
    NOT_GIVEN_BACK = "not_given_back"  # it was approved although its sender wanted to change it
    RETURNED = "returned"  # it went back for changes
    RESTORED = "restored"  # its return was withdrawn
    CORRECTED = "corrected"  # it got a correction note


class AccountChangeKind(StrEnum):
    """A change by someone other than the owner that affects an account's access or identity."""

    SLIP = "slip"  # a printed sign-in link was created
    PASSWORD = "password"  # noqa: S105 - not a secret; someone else set a password
    SECOND_STEP = "second_step"  # two-factor authentication was reset
    ADDRESS = "address"  # the email address that receives links was changed
    OFFICE_ACCOUNT = "office_account"  # the work account was unlinked, so another can be linked
    NAME = "name"  # the account's actions now appear under another name
    CLOSED = "closed"  # the owner can no longer sign in
    OPENED = "opened"  # the account was reopened, and its earlier credentials work again
    LEFT = "left"  # the owner is recorded as leaving the service at `until`
    STAYS = "stays"  # the recorded departure was undone
    APPOINTED = "appointed"  # the owner was appointed to the position `group`
    DISMISSED = "dismissed"  # the owner's appointment to the position `group` was ended or undone
    REINSTATED = "reinstated"  # the end of the owner's appointment to the position `group` was withdrawn


def is_security_notice(kind: MessageKind) -> bool:
    """Return whether a message concerns access to the recipient's account, so that a closed account also gets it."""
    return kind in SECURITY_KINDS


def is_sent_after_departure(kind: MessageKind, facts: Mapping[str, object]) -> bool:
    """Return whether a message is sent even after the recipient has left. Only the departure notice is."""
    return kind is MessageKind.WAY_IN and facts.get("what") == AccountChangeKind.LEFT


PROCESS_MESSAGE_KINDS: Final = frozenset(
    {MessageKind.PROPOSAL_WAITS, MessageKind.PROPOSAL_DECIDED, MessageKind.DRAFT_COMMENT, MessageKind.NOT_MIGRATED}
)
"""The kinds that are meant only for administrators."""

OFFICE_HOUR_KINDS: Final = frozenset(
    {
        MessageKind.DUE_SOON,
        MessageKind.DUE_TODAY,
        MessageKind.OVERDUE,
        MessageKind.OVERDUE_BELOW,
        MessageKind.DUE_MOVED,
        MessageKind.LEFT_OUT,
        MessageKind.PLAN_RESULT,
        MessageKind.OPINION_ANSWERED,
        MessageKind.TAKEN_BACK,
        MessageKind.OWN_MATTER,
        MessageKind.PROCESS_NOTICE,
        MessageKind.PLAN_PART,
        MessageKind.PLAN_OFFER,
        MessageKind.PLAN_COMMENT,
        MessageKind.PLAN_CUT,
        MessageKind.PLAN_UNDO,
        MessageKind.TASK_NOTE,
        MessageKind.DATA_SUBSCRIPTION,
        MessageKind.BUDGET_EVENT,
        MessageKind.RELEASE_OUTDATED,
    }
)
"""Reminders and work events. At night or on a non-working day, they wait for the next working morning."""

ACCOUNT_MESSAGE_KINDS: Final = frozenset({MessageKind.INVITATION, MessageKind.NEW_PASSWORD})
"""The kinds that contain a confidential link. Notification preferences do not apply to them."""

SECURITY_KINDS: Final = ACCOUNT_MESSAGE_KINDS | {MessageKind.WAY_IN}
"""The kinds that concern access to the recipient's account. They do not wait for the end of quiet hours."""


class Audience(StrEnum):
    """Who is notified about a task. An escalation policy can also name a role (`role:governor`) or a position."""

    OWNER = "owner"  # the assignee, or all candidates if the task is unclaimed
    GROUP = "group"  # all candidates
    SUPERIOR = "superior"  # the holders of the supervising position
    SECOND_SUPERIOR = "second_superior"  # the holders of the next supervising position
