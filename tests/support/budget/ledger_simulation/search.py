"""Draws random histories, and enters each of them again in another order and without its withdrawn entries."""

import datetime as dt
import random
from collections import Counter
from itertools import product

from saanphaen.engine import sqlite3
from tests.support.budget.ledger_simulation.entries import (
    LEFTOVER,
    Act,
    Document,
    Letter,
    Line,
    NewDay,
    Projects,
    Report,
    Transfer,
    YearEnd,
)
from tests.support.budget.ledger_simulation.history import DAYS, History
from tests.support.budget.ledger_simulation.office import LedgerOffice, Refusal
from tests.support.random_actions import Action, draw_actions, play_or_shrink

HISTORY_LENGTH = 40
BUDGET = 12
PROJECTS = {
    2570: {
        "roads": ["north", "south", "lights"],
        "water": ["weir", "canal"],
        "highway": ["highway"],
        "bridge": ["bridge"],
        "fair": ["fair"],
    },
    2571: {"next highway": ["next highway"], "next bridge": ["next bridge"], "markets": ["hall", "stalls"]},
}
# The first year runs, it has ended, its carry-over runs, that has expired, and the second year has ended.
STAGES = tuple(map(dt.date.fromisoformat, ("2027-03-31", "2027-10-05", "2028-01-31", "2028-04-05", "2028-10-02")))
COMPENSATING = 3  # The stage in which the second year can pay the first year's lapsed contracts.
# What an action needs before it. Arguments that are not given here are drawn.
NEEDS = {
    "restore": Action("recall", ()),
    "amend": Action("sign", ()),
    "cancel": Action("sign", ()),
    "correct_report": Action("report", ()),
    "report_untouched": Action("report", ()),
    "release": Action("sign", ()),
    "release_unused": Action("sign", ()),
    "recall_leftover": Action("release_unused", ()),
    "follow_transfer": Action("transfer_free_money", ()),
    "approve": Action("request_free_money", ()),
    "record_signed_order": Action("approve", (0, False)),
    "drop_request": Action("request_free_money", ()),
    "withdraw file": Action("import_allotments", ()),
    "withdraw contract": Action("sign", ()),
    "withdraw sheet": Action("import_sheet", ()),
    "withdraw report": Action("report", ()),
    "withdraw release": Action("release_unused", ()),
}


def opening_entries(year, unit=1):
    """Return a year's projects, its act and the letter that allots all of it."""
    activities = [activity for activities in PROJECTS[year].values() for activity in activities]
    amounts = {activity: (BUDGET + 2 * (number % 2)) * unit for number, activity in enumerate(activities)}
    lines = [Line(activity, amount, "new") for activity, amount in amounts.items()]
    first_letter = Letter(year, min(STAGES[0], dt.date(year - 544, 10, 15)), f"นร 0708/{year}", lines)
    return [Projects(year, PROJECTS[year]), Act(year, amounts), first_letter]


