"""The notification bell, the list of a person's notifications by day, and the links from them.

Where a notification leads depends on its stored "facts", whose keys `MessageKind` documents. The fact `group` is the
position in which the person was notified. A user works in one position at a time (their capacity), and may have to
switch before they can open the target.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from itertools import groupby
from typing import Any

from flask import Blueprint, Response, abort, flash, make_response, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext
from flask_login import current_user
from sqlalchemy import select
from werkzeug.wrappers import Response as AnyResponse

from saanphaen.engine import MigrationState, TaskList
from saanphaen.web.core.composition import Reading, composition, reading, unit_of_work
from saanphaen.web.core.inputs import Action, Button, Code, Parameter, Query
from saanphaen.web.core.pagination import cursor_page, int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import background, signed_in
from saanphaen.web.core.permissions.visibility import count_to_do, may_open_task, user_visibility
from saanphaen.web.core.task_panels.registry import TaskSubject
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.core.users.current_user import Capacity
from saanphaen.web.notifications.case_links import case_url
from saanphaen.web.notifications.messages.deputy_texts import with_display_names
from saanphaen.web.notifications.messages.sentences import (
    NotificationView,
    deduplication_key,
    describe_group,
    describe_message,
    is_owner,
)
from saanphaen.workflows.core.database.ids import MAX_ID
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.deadlines.overview.visibility import find_visible_units
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.kinds import ACCOUNT_MESSAGE_KINDS, PROCESS_MESSAGE_KINDS, MessageKind
from saanphaen.workflows.notifications.messages import (
    NotificationMessage,
    list_notifications,
    load_message_groups,
    mark_all_read,
    mark_read,
)
from saanphaen.workflows.organization.authority import administers, appointing_positions
from saanphaen.workflows.organization.custom_cases import parse_case_key
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.plans.queries.acting_steps import last_task_done_in_capacity
from saanphaen.workflows.plans.tracking.decision_notifications import NextAction

# The pages that notifications about a budget year open, by a fact that only they have.
_BUDGET_PAGES = {"before": "year_end.show", "lapsing": "lapsing.index"}
blueprint = Blueprint("notifications", __name__, url_prefix="/notifications")
set_access_heading(blueprint, "account")
PAGE_SIZE = 30


class NotificationQuery(Query):
    """The list's filter, the counts that the page shows, and whether a link opens a whole group."""

    show = Code()
    seen = Code()
    work = Code()
    whole_group = Button(name="all")


class MarkReadAction(Action):
    """The newest message that the list showed."""

    upto = Parameter(lambda text: int(text) if 0 <= int(text) <= MAX_ID else None)


@blueprint.get("")
@signed_in
@describe_route(_l("Your notifications"), expect.ANY_USER)
def index() -> str:
    """List the person's news, the newest first."""
    before = int_cursor("before")
    unread = NotificationQuery().show == "unread"
    with reading() as read:
        person = current_user.person_id
        messages = list_notifications(
            read.session, person, limit=PAGE_SIZE + 1, before=before, unread=unread, in_bell=True
        )
        page_messages, pagination = cursor_page("before", messages, PAGE_SIZE, lambda message: message.id)
        descriptions = _without_same_day_repeats(page_messages, _describe_messages(read, page_messages))
        days = [
            (day, list(of_day))
            for day, of_day in groupby(descriptions, lambda description: bangkok_date(description.at))
        ]
        # `elsewhere` names a message that the user can open only in another capacity, so the page offers to switch.
        elsewhere_id = int_cursor("elsewhere")
        elsewhere = _own_message(read, elsewhere_id) if elsewhere_id else None
        return render_template(
            "notifications/index.html",
            message_in_other_capacity=elsewhere,
            other_capacity=_other_capacity(elsewhere) if elsewhere else None,
            days=days,
            today=bangkok_date(read.now),
            yesterday=bangkok_date(read.now - dt.timedelta(days=1)),
            only_unread=unread,
            newest_message_id=page_messages[0].id if page_messages else None,
            pagination=pagination,
        )


@blueprint.get("/bell")
@signed_in
@background
@describe_route(_l("How many messages are unread"), expect.ANY_USER)
def bell() -> Response:
    """Return the bell's markup if the counts of news and of tasks differ from the page's, and otherwise 204."""
    query = NotificationQuery()
    with reading() as read:
        to_do = count_to_do(read, current_user)
    if query.seen == str(current_user.unread) and query.work in {"", str(to_do)}:
        return make_response("", 204)
    return make_response(render_template("notifications/_bell.html", to_do=to_do))


