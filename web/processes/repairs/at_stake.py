"""What administrators must know of the tasks that a repair ends: who has them, and what their body said last."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from flask_babel import gettext as _

from engine import Task
from web.core.composition import Reading, composition, directory
from web.text import labels
from web.text.formatting import short_date
from workflows.organization.bodies import Outcome
from workflows.organization.roles import split_group
from workflows.paper_records.external_decisions import bodies_ahead
from workflows.plans.editions.documents import get_document
from workflows.plans.editions.task_edition import editions_before
from workflows.plans.paper_source import RECORD_LETTER
from workflows.plans.queries.registers import DecisionView, decisions_of, last_word


def taken_by(read: Reading, tasks: Sequence[Task]) -> list[str]:
    """Return in words who has taken any of these tasks."""
    taken = [(one.name, one.assignee) for one in tasks if one.assignee]
    names = directory().names_then(read.session, {who for _name, who in taken})
    return [
        _("%(who)s has claimed “%(task)s” and may be working on it.", who=names.shown(who, read.now), task=name)
        for name, who in dict.fromkeys(taken)
    ]


def undecided(read: Reading, task: Task) -> Iterator[str]:
    """Yield which edition lies before a task, and its body's last word; of an agenda only the plans it was against."""
    if (task.process_id, task.element_id) == RECORD_LETTER:
        ahead = bodies_ahead(get_document(read.session, task.business_key or ""))
        names = ", ".join(labels.label(labels.BODIES, body) for body in ahead)
        yield _("The review of each of these bodies is recorded as skipped: %(bodies)s", bodies=names)
        return
    editions = editions_before(read.session, task)
    bodies = {split_group(group)[0] for group in task.candidate_groups}
    plans = composition().panels.subjects(read, sorted(editions))
    for key, number in editions.items():
        decisions = decisions_of(read.session, get_document(read.session, key))
        last = last_word([one for one in decisions if one.edition and one.outcome != Outcome.SKIPPED], bodies)
        if len(editions) == 1 or (last is not None and not last.consents):
            whose = f"{plans[key].title}: " if key != task.business_key else ""
            yield whose + _("Edition %(number)s continues without “%(task)s”.", number=number, task=task.name)
            if last is not None:
                yield _said(last)


def _said(last: DecisionView) -> str:
    said = _(
        "The last decision of %(body)s on this plan was “%(outcome)s”, on edition %(number)s (%(date)s).",
        body=labels.label(labels.BODIES, last.body),
        outcome=labels.decision_words(last),
        number=last.edition,
        date=short_date(last.meeting_date or last.at),
    )
    return " ".join(filter(None, (labels.closed_up(said, last.body), last.comment and f"“{last.comment}”")))