def choices(activities, stage, unit=1):
    """Return the actions with their weights and arguments. These come from few values, so that entries collide."""

    def units(*amounts):
        return tuple(amount and amount * unit for amount in amounts)

    whole = [name for projects in PROJECTS.values() for name, parts in projects.items() if set(parts) & {*activities}]
    subjects = (*activities, *whole)
    everybody = [activity for projects in PROJECTS.values() for parts in projects.values() for activity in parts]
    payers = [activity for parts in PROJECTS[2571].values() for activity in parts]
    index, age, either = (0, 0, 1, 2), (0, 0, 1, 2, 3), (False, True)
    amount, paid, unpaid = units(2, 4, 6), units(0, 2, 2, 4), units(None, 0, 2, 4, 6)
    targets = (*activities, *activities, "fair", "stalls", "new", LEFTOVER)
    free_money = (index, (0, 0, 1, 2, -1), units(2, 4, 8, BUDGET + 2), units(0, 0, 1))
    is_ended, is_expired = stage >= 1, stage == COMPENSATING
    return {
        "letters": (
            ("allot", 1, activities, age, amount),
            ("recall", 2.5, activities, age, units(1, 2, 3)),
            ("restore", 0.7, index, age),
            ("correct_letter", 0.7, index, units(1, 3)),
            ("import_allotments", 0.7, activities, age, units(0, 0, 2, -2)),
            ("correct_act", 0.4, activities, units(-8, -2, 2)),
            ("withdraw", 1.5, ("letter",), index, (False,)),
            ("withdraw", 0.7, ("file",), index, (False,)),
            ("withdraw", 0.6, ("act",), index, (False,)),
        ),
        "contracts": (
            ("sign", 5, activities, (1, 2, 3, 4), (*age, -1), amount, units(0, 4)),
            ("amend", 1.5, index, (None, *age), amount),
            ("cancel", 2, index, age, units(0, 2)),
            ("withdraw", 2.5, ("contract",), index, (False,)),
            ("link_years", 0.7, (True, True, False)),
        ),
        "sheets": (
            ("import_sheet", 4, subjects, (None, *subjects), age, [*product(paid, unpaid)], (None, None, 40, 100)),
            ("import_true_sheet", 1, activities, age, units(0, 1)),
            ("import_true_project_rows", 1, activities, age, units(0, 1)),
            ("withdraw", 2, ("sheet",), index, either),
        ),
        "reports": (
            ("report", 5, activities, age, paid, unpaid, (None, 20, 80, 100, "procuring", "started", "stopped")),
            ("correct_report", 1, index, (20, 80), either),
            ("report_untouched", 1, activities),
            ("withdraw", 2, ("report",), index, either),
        ),
        "movements": (
            ("release", 1, activities, units(0, 2, 2, 4, 8)),
            ("release_unused", 2, index, units(1, 2, 8)),
            ("recall_leftover", 1, index, age, units(1, 2)),
            ("withdraw", 1, ("release",), index, (False,)),
            ("request", 1.5 - is_ended, (*activities, LEFTOVER), targets, units(2, 4, 8), units(0, 0, 1)),
            ("request_free_money", 1.5, *free_money),
            ("transfer_free_money", 2, *free_money),
            ("follow_transfer", 1, index, everybody, units(0, 1)),
            ("approve", 2, index, (False, True, True)),
            ("record_signed_order", 1, index),
            ("drop_request", 0.7, index, either),
        ),
        "always": (
            (
                "settle",
                0.2 + 2 * is_ended,
                activities,
                units(None, None, None, 0, 4),
                units(0, 0, 0, 2),
                (*either, True),
            ),
            ("reverse_year_end", 0.6 * is_ended, activities),
            ("extend", 0.5 * is_ended, activities),
            ("compensate", 5 * is_expired, index, payers, units(0, 0, -1)),
            ("request_compensation", 4 * is_expired, index, payers, units(0, 0, 1, -1)),
            ("approve", 2 * is_expired, index, either),
            ("withdraw_again", 0.3, index, either),
            ("run_worker", 0.3),
        ),
    }


def draw_history(seed, wanted=()):
    """Draw actions of some families on a few activities. A narrow history reaches states that a wide one misses.

    Each stage begins with the `wanted` kinds of action that it allows.
    """
    draw = random.Random(seed)
    families = [*draw.sample(["letters", "contracts", "sheets", "reports", "movements"], draw.randint(2, 5)), "always"]
    projects = draw.sample(["roads", "water", "highway", "bridge"], draw.randint(1, 2))
    first = [activity for project in projects for activity in PROJECTS[2570][project]]
    second = [f"next {project}" for project in projects if f"next {project}" in PROJECTS[2571]] or ["hall"]
    stages = (4, 1, 2, 4, 1, 3, 5)[seed % 7]
    actions = []
    if stages > COMPENSATING:
        actions += [Action("sign", (activity, 1, 2, draw.choice((4, 6)), 0)) for activity in draw.sample(first * 2, 2)]
    for stage in range(stages):
        by_family = choices(first * 2 + second if stage else first, stage)
        weighted = [choice for family in families for choice in by_family[family]]
        actions += [Action("go_to", (STAGES[stage],))] * bool(stage)
        if stage and draw.random() < (0.9 if stage == COMPENSATING else 0.6):
            actions.append(Action("settle", ("fair", None, 0, True)))
        end = HISTORY_LENGTH * (stage + 1) // stages
        allowed = [choice for family in by_family.values() for choice in family if choice[1]]
        samples = [action for choice in allowed for action in draw_actions([choice], draw.random(), 1)]
        first_actions = [action for action in samples if kind_of(action) in {*wanted} - {*map(kind_of, actions)}]
        for action in (*reversed(first_actions), *draw_actions(weighted, f"{seed}/{stage}", HISTORY_LENGTH)):
            if len(actions) < end:
                actions += _prepared(action, actions, by_family, draw)
    return actions[:HISTORY_LENGTH]


def _prepared(action, earlier, by_family, draw):
    """Return an action, after what it needs unless one of the latest actions has provided that."""
    needed = NEEDS.get(kind_of(action))
    activity = action.arguments[:1] if action.name in ("report_untouched", "release") else ()
    latest = [(other.name, other.arguments[: len(activity)]) for other in earlier[-6:]]
    if needed is None or (needed.name, activity) in latest:
        return [action]
    if not needed.arguments:
        same = [choice for family in by_family.values() for choice in family if choice[0] == needed.name]
        (needed,) = draw_actions(same, draw.random(), 1)
        needed = Action(needed.name, (*activity, *needed.arguments[len(activity) :]))
    return [*_prepared(needed, earlier, by_family, draw), action]


def kind_of(action):
    return f"withdraw {action.arguments[0]}" if action.name == "withdraw" else action.name


