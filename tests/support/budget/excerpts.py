"""Collects all that a project's pages read of the ledger, to compare its excerpt with the whole year."""

from sqlalchemy import select

from saanphaen.workflows.budget.ledger.balances import load_year_positions
from saanphaen.workflows.budget.ledger.balances.excerpts import load_project_positions
from saanphaen.workflows.budget.ledger.balances.expiry import expired_amounts
from saanphaen.workflows.budget.ledger.balances.letters import allotment_changes
from saanphaen.workflows.budget.ledger.breakdown import budget_breakdown
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.spans import load_project_spans, load_spans
from saanphaen.workflows.budget.monitoring.project_rows import ProjectSummary
from saanphaen.workflows.budget.monitoring.reports.status import reported_statuses
from saanphaen.workflows.budget.monitoring.spending_history import spending_history
from saanphaen.workflows.budget.monitoring.year_end.leftover import is_releasable


def excerpts_and_whole(session, year_id, today):
    """Return the facts of a year's projects by name: from their excerpts, and from the whole year."""
    all_spans = load_spans(session, [year_id], all_links=True)
    all_statuses = reported_statuses(session, [year_id], today)
    excerpts, whole = {}, {}
    for project in session.scalars(select(YearProject).filter_by(year_id=year_id)).all():
        spans = load_project_spans(session, year_id, [project.id])
        positions = load_project_positions(session, project, spans)
        statuses = reported_statuses(session, [year_id], today, spans, project_ids=[project.id])
        excerpts[project.name] = _facts(session, project, positions, spans, statuses)
        whole[project.name] = _facts(session, project, load_year_positions(session, positions), all_spans, all_statuses)
    return excerpts, whole


def _facts(session, project, positions, spans, statuses):
    year = positions[project.year_id]
    ids = year.project_activities.get(project.id, [])
    may_change_leftover = not year.has_year_end and any(is_releasable(year.activities[key]) for key in ids)
    has_released = any(year.activities[key].released for key in ids)
    linked_contracts = [position.contracts for position in positions.values()]
    own_contracts = year.contracts.by_project.get(project.id, [])
    return {
        "summary": ProjectSummary.of(project, year, statuses.get(project.id)),
        "links": (spans.linked.get(project.id), spans.work.get(project.id)),
        "activities": [(year.activities[key], budget_breakdown(year, year.activities[key])) for key in ids],
        "figures": [(year.figures.get(key), year.imported.get(key), year.disagreements.get(key)) for key in ids],
        "row": (whole := year.whole_project(project.id)) and (whole.money, whole.disagreement, whole.undivided_paid),
        "dates": (year.spending_date(ids), {name: day for name, day in year.dates.items() if name not in _SPENDING}),
        "lines": [
            (assigned.line, assigned.portions)
            for lines in year.lines.values()
            for assigned in lines
            if assigned.portions.keys() & ids
        ],
        "allotments": [change for change in allotment_changes(year.allotments) if change.activity_id in ids],
        "falls": [fall for fall in year.unexplained_falls if fall.activity_id in ids],
        "recalls": [recall for recall in year.undivided_recalls if recall.previous.keys() & ids],
        "history": spending_history(session, year, project),
        "year end": (year.has_year_end, year.year_end and expired_amounts(year, project.id)),
        "leftover": may_change_leftover and (year.balanced and not year.leftover, has_released and year.leftover),
        "contracts": [(contract.id, contract.entries, contract.moves) for contract in own_contracts],
        "due later": year.contracts.due_later(project.id, year.last_day.year + 543, linked_contracts),
        "uncovered": [
            (share.contract.id, share.key) for share in year.contracts.uncovered if share.contract in own_contracts
        ],
    }


_SPENDING = ("committed", "paid")  # The year's dates of spending describe all projects together.
