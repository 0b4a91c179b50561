"""Compares the product's figures with the books. The text of a failure begins with the rule that it breaks."""

from tests.support.budget.ledger_simulation.books import Books, gains
from tests.support.budget.ledger_simulation.entries import (
    LEFTOVER,
    LINKABLE,
    SAME_UID,
    UNASSIGNED,
    Approval,
    Release,
    Report,
    Request,
    Sheet,
    Transfer,
    YearEnd,
)

_LACK_OF_MONEY = {
    "budget_funds_insufficient",
    *(f"project_change_{cause}" for cause in ("money_gone", "leftover_gone", "debt_fell")),
}
_SHARING_PROGRESS = {*LINKABLE, *LINKABLE.values(), *SAME_UID, *SAME_UID.values()}


def check_year(books, figures, today):
    _check_withheld(books, figures)
    for activity in books.activities:
        _compare(activity, books.amounts(activity), figures.holders[activity])
    free, unassigned = books.amounts(LEFTOVER), books.amounts(UNASSIGNED)
    _compare(LEFTOVER, {name: free[name] + unassigned[name] for name in free}, figures.holders[LEFTOVER])
    for project in books.projects:
        found = figures.projects[project]
        _compare(project, books.project_amounts(project), found)
        if project not in _SHARING_PROGRESS:
            _compare(project, latest_progress(books.entries, {project: books.projects[project]}), found)
        _check_contracts(books, project, found, is_undecided=project in figures.undecided)
        if books.last_day.replace(month=1, day=1) <= today <= books.last_day:
            assert found["lapsing"].get("uncommitted", 0) == found["rest"], "The governor sees all uncommitted money"
    _check_act(books, figures)


def _compare(subject, expected, found):
    for name, amount in expected.items():
        assert found[name] == amount, f"The books give '{name}': {subject} has {found[name]} instead of {amount}"


def _check_withheld(books, figures):
    """A recall of more leftover money than was released came from some activity, where it cannot also lapse."""
    overdraft = -books.holds(LEFTOVER)
    if books.year_ends and overdraft > 0:
        for activity in books.activities:
            books.withheld[activity] = max(
                0, books.amounts(activity).get("lapsed", 0) - figures.holders[activity]["lapsed"]
            )
        assert books.withheld.total() <= overdraft, "No more is kept from lapsing than was recalled in excess"


def _check_act(books, figures):
    granted = sum(map(books.granted, (*books.activities, UNASSIGNED)))
    parts = ("paid", "committed", "rest", "returned", "lapsed")
    holders = (*figures.projects.values(), figures.holders[LEFTOVER])
    # A recall of more leftover money than was released must come from activities, so it lowers their unreported sum.
    offset = min(max(0, -books.holds(LEFTOVER)), sum(holder["unreported"] for holder in holders))
    for name in (*parts, "budget", "excess"):
        expected = sum(holder[name] for holder in holders) - offset * (name in ("rest", "excess"))
        assert figures.total[name] == expected, f"The projects add up to the year: {name}"
    for holder in holders:
        assert min(holder[name] for name in parts) >= 0, f"No part is negative: {holder['shown']}"
    assert figures.total["unassigned"] == books.granted(UNASSIGNED), "Unassigned money stays unassigned"
    total = sum(figures.total[name] for name in parts) - figures.total["excess"]
    assert total == figures.total["budget"] == granted, f"The act equals its parts: {figures.total['shown']}"


def latest_progress(entries, projects):
    """Return what the latest statement on the progress of some projects says, unless it needs an average."""
    subjects = {name for project, activities in projects.items() for name in (project, *activities)}
    stated = []
    for entry in entries:
        if isinstance(entry, Report) and entry.project in projects:
            values = {name: getattr(entry, name) for name in ("percent", "milestone", "expected_end")}
            stated.append((entry.day, True, {name: value for name, value in values.items() if value is not None}))
        elif isinstance(entry, Sheet):
            rows = [row for row in entry.rows if row.subject in subjects and row.percent is not None]
            stated += [(entry.day, False, {"percent": row.percent} if row.subject in projects else {}) for row in rows]
    if not stated:
        return {"percent": None, "milestone": None}
    latest = max(reversed(stated), key=lambda statement: statement[:2])[2]
    return latest | ({"milestone": "finished"} if latest.get("percent") == 100 else {})


