"""What a person can be told, and the facts that each message has; the words for them are the pages' own."""

from __future__ import annotations

from collections.abc import Mapping
from enum import StrEnum
from typing import Final


class MessageKind(StrEnum):
    """The kinds of messages.

    Most are about a task and have these facts: `clock`, `task_id`, `name`, `process_id`, `element_id`,
    `business_key`, `unit`, `due` (ISO 8601, UTC), `rung` (working days after the due day, negative before it),
    `working_days_late` (0 until it is late), `working_days_left` (on the day on which it is told, 0 from the due day
    on), `came_late` (the date had passed before it came: its days are counted since then),
    `as` (`owner`, `superior` or `second_superior`: why this person is told), `group` (the candidate group through
    which), `assignee` (a person id, or null) and `late_seconds` (how much later than planned it was told).

    `new_task` has of these `task_id`, `name`, `process_id`, `element_id`, `business_key`, `unit`, `due` (or null),
    `as`, `group` and `assignee`, and says `how` the task has come to this person (`Arrival`), `by` whom (a person id,
    or null) and for what `reason` (empty where none was given).

    `due_moved` is about one or several tasks: the facts are those of the one that is due first, without those of rungs;
    `old_due` is where it was due before, `count` how many have moved, `reason` why.

    Those about a change of a process have `draft` (its number), `name`, `note`, `result` (what happened to it),
    `effective` (the moment from which it holds, where that is still to come) and `group`; those about a repair have
    `request` instead of `draft`, about another act for two `act`. `draft_comment` has the `step`, and as its `result`
    `asked` or `answered`.

    `left_out` has `name`, `business_key`, `element_id`, `group`, `reason` and `basis` (the rule by which it was).

    `nobodys_task` has `name`, `business_key`, `group`, the `position` for which it waits, its `title`, and whether it
    `exists`; `unsignable` where all who are in it are away or have written the plan.

    `plan_result` has `business_key`, `group`, `outcome`, `reason` and `next` (what follows for the reader); of a
    decision also `body`, its own `word`, `remarks` (how many came with it), whether it is `corrected`, its
    `edition`, `fix_by` (a day, or null) and, where somebody decided by an order, `by` whom in which `capacity`;
    of another task that was done so for the reader, its name as `signed`. `for_you` marks the holder in whose name
    it was done; a submission has the number of its `letter`.

    `opinion_answered` has `business_key`, `group`, `answers` (how many of each disposition) and, where it is one
    opinion, the `reason` of its answer; `withdrawn` once the answers were taken back.

    `opinions_wait` has `business_key`, `group`, the `round`, and either how many `threats` there may be, or the `count`
    of unread opinions, how many of them are `held`, and the day `read_by`, or how many topics have `lost` an effect
    without a reason.

    `plan_part` has `business_key`, `group`, `name` and `reason`; of one that is handed in, the `office` and the uid
    of the `part`.

    `plan_offer` has the `business_key` of the reader's plan, `group`, the `count` of offers, and of the first its id
    as `offer`, its `province`, its `name`, `how` it stands, the name of the project `into` which it went, and the
    `reason`.

    `plan_cut` has `business_key`, `group`, the `count` of projects and the `name` of the first.

    `plan_comment` has `business_key`, `group`, the `name` and the uid (`about`) of its object, and its text as `note`;
    once it is over, the `result` `settled`, or `answered` with the answer as `note`.

    `data_subscription` has `group`, the `subscription`, the `name` of its dataset, and whether the refresh `failed`.

    `own_matter` has `business_key`, `how` it stands (`returned`, or the state in which it has ended) and, where they
    are known, the `name` of the step that led to it, the `word` of its outcome and the `reason`. A project change
    adds its id as `project_change` and the requester's `group`.

    `stuck` has the `incident`, its `code`, the `name` of its step and the `business_key` of its run; of a broken
    seal instead the hash as `seal`, the `edition` and the `business_key` of its plan. When LINE's monthly quota is
    used up, it has `line_quota` instead.

    `taken_back` is about one or several tasks: `task_id`, `name`, `business_key` and `group` are those of the first,
    `count` says how many, `how` what has become of them (`Loss`), `reason` why, where somebody has said so;
    `all_in` that the national intake has closed by itself.

    `acted_for` has `name` (the number of the order), `group` (the position), `person` (who acts), `by` (who wrote it
    down), `how` (its kind; earlier ones lack it), `from` and `until` (moments; null without an end), and whether
    it is the reader's `own`; to the office of somebody whose substitute goes, who is `away`; `ended` where
    somebody has ended it before its time.

    `way_in` has `what` (`WayIn`), `by` (a person id; empty for the operator) and `approved_by` (the same, where one
    person did it).

    Those about an account have `account` (the name under which the person signs in), `until` (the moment at which the
    enclosed link ends), `to` (the address to which the letter goes) and `by` (the person who sends it, or empty).
    """

    NEW_TASK = "new_task"  # a task has come to this person
    DUE_SOON = "due_soon"  # a task is due in some working days
    DUE_TODAY = "due_today"  # a task is due today, or before the next working day
    OVERDUE = "overdue"  # a task is late
    OVERDUE_BELOW = "overdue_below"  # a task of a subordinate position is late
    DUE_MOVED = "due_moved"  # a day off was announced or withdrawn: tasks are due on another day
    PROPOSAL_WAITS = "proposal_waits"  # a change of a process, or a repair, waits for this person's approval
    PROPOSAL_DECIDED = "proposal_decided"  # what this person has proposed is approved, returned, in force
    DRAFT_COMMENT = "draft_comment"  # a step of this person's draft has a comment, or their comment its answer
    LEFT_OUT = "left_out"  # a plan has gone on without a decision that this person could have made
    NOBODYS_TASK = "nobodys_task"  # a task waits for a position in which nobody is, and this person can appoint
    STUCK = "stuck"  # a run cannot go on until an administrator mends it
    PLAN_RESULT = "plan_result"  # a body has decided on a plan, it has come to its end, or an input was settled
    OPINION_ANSWERED = "opinion_answered"  # what this person's office has said on a draft has its answers
    OPINIONS_WAIT = "opinions_wait"  # opinions wait to be read by this person, or one may be a threat
    PLAN_PART = "plan_part"  # an office has handed in its part of a plan, or this person's office has it no longer
    PLAN_OFFER = "plan_offer"  # a province has offered projects to its cluster or withdrawn one, or has its answer
    PLAN_CUT = "plan_cut"  # somebody else has lowered the money of projects of this person's office
    PLAN_COMMENT = "plan_comment"  # this person is to see to a comment on the content of a plan, or theirs is settled
    DATA_SUBSCRIPTION = "data_subscription"  # a subscribed dataset has changes to review, or cannot be read
    OWN_MATTER = "own_matter"  # a matter that this person has started was sent back, or is over
    TAKEN_BACK = "taken_back"  # a task is this person's no longer, and not by their own act
    ACTED_FOR = "acted_for"  # an order lets somebody act in a position that this person holds, or this person in one
    WAY_IN = "way_in"  # somebody else has opened a way into the account of this person
    INVITATION = "invitation"  # this person has an account, and a link by which to begin
    NEW_PASSWORD = "new_password"  # noqa: S105 (a kind): a link by which this person sets another password