def changing_kinds():
    """Return each kind of action that changes the entries if the product accepts it."""
    every = [choice for family in choices(["north"], COMPENSATING).values() for choice in family]
    kinds = {kind_of(Action(name, tuple(values[0] for values in arguments))) for name, _weight, *arguments in every}
    return kinds - {"withdraw_again", "run_worker"}


class RandomLedgers:
    """Plays each history from the same prepared state. One engine serves all, because it keeps its compiled SQL."""

    def __init__(self, folder, url=None):
        path = url.removeprefix("sqlite:///") if url else folder / "ledger.db"
        self.accepted = Counter()
        self.replayed = 0  # The histories that could be entered again. In the others, a decision needed a mistake.
        self.office = LedgerOffice(f"sqlite:///{path}", folder)
        self.opening = [NewDay(0, STAGES[0]), *(entry for year in PROJECTS for entry in opening_entries(year))]
        for entry in self.opening:
            self.office.enter(entry)
        self.office.run_worker()
        self.opening_ids = dict(self.office.ids)
        self.prepared = sqlite3.connect(":memory:")
        self.database = sqlite3.connect(path)
        self.database.backup(self.prepared)

    def close(self):
        self.database.close()
        self.prepared.close()
        self.office.close()

    @property
    def never_accepted(self):
        return changing_kinds() - set(+self.accepted)

    def search(self, seed, wanted=()):
        """Play a random history. If it fails, raise the error with the few actions that cause it."""
        play_or_shrink(self.play, draw_history(seed, wanted))

    def play(self, actions):
        self._reset()
        history = History(self.office, self.opening)
        for action in actions:
            self.accepted[kind_of(action)] += history.perform(action)
        self._compare_with_replay(history)

    def _reset(self):
        self.prepared.backup(self.database)
        self.office.ids = dict(self.opening_ids)
        self.office.read_names()
        self.office.enter(self.opening[0])

    def _compare_with_replay(self, history):
        # An exception keeps the payments that its planner saw, even if their report is withdrawn.
        if history.withdrawn and any(history.books(year).exceptions for year in PROJECTS):
            return
        can_be_typed = all(entry.can_be_typed for entry in history.entries if isinstance(entry, Report))
        if not (can_be_typed and self._replay(history, is_shuffled=True)):
            return
        self.replayed += 1
        if difference := _difference(history, self.office.figures()):
            is_replayed = self._replay(history, is_shuffled=False)
            assert not (is_replayed and _difference(history, self.office.figures())), (
                f"A withdrawal is exact: {difference}"
            )
            raise AssertionError(f"No figure depends on the order of entry: {difference}")

    def _replay(self, history, *, is_shuffled):
        """Enter only the entries in force, with documents held back at random. Return whether all were accepted."""
        self._reset()
        draw = random.Random(0)
        held = []
        try:
            for entry in self.opening:
                if entry not in history.entries:
                    self.office.withdraw(entry)
            for entry in history.entries:
                if isinstance(entry, Document) and entry not in self.opening:
                    held.append(entry)
                    self._deliver(held, draw, share=0 if is_shuffled else 1)
                elif entry not in self.opening:
                    self._decide(entry, held, draw)
            self._deliver(held, draw, share=1)
        except Refusal:
            return False
        return not held

    def _decide(self, entry, held, draw):
        """Enter a decision, which may need the documents before it."""
        needs_all = isinstance(entry, YearEnd) and (entry.carries or entry.returns or entry.day > DAYS[11])
        needs_all = needs_all or (isinstance(entry, Transfer) and entry.request.compensates)
        self._deliver(held, draw, share=1 if needs_all else 0.3)
        if isinstance(entry, YearEnd) and not (entry.is_decision or entry.returns):
            return
        try:
            self.office.enter(entry)
        except Refusal:
            self._deliver(held, draw, share=1)
            self.office.enter(entry)
        if isinstance(entry, YearEnd) and entry.is_decision != (self.office.ids[entry] == "decided"):
            raise Refusal

    def _deliver(self, held, draw, *, share):
        """Enter some documents in a random order. A refused one waits, and so does the rest of its series."""
        refused = set()
        while draw.random() < share:
            first = {document.series: document for document in reversed(held)}
            if not (ready := [document for series, document in first.items() if series not in refused]):
                return
            document = draw.choice(ready)
            try:
                self.office.enter(document)
            except Refusal:
                refused.add(document.series)
            else:
                held.remove(document)
                refused.clear()


def _difference(history, replayed):
    """Return the first figure that differs. A year end decides only the disagreements that its planner saw."""
    for year, figures in history.figures.items():
        ignored = {"disputes", "disagrees"} if history.books(year).year_ends else set()
        for own, other in zip(figures[:2], replayed[year][:2], strict=True):
            for subject, amounts in own.items():
                for name in amounts.keys() - ignored:
                    if amounts[name] != other[subject][name]:
                        return f"'{name}' of {subject} is {amounts[name]}, and {other[subject][name]} in the replay"
    return ""