def _check_contracts(books, project, found, *, is_undecided):
    """Check what any rule for commitments must guarantee."""
    activities = books.projects[project]
    contracted = sum(books.spending(activity).contracted() for activity in activities)
    assert found["used"] >= contracted or found["disagrees"], "The contracts are paid or committed"
    if books.has_row(project):
        return
    most = kept = 0
    for activity in activities:
        spending = books.spending(activity)
        others = (max(figure.paid, figure.total or 0) - spending.contracted(figure.day) for figure in spending.stated())
        most += max(spending.money().paid, spending.contracted() + max([0, *others]))
        kept += min(spending.contracted(books.last_day), spending.contracted(), books.holds(activity))
    assert found["used"] <= most, "A contract counts once"
    if not books.year_ends or books.exceptions.keys() & activities:
        return
    # Money that is reserved, or whose payment is taken back after the year end, is no contract that lapses.
    noticed = found["budget"] - found["returned"] - found["lapsed"] + found["debt"]
    assert noticed >= kept or found["disagrees"], "No contract lapses unnoticed"
    if not any(entry.reason for entry in books.year_ends):
        is_open = any(books.closing(activity).disagrees and books.unpaid(activity) for activity in activities)
        assert is_undecided == is_open, "A planner must decide"


def why_not(entry, entries, figures):
    """Return why the books forbid a movement of money, or an empty text."""
    if not isinstance(entry, Release | Request | Approval | Transfer) or getattr(entry, "is_signed", False):
        return ""
    books = Books(entries, entry.year)
    if isinstance(entry, Release):
        more = entry.total - books.released[entry.activity]
        needs = {entry.activity: more, LEFTOVER: -more}
        if more > 0 and books.spending(entry.activity).money().disagrees:
            return "the figures disagree"
    else:
        request = getattr(entry, "request", entry)
        needs = {holder: -gain for holder, gain in gains(request).items()}
        debts = {
            name: money["debt"] for year in figures.values() for name, money in (year.projects | year.holders).items()
        }
        if request.compensates and request.given > debts[request.compensates]:
            return "the debt is lower"
    if books.year_ends:
        return "the year has ended"
    for holder, amount in needs.items():
        reserved = books.reserved(holder) if isinstance(entry, Release | Request) else 0
        if amount > 0 and amount > books.free(holder) - reserved:
            return "the money is not free"
    return ""


def check_refusal(code, objection):
    assert objection or code not in _LACK_OF_MONEY, f"Money that is free can move: {code}"


def check_decided(entry, figures):
    if isinstance(entry, YearEnd):
        assert not figures[entry.year].undecided, "A year end decides every disagreement"


def check_release(activity, before, after, released):
    """Check what stays released after a withdrawal. The books are those before and after it, with all releases."""
    project = before.project_of(activity)
    was_begun = before.spending(activity).money().used
    if was_begun and not (after.spending(activity).money().used or after.undivided(project)):
        assert not released, f"A release goes with what it rests on: {activity}"
    elif released < after.released[activity] and not (before.has_row(project) or before.year_ends):
        assert after.free(activity) < after.reserved(activity) or after.allotment(activity)[1], "A release stays"


def check_shortcuts(figures, total, projects):
    plain = {name: (project["shown"], project["status"]) for name, project in figures.projects.items()}
    assert projects == plain, "The national totals equal the plain calculation"
    assert total in (None, figures.total["shown"]), "The national totals equal the plain calculation"


def check_excerpts(excerpts, whole):
    for project, facts in whole.items():
        for name, expected in facts.items():
            found = excerpts[project][name]
            assert found == expected, f"An excerpt equals the whole year: {project} has {name} {found}, not {expected}"
