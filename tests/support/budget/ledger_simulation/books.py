"""Derives all money from the entries in force, by addition. It never learns of a withdrawn entry."""

import datetime as dt
from collections import Counter, defaultdict
from functools import cached_property

from tests.support.budget.ledger_simulation.entries import (
    LEFTOVER,
    LINKABLE,
    SAME_UID,
    UNASSIGNED,
    Act,
    AllotmentFile,
    Amendment,
    Cancellation,
    Extension,
    Letter,
    Link,
    Projects,
    Release,
    Report,
    Request,
    Reversal,
    Sheet,
    Signature,
    Transfer,
    YearEnd,
)
from tests.support.budget.ledger_simulation.spending_rule import Compensation, Contract, Figure, Money, Spending


def last_day(year):
    return dt.date(year - 543, 9, 30)


class Books:
    """The money of one fiscal year. `entries` are those of all years."""

    def __init__(self, entries, year):
        self.entries = list(entries)
        self.year = year
        self.last_day = last_day(year)
        self.projects = dict(self.every(Projects)[0].activities)
        self.applied = [transfer.request for transfer in self.every(Transfer)]
        self.pending = [request for request in self.every(Request) if request not in self.applied]
        self.act = self.every(Act)[-1] if self.every(Act) else None
        for request in self.applied:
            if request.target not in (LEFTOVER, *self.activities):
                self.projects[request.target] = [request.target]
        self.lines = [line for letter in self.every(Letter) for line in letter.lines]
        self.released = Counter({release.activity: release.total for release in self.every(Release)})
        self.withheld = Counter()  # What an activity keeps from lapsing, because a recall may have taken it.
        self.year_ends = []
        for entry in self.every(YearEnd | Reversal):
            self.year_ends = [] if isinstance(entry, Reversal) else self.year_ends + [entry] * entry.is_decision
        self.carry_until = [last_day(year + 1).replace(month=3, day=31), *(e.until for e in self.every(Extension))][-1]

    def every(self, kind):
        return [entry for entry in self.entries if isinstance(entry, kind) and entry.year == self.year]

    @property
    def activities(self):
        return [activity for activities in self.projects.values() for activity in activities]

    def project_of(self, subject):
        return next(name for name, activities in self.projects.items() if subject in (name, *activities))

    def lettered(self, meaning, activity=None):
        return sum(line.amount for line in self.lines if line.meaning == meaning and activity in (None, line.activity))

    def allotment(self, activity, until=dt.date.max):
        """Return the latest file's total plus the later letters, and the falls in files that no letter explains."""
        total = unexplained = 0
        files = {file.day: file for file in self.every(AllotmentFile)}
        documents = sorted([*self.every(Letter), *files.values()], key=lambda document: document.day)
        for document in (document for document in documents if document.day <= until):
            if isinstance(document, Letter):
                total += sum(line.amount for line in document.lines if line.activity == activity)
            else:
                unexplained += max(0, total - document.totals.get(activity, 0))
                total = document.totals.get(activity, 0)
        return total, unexplained

    def granted(self, holder):
        """Return a holder's part of the act. Without an act, the new money of the allotments is the budget."""
        if self.act:
            return self.act.unassigned if holder == UNASSIGNED else self.act.amounts.get(holder, 0)
        others = self.lettered("leftover", holder) + self.lettered("follows", holder)
        others += min(0, self.lettered("activity", holder))
        return self.allotment(holder)[0] - others

    def budget(self, holder):
        released = self.released.total() if holder == LEFTOVER else -self.released[holder]
        return self.granted(holder) + released + sum(gains(request)[holder] for request in self.applied)

    def recalled(self, holder):
        """Return what letters have recalled. What restores more than that is new money."""
        return max(0, -(self.lettered("leftover") if holder == LEFTOVER else self.lettered("activity", holder)))

    def returned(self, holder):
        return self.recalled(holder) + sum(entry.returns.get(holder, 0) for entry in self.every(YearEnd))

    def holds(self, holder):
        return self.budget(holder) - self.returned(holder)

    def reserved(self, holder):
        return sum(max(0, -gains(request)[holder]) for request in self.pending)

    @cached_property
    def figures(self):
        """The figures by activity or project. A later sheet of the same day replaces a row."""
        figures = defaultdict(list)
        rows = {(row.subject, sheet.day): row for sheet in self.every(Sheet) for row in sheet.rows}
        for (subject, day), row in rows.items():
            figures[subject].append(Figure(day, False, row.paid, row.total))
        for report in self.every(Report):
            for row in report.rows:
                figures[row.subject].append(Figure(report.day, True, row.paid, row.total))
        return figures

    @cached_property
    def contracts(self):
        """The contracts of all years by their signatures, with the shares that this year pays."""
        contracts = {}
        for entry in self.entries:
            if isinstance(entry, Signature):
                contracts[entry] = Contract(entry, {entry.day: self._placed(entry, entry.shares)})
            elif isinstance(entry, Amendment | Cancellation):
                contract = contracts[entry.contract]
                contract.versions[entry.day] = self._placed(entry, entry.shares)
                contract.cancelled_on = entry.day if isinstance(entry, Cancellation) else contract.cancelled_on
        for transfer in self.every(Transfer):
            if transfer.request.compensates:
                for signature, moved in self._compensations(transfer):
                    contracts[signature].compensations.append(moved)
        return contracts

    def _compensations(self, transfer):
        """Yield the contracts that a compensation continues, the last signed first, each with its part."""
        lapsed, rest = transfer.request.compensates, transfer.request.given
        entries = self.entries[: self.entries.index(transfer)]
        years = (Books(entries, entry.year) for entry in entries if isinstance(entry, Projects))
        earlier = next(books for books in years if lapsed in books.activities)
        project = earlier.project_of(lapsed)
        debtors = earlier.projects[project] if earlier.has_row(project) else [lapsed]
        for signature in sorted(earlier.contracts, key=lambda signature: signature.day, reverse=True):
            if amount := min(rest, earlier.contracts[signature].share(debtors)):
                yield signature, Compensation(transfer.day, signature.activity, transfer.request.target, amount)
                rest -= amount

    def _placed(self, entry, shares):
        """Return shares by activity. A later year's share counts once a funded activity continues the work."""
        successors = {earlier: later for later, earlier in SAME_UID.items()}
        if [False, *(link.is_linked for link in self.entries if isinstance(link, Link))][-1]:
            successors |= LINKABLE
        placed = Counter()
        for (year, activity), amount in shares.items():
            own = getattr(entry, "contract", entry).activity
            payer = own if year == entry.year else successors.get(activity, activity)
            if year == entry.year or (year == self.year and payer in self.activities and self.budget(payer)):
                placed[payer] += amount
        return placed

    def spending(self, subject):
        return Spending(self.projects.get(subject, [subject]), self.figures[subject], list(self.contracts.values()))

    def has_row(self, project):
        return len(self.projects[project]) > 1 and bool(self.figures[project])

    def spent(self, project, day=dt.date.max):
        """Return the higher of a project's own row and the sum of its activities."""
        own = {activity: self.spending(activity).money(day) for activity in self.projects[project]}
        paid, used = sum(money.paid for money in own.values()), sum(money.used for money in own.values())
        disagrees = any(money.disagrees for money in own.values())
        if not (rows := self.has_row(project) and self.spending(project).stated(day)):
            return Money(paid, used, disagrees)
        row, by_row = rows[-1], self.spending(project).money(day)
        since = {name: [figure for figure in self.spending(name).stated(day) if figure.day >= row.day] for name in own}
        funded = [since[name] for name in own if self.budget(name)] or list(since.values())
        disagrees |= all(funded) and paid < row.paid
        if all(any(figure.total is not None for figure in newer) for newer in funded):
            return Money(paid, used, disagrees or (row.total is not None and used < by_row.used))
        paid = paid if all(funded) else max(paid, by_row.paid)
        committed_since = sum(own[name].used - own[name].paid for name in own if since[name])
        then = [self.spending(activity).money(row.day) for activity in own]
        is_low = row.paid < sum(money.paid for money in then)
        is_low |= row.total is not None and row.total < sum(money.used for money in then)
        return Money(paid, max(used, by_row.used, paid + committed_since), disagrees or is_low or by_row.disagrees)

    def undivided(self, project, day=dt.date.max):
        own = sum(self.spending(activity).money(day).used for activity in self.projects[project])
        return self.spent(project, day).used - own

    def free(self, holder):
        """Return what a holder can give, even if all of its project's undivided money turns out to be its own."""
        if holder == LEFTOVER:
            return 0 if any(self.allotment(activity)[1] for activity in self.activities) else self.holds(holder)
        used = self.spending(holder).money().used + self.undivided(self.project_of(holder))
        return 0 if self.allotment(holder)[1] else self.holds(holder) - used

    @property
    def has_expired(self):
        return bool(self.year_ends) and self.year_ends[-1].day > self.carry_until

    @property
    def exceptions(self):
        return self.year_ends[-1].exceptions if self.year_ends else {}

    def unpaid(self, holder):
        return max(0, self.holds(holder) - self.spending(holder).money().paid - self.reserved(holder))

    def closing(self, holder, today=None):
        return self.spending(holder).closing(self.last_day, self.year_ends[0].day if self.year_ends else today)

    def still_carried(self, holder, today=None, *, is_regular=False):
        """Return the unpaid money that outlives the year, before any expiry. `today` is the day of a first list."""
        paid = self.spending(holder).money().paid
        if not is_regular and (exception := self.exceptions.get(holder)):
            paid_before = max(exception.paid, self.spending(holder).money(self.last_day).paid)
            kept = exception.carry - max(0, paid - paid_before)
        else:
            closing = self.closing(holder, today)
            kept = closing.used - max(paid, closing.paid)
        return max(0, min(self.unpaid(holder), kept))

    def amounts(self, holder):
        """Return the amounts of an activity or of the leftover money, except those that a planner must decide."""
        paid, used, _disagrees = self.spending(holder).money()
        amounts = {"budget": self.budget(holder), "returned": self.returned(holder), "reserved": self.reserved(holder)}
        amounts |= {"paid": paid, "used": used}
        if holder in self.activities:
            amounts |= {"allotted": self.allotment(holder)[0], "released": self.released[holder]}
            if self.has_row(self.project_of(holder)):
                return amounts
        if holder in self.exceptions and (self.exceptions[holder] is None or self.closing(holder).disagrees):
            return amounts
        holds = self.holds(holder)
        lapsed = 0
        if self.year_ends:
            kept = 0 if self.has_expired else self.still_carried(holder)
            lapsed = self.unpaid(holder) - kept - self.withheld[holder]
            if holder not in self.exceptions:
                closing = self.closing(holder)
                amounts["carried"] = min(closing.used - closing.paid, self.unpaid(holder) + max(0, paid - closing.paid))
            # Sheets stop showing what has lapsed, so a figure after the lapse says nothing of the debt.
            if holder not in self.exceptions and all(f.day <= self.carry_until for f in self.figures[holder]):
                amounts["debt"] = max(0, min(lapsed, used - paid - kept))
        return amounts | _parts(holds, paid, used, lapsed, max(0, used - holds))

    def project_amounts(self, project):
        """Return a project's amounts. With a row of its own, it is one line at the year end."""
        activities = self.projects[project]
        each = [self.amounts(activity) for activity in activities]
        amounts = {name: sum(own[name] for own in each) for name in each[0] if all(name in own for own in each)}
        paid, used, disagrees = self.spent(project)
        amounts |= {"paid": paid, "used": used} | ({} if self.year_ends else {"disagrees": disagrees})
        if not self.has_row(project):
            return amounts | self._unreported(activities, each)
        holds = sum(map(self.holds, activities))
        excess = used - holds + self._uncommitted(project)
        if not self.year_ends:
            return amounts | _parts(holds, paid, used, 0, excess)
        closing_days = {
            self.spending(subject).closing_day(self.last_day, self.year_ends[0].day)
            for subject in (project, *activities)
        }
        if closing_days != {self.last_day} or self.exceptions.keys() & activities:
            return amounts
        unpaid = max(0, holds - paid - amounts["reserved"])
        covered = holds - self._uncommitted(project, self.last_day)
        kept = 0 if self.has_expired else min(unpaid, covered - max(paid, self.spent(project, self.last_day).paid))
        return amounts | {"lapsed": unpaid - max(0, kept)}

    def _uncommitted(self, project, day=dt.date.max):
        """Return a project's unused money. One activity's free money never hides another's shortfall."""
        room = sum(max(0, self.holds(name) - self.spending(name).money(day).used) for name in self.projects[project])
        return max(0, room - self.undivided(project, day))

    def _unreported(self, activities, each):
        """Return the part of the rest without a figure for payments, provided that every figure has a total."""
        figures = [figure for activity in activities for figure in self.figures[activity]]
        if any(figure.total is None for figure in figures) or not all("rest" in own for own in each):
            return {}
        signed = {name for signature in self.contracts for name in self._placed(signature, signature.shares)}
        signed |= {moved.activity for contract in self.contracts.values() for moved in contract.compensations}
        paying = {name for name in activities if any(figure.paid is not None for figure in self.figures[name])}
        silent = (own for name, own in zip(activities, each, strict=True) if name not in paying | signed)
        return {"unreported": sum(own["rest"] for own in silent)}


def gains(request):
    """Return what each holder gains by a request."""
    amounts = Counter({LEFTOVER: request.taken - request.given})
    amounts.update({request.source: -request.taken})
    amounts.update({request.target: request.given})
    return amounts


def _parts(holds, paid, used, lapsed, excess):
    """Split money into committed, lapsed and the rest. An excess has no budget, so it cannot lapse."""
    usable = max(0, holds + excess - paid - lapsed)
    committed = min(used - paid, usable)
    return {"committed": committed, "lapsed": lapsed, "rest": usable - committed, "excess": excess}