class Arrival(StrEnum):
    """How a task has come to somebody."""

    OPENED = "opened"  # the process has got that far
    RETURNED = "returned"  # somebody has decided that it has to be done again, or better
    REJECTED = "rejected"  # a body has not approved the plan
    HANDED_OVER = "handed_over"  # to this person alone
    GIVEN_BACK = "given_back"  # to those who may take it
    REOPENED = "reopened"  # what had ended it was taken back
    WAITING = "waiting"  # it was there before this person came into the position


class Loss(StrEnum):
    """How a task has gone from somebody."""

    WITHDRAWN = "withdrawn"  # nobody has to do it any more
    HANDED_ON = "handed_on"  # another has it
    RELEASED = "released"  # it is back with all who may take it


class WayIn(StrEnum):
    """How somebody else than its owner could get into an account, or has changed whose it seems to be."""

    SLIP = "slip"  # a link on paper
    PASSWORD = "password"  # noqa: S105 (a kind): one that somebody else has set
    SECOND_STEP = "second_step"  # it was reset
    ADDRESS = "address"  # links go to another one
    OFFICE_ACCOUNT = "office_account"  # it was taken off, and another one can be tied
    NAME = "name"  # what is done through it stands under another name
    CLOSED = "closed"  # the owner is shut out
    OPENED = "opened"  # whatever opened it before does so again
    LEFT = "left"  # the owner is said to leave the service, at the moment `until`
    STAYS = "stays"  # that was taken back
    DISMISSED = "dismissed"  # the owner's position `group` was ended, or the appointment taken back


def reaches_who_left(kind: MessageKind, facts: Mapping[str, object]) -> bool:
    """Tell whether a message goes out to somebody who has left the service: only the one that tells them so."""
    return kind is MessageKind.WAY_IN and facts.get("what") == WayIn.LEFT


OF_PROCESSES: Final = frozenset({MessageKind.PROPOSAL_WAITS, MessageKind.PROPOSAL_DECIDED, MessageKind.DRAFT_COMMENT})
"""The kinds that only administrators are told."""

OF_OFFICE_HOURS: Final = frozenset(
    {
        MessageKind.DUE_SOON, MessageKind.DUE_TODAY, MessageKind.OVERDUE, MessageKind.OVERDUE_BELOW,
        MessageKind.DUE_MOVED, MessageKind.LEFT_OUT, MessageKind.PLAN_RESULT, MessageKind.OPINION_ANSWERED,
        MessageKind.TAKEN_BACK, MessageKind.OWN_MATTER, MessageKind.PLAN_PART, MessageKind.PLAN_OFFER,
        MessageKind.PLAN_COMMENT, MessageKind.PLAN_CUT, MessageKind.DATA_SUBSCRIPTION,
    }
)  # fmt: skip
"""Reminders and events of work: what arises at night or on a day off waits for the next working morning."""

OF_ACCOUNTS: Final = frozenset({MessageKind.INVITATION, MessageKind.NEW_PASSWORD})
"""The kinds that enclose something for their reader: nobody chooses how they are told of these."""


class Audience(StrEnum):
    """In which part somebody is told; beside these a ladder may name a role (`role:governor`) or a position."""

    OWNER = "owner"  # who has the task, else all who may take it
    GROUP = "group"  # all who may take it
    SUPERIOR = "superior"  # the holders of the position above
    SECOND_SUPERIOR = "second_superior"  # and of the one above that
