"""Turns actions into entries, hands them to the product, and checks the money after each."""

import datetime as dt
from collections import Counter
from dataclasses import replace

from tests.support.budget.ledger_simulation import checks
from tests.support.budget.ledger_simulation.books import Books, last_day
from tests.support.budget.ledger_simulation.entries import (
    LEFTOVER,
    LINKABLE,
    SAME_UID,
    Act,
    AllotmentFile,
    Amendment,
    Approval,
    Cancellation,
    CarryException,
    Extension,
    Letter,
    Line,
    Link,
    NewDay,
    Projects,
    Release,
    Report,
    Request,
    Reversal,
    Row,
    Sheet,
    Signature,
    Transfer,
    YearEnd,
)
from tests.support.budget.ledger_simulation.office import REASON, Refusal

# The dates of documents, as days before the end of the first fiscal year, whose carry-over expires 183 days after it.
_OFFSETS = (-332, -303, -258, -212, -183, -112, -5, 0, 5, 62, 123, 183, 188, 361, 366, 368)
DAYS = tuple(last_day(2570) + dt.timedelta(days=offset) for offset in _OFFSETS)
_KINDS = {
    "act": Act,
    "letter": Letter,
    "file": AllotmentFile,
    "sheet": Sheet,
    "report": Report,
    "contract": Signature | Amendment | Cancellation,
    "release": Release,
}


class Skipped(Exception):
    """The action refers to something that does not exist."""


