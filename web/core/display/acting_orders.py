"""Describes the acting orders and absences under which a person does the work of another position.

An acting order is an official order that lets a substitute act in a position. A `Holder` is a person who may act in a
position, and its `kind` and `order` are None unless they do so under such an order.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence

from flask_babel import gettext as _
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.formatting import long_date, period
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.users.former_names import HistoricalNames
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.organization.approvals.authors import authors_of_terms
from saanphaen.workflows.organization.delegation.absences import absence_at, substitutes_of_absent
from saanphaen.workflows.organization.delegation.moved_tasks import find_move
from saanphaen.workflows.organization.models import Absence, ActingOrder
from saanphaen.workflows.organization.positions.acting_orders import displayed_acting_kind
from saanphaen.workflows.organization.positions.capacities import Holder, names_of_people
from saanphaen.workflows.organization.positions.corrections import name_histories
from saanphaen.workflows.organization.positions.titles import acting_title, describe_acting_order
from saanphaen.workflows.plans.queries.substitute_steps import covered_absences_by_task


def acting_order_description(order: ActingOrder | Holder, *, holder: str = "") -> str:
    """Describe an acting order by its kind, and by the holder's name, its number and its date if they are known."""
    kind = displayed_acting_kind(order.kind or "", order.position)
    dated = long_date(order.dated) if order.dated else ""
    return describe_acting_order(kind, order.number, dated, holder=holder, language=language())


def order_with_authors(session: Session, order: ActingOrder) -> str:
    """Describe an acting order, including the absent holder, who entered it and who approved it."""
    ((author, approver),) = authors_of_terms(session, [order])
    absent = session.get_one(Absence, order.absence_id).person_id if order.absence_id is not None else ""
    names = HistoricalNames(name_histories(session, [author, approver, absent]))
    at = order.recorded_at
    description = acting_order_description(order, holder=names.at(absent, at))
    issuer = names.at(author, at)
    if order.recorded_by == SYSTEM.id or not issuer:
        return description
    description = f"{description} {_('entered by %(who)s', who=issuer)}"
    return description if approver in {"", author} else f"{description} {_('Approved by')}: {names.shown(approver, at)}"


def describe_acting_assignee(read: Reading, task: Task, eligible_holders: Sequence[Holder]) -> str:
    """Describe the order or absence under which a task's assignee acts. It is empty for their own position.

    `eligible_holders` are the people who may act in one of the task's candidate positions.
    """
    assignee_holders = [holder for holder in eligible_holders if holder.person == task.assignee]
    # A person's own positions are listed before those under an acting order.
    if not assignee_holders or assignee_holders[0].kind is None or assignee_holders[0].order is None:
        return ""
    orders = [read.session.get_one(ActingOrder, holder.order) for holder in assignee_holders]
    move = find_move(read, task) if len(orders) > 1 else None  # They cover for several people in this position.
    order = next((order for order in orders if move and order.absence_id == move.absence_id), orders[0])
    validity = period(order.valid_from, order.valid_to)
    absence = read.session.get(Absence, order.absence_id) if order.absence_id is not None else None
    if absence is None:
        return f"{acting_order_description(order)} · {validity}"
    absent_name = names_of_people(read.session, [absence.person_id]).get(absence.person_id, "–")
    title = acting_title(displayed_acting_kind(order.kind, order.position), absent_name, language=language())
    return f"{title} ({absence.reason}) · {validity}"


def substitution_notes(read: Reading, task_ids: Collection[str]) -> dict[str, str]:
    """Return a note by task ID for tasks that were done for an absent colleague in the same position."""
    covered = covered_absences_by_task(read.session, task_ids) if task_ids else {}
    names = names_of_people(read.session, {absence.person_id for absences in covered.values() for absence in absences})

    def describe(absences: Sequence[Absence]) -> str:
        note = _(
            "substituting for %(who)s, who was away", who=", ".join(names[absence.person_id] for absence in absences)
        )
        orders = [_("By order %(number)s.", number=canonical(absence.number)) for absence in absences if absence.number]
        return " · ".join([note, *orders])

    return {task: describe(absences) for task, absences in covered.items()}


def absence_notes(read: Reading, people: Collection[str]) -> dict[str, str]:
    """Return a note for each of these people who is away, which names their substitute."""
    substitutes = substitutes_of_absent(read.session, people, read.now)
    names = names_of_people(read.session, set(substitutes.values()))
    return {person: _("away; substitute: %(who)s", who=names[other]) for person, other in substitutes.items()}


def describe_forwarding(read: Reading, task_id: str, chosen: str) -> str:
    """Say where a task went that was given to an absent person. The text is empty if the chosen person has it."""
    assignee = read.tasks.get(task_id).assignee
    if assignee == chosen or absence_at(read.session, chosen, read.now) is None:
        return ""
    names = names_of_people(read.session, list(filter(None, (chosen, assignee))))
    if assignee is None:
        return str(
            _(
                "%(name)s is away and has no substitute for this task, so it is open to others meanwhile.",
                name=names[chosen],
            )
        )
    return str(
        _("%(name)s is away, so %(who)s has the task until they return.", name=names[chosen], who=names[assignee])
    )


def substitute_away_message(substitute: str, start: dt.datetime, end: dt.datetime | None) -> str:
    """Warn an absent person that their substitute is away too, and explain what to do."""
    message = _(
        "Your substitute, %(who)s, is also away: %(time)s. Name somebody else from the first of those days, or your "
        "work may wait.",
        who=substitute,
        time=period(start, end),
    )
    return str(message)


def cover_gap_message_for_absentee(substitute: str, start: dt.datetime) -> str:
    """Warn a person that part of their absence has no substitute, and explain what to do."""
    message = _(
        "Nobody covers your work from %(date)s, because the term of %(who)s ends before you return. Enter an absence "
        "with another substitute for those days.",
        date=long_date(start),
        who=substitute,
    )
    return str(message)


def cover_gap_message_for_office(absent: str, substitute: str, start: dt.datetime) -> str:
    """Warn an office that part of a colleague's absence has no substitute, and explain what to do."""
    message = _(
        "Nobody covers the work of %(away)s from %(date)s, because the term of %(who)s ends earlier. Ask for another "
        "substitute, or ask an administrator for an acting order.",
        away=absent,
        date=long_date(start),
        who=substitute,
    )
    return str(message)


def requester_left_message(task: str) -> str:
    """Explain that a task of a personal request waits for a person who has left, and what to do."""
    return str(
        _(
            "“%(task)s” waits for the person who made this request, who has left the position. Cancel the case.",
            task=task,
        )
    )


def no_signer_message(task: str, position: str, *, has_excluded: bool = False) -> str:
    """Explain that nobody at work may sign a task, and how to fix that."""
    if has_excluded:
        return str(
            _(
                "“%(task)s” needs another %(position)s: everybody at work made the request or already takes part in "
                "this step. Appoint somebody, or record an acting order.",
                task=task,
                position=position,
            )
        )
    message = _(
        "“%(task)s” is waiting for %(position)s, and nobody at work may sign it: they are away, or have taken part "
        "in the work.",
        task=task,
        position=position,
    )
    return f"{message} {other_signer_hint()}"


def other_signer_hint() -> str:
    """Explain how another person can be named to sign for an absent holder."""
    message = _(
        "The absent person can choose “Name somebody else” under “Out of office”, or an administrator can replace the"
        " substitute's order on the position page. If everyone of one rank has worked on the plan, the next rank can "
        "be chosen."
    )
    return str(message)