@blueprint.get("/<int:message_id>")
@signed_in
@describe_route(
    _l("Go to what a message is about"), expect.RECORD_OWNER, trace=_l("The message counts as read from then on.")
)
def follow(message_id: int) -> AnyResponse:
    """Mark a message as read, and redirect to its subject or to the list of everything in its group."""
    with unit_of_work() as uow:
        message = _own_message(uow, message_id)
        if message is None:
            abort(404)
        mark_read(uow.session, current_user.person_id, message_id, now=uow.now)
    target_url = _message_url(message, whole_group=NotificationQuery().whole_group)
    if not target_url and _other_capacity(message) is not None:
        return redirect(url_for("notifications.index", elsewhere=message_id), code=303)
    if not target_url and message.kind is MessageKind.PROCESS_NOTICE:
        flash(_("This notice is for your information. There is nothing more to open."), "done")
    elif not target_url:
        flash(_("You cannot open this item in your current position."), "due")
    return redirect(target_url or url_for("notifications.index"), code=303)


@blueprint.post("/read")
@signed_in
@describe_route(_l("Mark all messages as read"), expect.ANY_USER)
def read_all() -> AnyResponse:
    """Mark everything as read, up to the newest message that the page showed."""
    with unit_of_work() as uow:
        count = mark_all_read(uow.session, current_user.person_id, now=uow.now, upto=MarkReadAction().upto)
    flash(ngettext("%(num)d message is marked as read.", "%(num)d messages are marked as read.", count), "done")
    return redirect(url_for("notifications.index"), code=303)


def _own_message(read: Reading, message_id: int) -> NotificationMessage | None:
    messages = list_notifications(read.session, current_user.person_id, limit=1, before=min(message_id, MAX_ID - 1) + 1)
    return messages[0] if messages and messages[0].id == message_id else None


def _tab_of(message: NotificationMessage) -> str:
    """Return the tab of the plan's page that a message concerns, or "" for the whole plan."""
    if message.facts.get("next") == NextAction.NEXT_MEETING and message.facts.get("remarks"):
        return "remarks"
    return "consultations" if message.kind is MessageKind.OPINION_ANSWERED or "round" in message.facts else ""


def _message_url(message: NotificationMessage, *, whole_group: bool) -> str:
    """Return the URL for a message, or "" if the user cannot open it in their current capacity.

    With `whole_group`, the URL is that of a list: the inbox for a task, or the plan's proposals for a proposal.
    """
    facts = message.facts
    may_see = "confirmation" in facts or _may_see_task(message)
    if message.kind in ACCOUNT_MESSAGE_KINDS or message.kind is MessageKind.WAY_IN:
        return url_for("own_sessions.show")
    if message.kind in {MessageKind.ACTED_FOR, MessageKind.NOBODYS_TASK, MessageKind.STUCK} and "seal" not in facts:
        return _substitute_url(message) if facts.get("own") or facts.get("ended") else _position_url(facts)
    if message.kind in PROCESS_MESSAGE_KINDS and (
        may_see or ("act" in facts and not administers(current_user.all_groups))
    ):
        return _approval_url(facts)
    if whole_group and may_see and (list_url := _list_url(message)):
        return list_url
    if not is_owner(message):
        return _others_work_url(message)
    return url_for("tasks.show", task_id=str(facts.get("task_id", ""))) if may_see else ""


def _list_url(message: NotificationMessage) -> str:
    """Return the URL of the list that holds a message's task or proposal, or "" if it is about neither."""
    if "sender_office" in message.facts:
        cycle, _separator, unit = _business_key(message).partition("/")
        return url_for("projects.proposals", cycle=cycle, unit=unit)
    return url_for("tasks.inbox", tab=TaskList.TO_DO.value) if is_owner(message) else ""


def _others_work_url(message: NotificationMessage) -> str:
    if message.kind is MessageKind.TASK_NOTE:
        return _note_url(message)
    # Only reminders about a deadline have the fact "clock".
    return _deadline_url(message) if "clock" in message.facts else _subject_url(message)