class History:
    """The product and the entries that it has accepted and not withdrawn.

    An `index` counts from the newest entry of its kind, and an `age` from the latest possible date of a document.
    """

    def __init__(self, office, entries=()):
        self.office = office
        self.entries = list(entries)
        self.withdrawn = []
        self.serial = len(self.entries)
        self.figures = office.figures()

    def perform(self, action):
        """Do an action, and return whether all of it was accepted and changed the entries in force."""
        before = list(self.entries)
        try:
            getattr(self, action.name)(*action.arguments)
        except Skipped:
            return False
        except Refusal:
            assert self.office.figures() == self.figures, "A refusal stores nothing"
            return False
        return self.entries != before

    def enter(self, entry):
        objection = checks.why_not(entry, self.entries, self.figures)
        try:
            is_new = self.office.enter(entry)
        except Refusal as refusal:
            checks.check_refusal(refusal.code, objection)
            raise
        assert not objection, f"Money moves only if it is still there: {objection}"
        if isinstance(entry, YearEnd) and self.office.ids[entry] == "unchanged":
            entry = replace(entry, is_decision=False)
        self.entries += [entry] if is_new else []
        self.check(entry.year)
        checks.check_decided(entry, self.figures)

    def check(self, changed_year, figures=None):
        self.figures = figures or self.office.figures()
        for year, of_year in self.figures.items():
            checks.check_year(self.books(year), of_year, self.office.today)
        if changed_year in self.figures:
            checks.check_shortcuts(self.figures[changed_year], *self.office.shortcuts(changed_year))
            checks.check_excerpts(*self.office.project_pages(changed_year))

    def books(self, year):
        if not any(isinstance(entry, Projects) and entry.year == year for entry in self.entries):
            raise Skipped
        return Books(self.entries, year)

    def books_of(self, subject):
        for year in self.figures:
            if subject in (*(books := self.books(year)).projects, *books.activities):
                return books
        raise Skipped

    def _newest(self, kind, index, where=lambda _entry: True):
        return _counted_back([entry for entry in self.entries if isinstance(entry, kind) and where(entry)], index)

    def _day(self, year, age, *, is_within_year=False):
        latest = min(self.office.today, last_day(year)) if is_within_year else self.office.today
        return _counted_back([day for day in DAYS if last_day(year - 1) < day <= latest], age)

    def _next_number(self):
        self.serial += 1
        return self.serial

    def go_to(self, day):
        self.enter(NewDay(0, day))

    def correct_act(self, activity, change):
        books = self.books_of(activity)
        act = books.act or Act(books.year, {name: books.granted(name) for name in books.activities})
        self.enter(replace(act, amounts={**act.amounts, activity: max(0, act.amounts.get(activity, 0) + change)}))

    def _send_letter(self, books, age, *lines):
        day = self._day(books.year, age, is_within_year=True)
        self.enter(Letter(books.year, day, f"นร 0708/{self._next_number()}", [line for line in lines if line.amount]))

    def allot(self, activity, age, amount):
        self._send_letter(self.books_of(activity), age, Line(activity, amount, "new"))

    def recall(self, activity, age, amount):
        self._send_letter(self.books_of(activity), age, Line(activity, -amount, "activity"))

    def recall_leftover(self, index, age, amount):
        release = self._newest(Release, index, lambda entry: entry.total)
        line = Line(release.activity, -min(amount, release.total), "leftover")
        self._send_letter(self.books(release.year), age, line)

    def restore(self, index, age):
        """Allot again what a letter has recalled."""
        letter = self._newest(Letter, index, lambda entry: entry.lines[-1].meaning in ("activity", "leftover"))
        books, line = self.books(letter.year), letter.lines[-1]
        if (amount := min(abs(line.amount), -books.lettered(line.meaning, line.activity))) > 0:
            self._send_letter(books, age, line._replace(amount=amount))

    def correct_letter(self, index, amount):
        """Correct the size of a letter's last line."""
        wrong = self._newest(Letter, index)
        *lines, last = wrong.lines
        if abs(last.amount) == amount:
            raise Skipped
        right = replace(wrong, lines=[*lines, last._replace(amount=amount if last.amount > 0 else -amount)])
        self.office.correct_letter(wrong, right)
        self.entries.append(right)
        self.forget(wrong)

    def follow_transfer(self, index, other, recalled):
        """Allot a transfer between two activities, perhaps with a recall from a third in the same letter."""
        request = self._newest(Transfer, index).request
        books = self.books(request.year)
        if not books.act or not {request.source, request.target} <= books.act.amounts.keys():
            raise Skipped
        lines = [Line(request.target, request.given, "follows"), Line(request.source, -request.given, "follows")]
        is_third = other in books.act.amounts and other not in (request.source, request.target)
        self._send_letter(books, 0, *lines, Line(other, -recalled * is_third, "activity"))

    def import_allotments(self, activity, age, change):
        books = self.books_of(activity)
        day = self._day(books.year, age, is_within_year=True)
        totals = Counter({name: books.allotment(name, day)[0] for name in books.activities})
        totals[activity] += change
        self.enter(AllotmentFile(books.year, day, +totals))

    def sign(self, activity, number, age, share, next_share):
        books = self.books_of(activity)
        shares = {(books.year, SAME_UID.get(activity, activity)): share}
        if next_share and activity in (*LINKABLE, *SAME_UID.values()):
            is_linked = [False, *(link.is_linked for link in self.entries if isinstance(link, Link))][-1]
            shares[books.year + 1, LINKABLE.get(activity, activity) if is_linked else activity] = next_share
        day = self._day(books.year, max(0, age), is_within_year=age >= 0)
        ends_on = last_day(books.year + 1).replace(month=6) if len(shares) > 1 else day + dt.timedelta(days=90)
        work = activity.removeprefix("next ")  # The same number in both years of one work is one contract.
        self.enter(Signature(books.year, day, activity, f"{work}-{number}", shares, ends_on, is_company=number == 1))

    def amend(self, index, age, share):
        """Set all shares of a contract from a day on. Without an age, correct its latest version."""
        contract = self._newest(Signature, index)
        latest = max(self.books(contract.year).contracts[contract].versions)
        day = latest if age is None else self._day(contract.year, age)
        self.enter(Amendment(contract.year, day, contract, dict.fromkeys(contract.shares, share), age is None))

    def cancel(self, index, age, owed):
        contract = self._newest(Signature, index)
        self.enter(Cancellation(contract.year, self._day(contract.year, age), contract, owed))

    def import_sheet(self, subject, other, age, money, percent):
        """Import a row for an activity or a whole project, and one for another project of that year."""
        paid, unpaid = money
        books = self.books_of(subject)
        rows = [Row(subject, paid, None if unpaid is None else paid + unpaid, percent)]
        if other in (*books.projects, *books.activities) and books.project_of(other) != books.project_of(subject):
            rows.append(rows[0]._replace(subject=other, percent=None))
        self.enter(Sheet(books.year, self._day(books.year, age), rows))

    def import_true_sheet(self, subject, age, more_paid, *, is_by_project=False):
        """Import a sheet of the whole year that states what the books say, and a further payment."""
        books = self.books_of(subject)
        day = self._day(books.year, age)
        rows = []
        for name in books.projects if is_by_project else books.activities:
            paid, used, _disagrees = books.spent(name, day) if is_by_project else books.spending(name).money(day)
            rows.append(Row(name, min(used, paid + more_paid), used))
        self.enter(Sheet(books.year, day, rows))

    def import_true_project_rows(self, subject, age, more_paid):
        self.import_true_sheet(subject, age, more_paid, is_by_project=True)

    def report(self, activity, age, paid, unpaid, progress):
        """Report an activity's money, and a percentage or a milestone of its project."""
        books = self.books_of(activity)
        day = self._day(books.year, age)
        rows = [Row(activity, paid, None if unpaid is None else paid + unpaid)]
        stated = {"milestone": progress} if isinstance(progress, str) else {"percent": progress}
        expected_end = day + dt.timedelta(days=15 * (7 + age) * (1 + age)) if progress else None
        self.enter(Report(books.year, day, books.project_of(activity), rows, expected_end=expected_end, **stated))

    def correct_report(self, index, percent, are_repeats_wrong):
        """Send a report's amounts again with another percentage, and withdraw the first report."""
        wrong = self._newest(Report, index, lambda entry: entry.can_be_typed)
        self.enter(replace(wrong, day=self._day(wrong.year, 0), percent=percent, milestone=None))
        self._withdraw(wrong, are_repeats_wrong)

    def report_untouched(self, activity):
        """Send the form with its prefilled payments, if they come from a report."""
        books = self.books_of(activity)
        latest = _counted_back(books.spending(activity).stated(), 0)
        if not latest.is_report:
            raise Skipped
        before = self.figures[books.year].holders[activity]
        self.report(activity, 0, latest.paid, None, None)
        after = self.figures[books.year].holders[activity]
        assert books.has_row(books.project_of(activity)) or all(
            after[name] == before[name] for name in ("budget", "paid", "used", "returned", "lapsed", "carried")
        ), "An untouched report changes nothing"

    def link_years(self, is_linked):
        self.enter(Link(self.books_of(next(iter(LINKABLE.values()))).year, is_linked))

    def release(self, activity, total):
        self.enter(Release(self.books_of(activity).year, activity, total))

    def release_unused(self, index, amount):
        """Release more of an activity that has begun and has money left."""
        activities = [name for entry in self.entries for name in _activities_of(entry)]
        by_year = [self.books(year) for year in self.figures if not self.books(year).year_ends]
        free = [
            (name, books.released[name] + min(amount, left))
            for name in dict.fromkeys(activities)
            for books in by_year
            if name in books.activities and books.spending(name).money().used
            if (left := books.free(name) - books.reserved(name)) > 0
        ]
        self.release(*_counted_back(free, index))

    def request(self, source, target, taken, kept):
        """Request money for an activity, a new project or the free funds, to which `kept` of it goes in any case."""
        books = self.books_of(target if source == LEFTOVER else source)
        if source == target or (target not in (LEFTOVER, "new", *books.activities)):
            raise Skipped
        target = f"new project {self._next_number()}" if target == "new" else target
        given = taken if LEFTOVER in (source, target) or kept >= taken else taken - kept
        self.enter(Request(books.year, source, taken, target, given))

    def transfer(self, source, target, taken):
        self.request(source, target, taken, 0)
        self.approve(0, True)

    def request_free_money(self, index, other, taken, kept):
        """Request what the books allow, from the free funds if they hold money, or else from an activity in use."""
        books = self.books(_counted_back([year for year in self.figures if self.office.today <= last_day(year)], -1))
        changing = {name for request in books.pending for name in (request.source, request.target)}
        busy = {books.project_of(name) for name in books.activities if name in changing}
        named = [name for entry in self.entries for name in _activities_of(entry)]
        holders = [name for name in dict.fromkeys([*reversed(named), *books.activities]) if name in books.activities]
        holders = [name for name in holders if books.project_of(name) not in busy]
        free = {name: books.free(name) - books.reserved(name) for name in (LEFTOVER, *holders)}
        source = _counted_back([name for name in reversed(free) if free[name] > 0], index)
        target = _counted_back([name for name in reversed((*holders, "new")) if name != source], other)
        self.request(source, target, min(taken, free[source]), kept)

    def transfer_free_money(self, index, other, taken, kept):
        self.request_free_money(index, other, taken, kept)
        self.approve(0, True)

    def compensate(self, index, source, change):
        self.request_compensation(index, source, change)
        self.approve(0, True)

    def request_compensation(self, index, source, change):
        """Request the debt of a lapsed contract, or a little more or less, from an activity of the next year."""
        year = self.books_of(source).year
        holders = self.figures[year - 1].holders if year - 1 in self.figures else {}
        lapsed = _counted_back([name for name in holders if holders[name]["debt"] and name != LEFTOVER], index)
        amount = max(1, holders[lapsed]["debt"] + change)
        self.enter(Request(year, source, amount, f"compensation {self._next_number()}", amount, lapsed))

    def _pending(self, index):
        return self._newest(Request, index, lambda entry: entry in self.books(entry.year).pending)

    def approve(self, index, is_transferred):
        request = self._pending(index)
        if all(approval.request is not request for approval in self.books(request.year).every(Approval)):
            self.enter(Approval(request.year, request))
        if is_transferred:
            self.enter(Transfer(request.year, request, min(self.office.today, last_day(request.year))))

    def record_signed_order(self, index):
        approved = self._newest(Approval, index, lambda entry: entry.request in self.books(entry.year).pending)
        day = min(self.office.today, last_day(approved.year))
        self.enter(Transfer(approved.year, approved.request, day, is_signed=True))

    def drop_request(self, index, is_rejected):
        request = self._pending(index)
        is_approved = any(approval.request is request for approval in self.books(request.year).every(Approval))
        self.office.withdraw(request, is_other_way=is_rejected and not is_approved)
        self.forget(request, lambda entry: getattr(entry, "request", None) is request)

    def settle(self, activity, carry, returned, has_reason):
        """Record the year-end list, perhaps with an exception or a further return for one activity."""
        books = self.books_of(activity)
        today = self.office.today
        is_ended = today > books.last_day
        exceptions = {
            name: None if books.closing(name).disagrees else exception for name, exception in books.exceptions.items()
        }
        carries = {activity: carry} if carry is not None and is_ended else {}
        if books.has_row(books.project_of(activity)):
            carries, returned = {}, 0
        for name, kept in carries.items():
            is_expired = today > books.carry_until
            suggested, regular = (
                0 if is_expired else books.still_carried(name, today, is_regular=is_regular)
                for is_regular in (False, True)
            )
            if books.closing(name, today).disagrees or exceptions.get(name, True) is None:
                exceptions[name] = None
            elif kept != suggested:
                exceptions[name] = CarryException(kept, books.spending(name).money().paid)
                if kept == regular:
                    del exceptions[name]
        returns = {activity: returned} if returned else {}
        self.enter(YearEnd(books.year, today, returns, carries, exceptions, REASON if has_reason else ""))

    def extend(self, activity):
        year = self.books_of(activity).year
        self.enter(Extension(year, last_day(year + 1)))

    def reverse_year_end(self, activity):
        books = self.books_of(activity)
        if any(entry.returns and entry.is_decision for entry in books.every(YearEnd)):
            self.enter(Reversal(books.year))
            return
        latest = _counted_back(books.year_ends, 0)
        self.office.enter(Reversal(books.year))
        self.forget(latest, lambda entry: entry in books.every(YearEnd) and not entry.returns)

    def withdraw(self, kind, index, is_other_way):
        self._withdraw(self._newest(_KINDS[kind], index), is_other_way)

    def _withdraw(self, entry, is_other_way):
        for repeat in self.office.withdraw(entry, is_other_way=is_other_way):
            self._strike_out(*repeat)
        if isinstance(entry, Release):
            books = self.books(entry.year)
            activities = books.projects[books.project_of(entry.activity)]
            self.forget(entry, lambda other: isinstance(other, Release) and other.activity in activities)
        else:
            self.forget(entry, lambda other: getattr(other, "contract", None) is entry)

    def _strike_out(self, report_id, activity, amount):
        """Remove an activity's `paid` or `total` amount, or else the progress, from a report that repeated a mistake."""
        report = self._newest(Report, 0, lambda entry: self.office.ids[entry] == report_id)
        rows = [row._replace(**{amount: None}) if row.subject == activity else row for row in report.rows]
        rows = [row for row in rows if (row.paid, row.total) != (None, None)]
        rest = replace(report, rows=rows) if activity else replace(report, percent=None, milestone=None)
        self.office.ids[rest] = report_id
        self.entries[self.entries.index(report)] = rest

    def forget(self, entry, goes_too=lambda _other: False):
        """Drop a withdrawn entry, with the releases that the product has rightly withdrawn with it."""
        self.withdrawn.append(entry)
        before = self.entries
        self.entries = [other for other in before if other is not entry and not goes_too(other)]
        figures = self.office.figures()
        for year in figures:
            after = self.books(year)
            for activity in +after.released:
                released = figures[year].holders[activity]["released"]
                checks.check_release(activity, Books(before, year), after, released)
                while self.books(year).released[activity] > released:
                    self.entries.remove(
                        [other for other in self.books(year).every(Release) if other.activity == activity][-1]
                    )
        self.check(entry.year, figures)

    def withdraw_again(self, index, is_other_way):
        """Withdraw a withdrawn document, or the withdrawal itself. Neither changes anything."""
        entry = _counted_back([entry for entry in self.withdrawn if hasattr(entry, "series")], index)
        if is_other_way:
            self.office.withdraw_withdrawal(of_report=isinstance(entry, Report))
        else:
            self.office.withdraw(entry)
        self.check(entry.year)

    def run_worker(self):
        has_task = self.office.run_worker()
        self.check(None)
        assert has_task or not any(figures.undecided for figures in self.figures.values()), "Indecision is a task"


def _activities_of(entry):
    """Return the activities that a contract, a release, a sheet or a report names."""
    if isinstance(entry, Signature | Release):
        return [entry.activity]
    return [row.subject for row in entry.rows] if isinstance(entry, Sheet | Report) else []


def _counted_back(choices, index):
    if not choices:
        raise Skipped
    return choices[-1 - index % len(choices)]
