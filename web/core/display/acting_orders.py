"""Why somebody has the work of a position that is not theirs: by which order or absence, and until when."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence

from flask_babel import gettext as _
from sqlalchemy.orm import Session

from engine import SYSTEM, Task
from web.core.composition import Reading
from web.core.text.formatting import long_date, period
from web.core.text.template_texts import language
from web.core.users.former_names import NamesThen
from workflows.organization.approvals.authors import authors_of
from workflows.organization.models import Absence, ActingOrder
from workflows.organization.positions.acting_orders import signing_kind
from workflows.organization.positions.capacities import Holder, names_of
from workflows.organization.positions.corrections import called
from workflows.organization.positions.titles import acting_title, order_words
from workflows.plans.queries.substitute_steps import away_during


def order_in_words(order: ActingOrder | Holder) -> str:
    """Return how and by which order somebody acts; of number and date what was given."""
    kind, dated = signing_kind(order.kind or "", order.position), long_date(order.dated) if order.dated else ""
    return order_words(kind, order.number, dated, language=language())


def order_with_authors(session: Session, order: ActingOrder) -> str:
    """Return an order in words, with who has entered and who has approved it."""
    words = order_in_words(order)
    ((author, approver),) = authors_of(session, [order])
    names, at = NamesThen(called(session, [author, approver])), order.recorded_at
    issuer = names.at(author, at)
    if order.recorded_by == SYSTEM.id or not issuer:
        return words
    words = f"{words} {_('entered by %(who)s', who=issuer)}"
    return words if approver in {"", author} else f"{words} {_('Approved by')}: {names.shown(approver, at)}"


def acting_words(read: Reading, task: Task, able: Sequence[Holder]) -> str:
    """Return by which order, or for whom and why, the person who has a task acts; empty where it is their position.

    `able` are those who may act in one of its positions.
    """
    mine = [one for one in able if one.person == task.assignee]
    if not mine or mine[0].kind is None or mine[0].order is None:  # own positions come first
        return ""
    order = read.session.get_one(ActingOrder, mine[0].order)
    time = period(order.valid_from, order.valid_to)
    absence = read.session.get(Absence, order.absence_id) if order.absence_id is not None else None
    if absence is None:
        return f"{order_in_words(order)} · {time}"
    away = names_of(read.session, [absence.person_id]).get(absence.person_id, "–")
    how = acting_title(signing_kind(order.kind, order.position), away, language=language())
    return f"{how} ({absence.reason}) · {time}"


def substitutions(read: Reading, task_ids: Collection[str]) -> dict[str, str]:
    """Return, of those tasks that were done by the substitute of a colleague in the same position, who was away."""
    away = away_during(read.session, task_ids) if task_ids else {}
    names = names_of(read.session, set[str]().union(*away.values())) if away else {}
    return {
        task: _("substituting for %(who)s, who was away", who=", ".join(names[one] for one in people))
        for task, people in away.items()
    }


def uncovered_words(substitute: str, start: dt.datetime) -> str:
    """Return to somebody who will be away from when on nobody stands in, and what to do."""
    words = _(
        "Nobody covers your work from %(date)s, because the term of %(who)s ends before you return. Enter an absence "
        "with another substitute for those days.",
        date=long_date(start),
        who=substitute,
    )
    return str(words)


def gap_words(absent: str, substitute: str, start: dt.datetime) -> str:
    """Return the same to the office of somebody who will be away."""
    words = _(
        "Nobody covers the work of %(away)s from %(date)s, because the term of %(who)s ends earlier. Ask for another "
        "substitute, or ask an administrator for an acting order.",
        away=absent,
        date=long_date(start),
        who=substitute,
    )
    return str(words)


def unsignable_words(task: str, position: str) -> str:
    """Return that nobody at work may sign a task, and what mends it."""
    words = _(
        "“%(task)s” is waiting for %(position)s, and nobody at work may sign it: they are away, or have written the "
        "plan.",
        task=task,
        position=position,
    )
    return f"{words} {next_rank_words()}"


def next_rank_words() -> str:
    """Return how somebody else comes to sign for a holder who is away."""
    words = _(
        "The absent person can choose “Name somebody else” under “Out of office”, or an administrator can replace the"
        " substitute's order on the position page. If everyone of one rank has worked on the plan, the next rank can "
        "be chosen."
    )
    return str(words)