def _note_url(message: NotificationMessage) -> str:
    """Return a note's URL. A question goes to a person, who can answer it in any capacity."""
    may_open = message.facts["how"] == "question" or _may_see_task(message)
    return url_for("conversation.note", note_id=message.facts["note_id"]) if may_open else ""


def _deadline_url(message: NotificationMessage) -> str:
    """Return the page on which a superior settles a delay, in the position in which they were told of it."""
    if message.facts.get("group") not in current_user.actor.groups and _other_capacity(message) is not None:
        return ""
    with reading() as read:
        units = find_visible_units(read.session, user_visibility(), read.now).read_by(current_user.person_id, read.now)
        is_visible = units.listed_deadlines(read.session)
        deadline_id = read.session.scalar(
            select(TaskDeadline.id).where(TaskDeadline.id == message.facts["clock"], is_visible)
        )
    return url_for("deadlines.show", deadline_id=deadline_id) if deadline_id else _subject_url(message)


def _content_url(message: NotificationMessage) -> str:
    cycle, _separator, unit = _business_key(message).partition("/")
    if message.kind is MessageKind.PLAN_CUT:
        return url_for("projects.index", cycle=cycle, unit=unit)
    if message.kind is MessageKind.PLAN_UNDO:
        return url_for("writing.changes" if message.facts["is_planner"] else "writing.index", cycle=cycle, unit=unit)
    if "offer" in message.facts:
        if message.facts["count"] != 1:
            return url_for(
                "projects.proposals" if "sender_office" in message.facts else "projects.offers", cycle=cycle, unit=unit
            )
        return url_for("projects.show_offer", cycle=cycle, unit=unit, offer_id=message.facts["offer"])
    if part := message.facts.get("part"):
        return url_for("writing.part", cycle=cycle, unit=unit, uid=part)
    return url_for("writing.comments", cycle=cycle, unit=unit, about=message.facts.get("about"))


def _opinion_register_url(message: NotificationMessage) -> str:
    cycle, unit, number = str(message.facts["round"]).split("/")
    if "lost" in message.facts:
        return url_for("opinions.effects", cycle=cycle, unit=unit, number=number)
    state = "threats" if "threats" in message.facts else None
    endpoint = "opinions.held" if state or message.facts["held"] else "opinions.release"
    return url_for(endpoint, cycle=cycle, unit=unit, number=number, state=state)


def _subject_url(message: NotificationMessage) -> str:
    """Return the URL of a message's subject, or of the list of decisions for several results of a meeting."""
    budget_page = next((page for fact, page in _BUDGET_PAGES.items() if fact in message.facts), "budget.projects")
    for fact, endpoint, argument in (
        ("subscription", "data_subscriptions.show", "subscription_id"),
        ("budget_year", budget_page, "year_id"),
        ("released_year", "delivery_releases.show", "year_id"),
        ("project_change", "project_changes.show", "change_id"),
    ):
        if fact in message.facts and message.facts["group"] in current_user.actor.groups:
            values: dict[str, Any] = {argument: message.facts[fact]}
            return url_for(endpoint, **values)
    if "results" in message.facts:
        return url_for("cycles.decisions", code=_business_key(message), body=message.facts["body"])
    if message.kind is MessageKind.OPINIONS_WAIT and message.facts["group"] in current_user.actor.groups:
        return _opinion_register_url(message)
    is_edit = message.kind in (MessageKind.PLAN_CUT, MessageKind.PLAN_UNDO)
    concerns_content = is_edit or message.facts.keys() & {"part", "about", "offer"}
    if concerns_content and message.facts["group"] in current_user.actor.groups:
        return _content_url(message)
    with reading() as read:
        if task := _done_for_reader(read, message):
            return url_for("tasks.show", task_id=task)
        subject = _subjects(read, [message]).get(_business_key(message))
        url = subject.url if subject is not None else ""
        if not url and parse_case_key(_business_key(message)):
            url = case_url(read, message)
    return f"{url}?tab={tab}" if url and (tab := _tab_of(message)) else url


def _done_for_reader(read: Reading, message: NotificationMessage) -> str | None:
    """Return the ID of the task done in the user's name, if they can open it in their current capacity."""
    facts = message.facts
    if not (facts.get("for_you") or facts.get("signed")) or facts.get("withdrawn"):
        return None
    name = str(facts.get("signed") or "")
    task = last_task_done_in_capacity(
        read.session, str(facts.get("capacity")), _business_key(message), name=name, until=message.created_at
    )
    return task if task and may_open_task(read, current_user, task) else None


def _substitute_url(message: NotificationMessage) -> str:
    """Return the inbox URL, or "" if the user must first switch to the capacity of substitute."""
    needs_no_switch = message.facts.get("ended") or message.facts["group"] in current_user.actor.groups
    return url_for("tasks.inbox") if needs_no_switch or _other_capacity(message) is None else ""


def _position_url(facts: Mapping[str, object]) -> str:
    """Return the URL of the position that a message concerns, or of the incidents if there is no such position."""
    may_appoint = facts.get("excluded") and facts["group"] in appointing_positions(str(facts["position"]))
    if "away" in facts or (
        facts.get("unsignable") and not may_appoint and facts["group"] not in {ADMIN, facts["position"]}
    ):
        return url_for("staffing.offices")
    if "absence" in facts or (facts.get("unsignable") and facts["group"] == facts["position"]):
        return url_for("staffing.away")
    if facts["group"] not in current_user.all_groups or "clock_after" in facts:  # No page can confirm the time.
        return ""
    if "line_quota" in facts:
        return url_for("deliveries.index", channel=Channel.LINE.value)
    if facts.get("exists") is False or "incident" in facts or "service_account" in facts:
        return url_for("service_accounts.index" if "service_account" in facts else "operations.index")
    return url_for("staffing.show", position=facts.get("position", facts["group"]))


def _approval_url(facts: Mapping[str, object]) -> str:
    """Return the URL of the page on which a request is approved, or which shows its result."""
    if "batch" in facts:
        return url_for(
            "processes.moved", definition_id=facts["definition"], batch=facts["batch"], state=MigrationState.STAYS.value
        )
    if "confirmation" in facts:
        return url_for("confirmations.show", number=facts["confirmation"])
    if "act" in facts:
        return url_for("operations.approval_request_page", number=facts["act"])
    if "request" in facts:
        return url_for("processes.repair_request", request_id=facts["request"])
    return url_for("processes.draft", draft_id=facts["draft"], _anchor="comments" if "step" in facts else None)


def _may_see_task(message: NotificationMessage) -> bool:
    facts = message.facts
    assignee = facts.get("assignee")
    group = facts.get("group")
    is_by_name = assignee is None and not group and is_owner(message)
    return assignee == current_user.person_id or is_by_name or group in current_user.actor.groups


def _other_capacity(message: NotificationMessage) -> Capacity | None:
    """Return another capacity of the user in which the message's subject can be opened, if there is one."""
    group = message.facts.get("group")
    others = (capacity for capacity in current_user.capacities if capacity != current_user.capacity)
    return next((capacity for capacity in others if group in capacity.groups), None)


def _describe_messages(read: Reading, messages: Sequence[NotificationMessage]) -> list[NotificationView]:
    groups = load_message_groups(read.session, current_user.person_id, messages)
    subjects = _subjects(read, messages)
    members = {message.id: message for group in (messages, *groups.values()) for message in group}
    named = {message.id: message for message in with_display_names(read, list(members.values()))}
    return [
        describe_message(named[message.id], subjects.get(_business_key(message)))
        if message.gathered_at is None
        else describe_group(
            [named[member.id] for member in groups[message.gathered_at] or [message]],
            subjects.get(_business_key(message)),
        )
        for message in messages
    ]


def _without_same_day_repeats(
    messages: Sequence[NotificationMessage], descriptions: Sequence[NotificationView]
) -> list[NotificationView]:
    """Return the descriptions, the newest first, without repeats for the same task on the same day.

    Repeats occur when several escalation levels fire on one morning, after a late start or an outage.
    """
    unique: dict[tuple[dt.date, str, str], NotificationView] = {}
    for message, description in zip(messages, descriptions, strict=True):
        unique.setdefault((bangkok_date(description.at), deduplication_key(message), description.text), description)
    return list(unique.values())


def _subjects(read: Reading, messages: Sequence[NotificationMessage]) -> Mapping[str, TaskSubject]:
    keys = sorted({_business_key(message) for message in messages} - {""})
    return composition().panels.subjects(read, keys)


def _business_key(message: NotificationMessage) -> str:
    key = message.facts.get("business_key")
    return key if isinstance(key, str) else ""
