"""Plays random negotiations between a cluster, a province on its server, and a province on a server of its own.

Each history ends with the planners following their tasks, which must lead to agreement.
"""

from collections import Counter

from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.values import Money
from tests.support.plans import seals
from tests.support.plans.random_negotiations.books import (
    CLUSTER_SOURCE,
    PROVINCE_OF,
    Books,
    Letter,
    check_national_total,
    check_same_position,
    planned_in,
    request_in,
)
from tests.support.plans.random_negotiations.servers import CLUSTER, Server
from tests.support.random_actions import Action, draw_actions, play_or_shrink

HISTORY_LENGTH = 30
SEPARATE, MEMBER = "TH-52", "TH-51"
PARTNER = {CLUSTER: SEPARATE, SEPARATE: CLUSTER}
_MOST_FILES = 5
_MOST_ROUNDS = 5
_PROJECTS = ("road", "road", "weir", "fire", "fire")
_YEARS = (2028, 2028, 2029, 2030)
_SERVERS = tuple(PARTNER)
_UNITS = (CLUSTER, SEPARATE, MEMBER)
_HOSTS = ("joint", "joint", "joint", "road", "fire")
_ACCEPTANCES = ("taken", "taken", "merged", "merged", "merged", "merged bare")
_ANSWERS = (*_ACCEPTANCES, "taken as offered", "declined", "declined", "declined", "returned", "referred")
_FIRST_BAHT = {
    "road": ({2028: 500, 2029: 200}, {2028: 300}),
    "weir": ({2029: 900},),
    "fire": ({2028: 700}, {2028: 100, 2030: 400}),
    "joint": ({2028: 200, 2029: 300},),
}
ACTIONS = (
    ("write", 1.5, _PROJECTS, (0, 1), _YEARS, (0, 100, 300, 900), ("", "", CLUSTER_SOURCE)),
    ("revise", 2, _PROJECTS, (0, 1), _YEARS, (None, 100, 300, 900)),
    ("withdraw", 0.6, _PROJECTS),
    ("remove", 0.6, _PROJECTS, ("province", "cluster")),
    ("answer", 4, _PROJECTS, _ANSWERS, _HOSTS),
    ("cut", 3, _PROJECTS, (0, 0, 1, 2), (0, 33, 50, 75, 150)),
    ("move", 1.5, _PROJECTS, (0, 0, 1, 2), (2029, 2030, 2031), (50, 100)),
    ("press", 5, _PROJECTS, ("province", "province", "cluster"), (0, 1)),
    ("explain", 0.8, _PROJECTS, ("province", "cluster")),
    ("sign_or_return", 1.5, _UNITS),
    ("send", 2, _SERVERS),
    ("lose_file", 1, _SERVERS),
    ("deliver_again", 1, _SERVERS, (0, 0, 1, 2)),
    ("cross_files", 0.6),
    ("exchange", 1.5),
    ("back_up", 0.8, _SERVERS),
    ("restore", 1, _SERVERS, ("command", "snapshot")),
    ("total", 1),
)


def draw_history(seed):
    """Return random actions, after the cluster has accepted or merged each offer. Odd seeds start from agreement."""
    opening = [
        draw_actions([("answer", 1, (uid,), _ACCEPTANCES, _HOSTS)], f"{seed} {uid}", 1)[0] for uid in PROVINCE_OF
    ]
    if seed % 2:
        marks = (Action("press", (uid, "province")) for uid in PROVINCE_OF)
        opening += [Action("exchange", ()), *marks, Action("exchange", ())]
    return [*opening, *draw_actions(ACTIONS, seed, HISTORY_LENGTH - len(opening) - 1), Action("agree", ())]


class RandomHistories:
    """Plays each history from the same prepared state, in which the cluster has received three offers."""

    def __init__(self, folder):
        self.accepted = Counter()
        self.servers = {
            CLUSTER: Server(folder / CLUSTER, CLUSTER, MEMBER),
            SEPARATE: Server(folder / SEPARATE, SEPARATE),
        }
        for unit, partner in PARTNER.items():
            seals.trust(self.servers[partner].office, unit, self.servers[unit].seal)
        for uid, activities in _FIRST_BAHT.items():
            unit = PROVINCE_OF.get(uid, CLUSTER)
            server = self.servers.get(unit, self.servers[CLUSTER])
            money = (tuple(Money(year=year, satang=baht * 100) for year, baht in row.items()) for row in activities)
            server.write(unit, uid, dict(enumerate(money)))
            if unit != CLUSTER:
                server.offer(unit, uid)
        for unit in _UNITS:  # The draft speaks for an edition without content, so no plan may become empty.
            self.servers.get(unit, self.servers[CLUSTER]).write(unit, "unshared", {})
        history = History(self.servers, self.accepted)
        history.send(SEPARATE)
        self.first_file = history.files[SEPARATE][0]
        self.prepared = {unit: server.back_up() for unit, server in self.servers.items()}

    def close(self):
        for unit, server in self.servers.items():
            self.prepared[unit].close()
            server.office.close()

    def search(self, seed):
        """Play a random history. If it fails, raise the error with the few actions that cause it."""
        play_or_shrink(self.play, draw_history(seed))

    def play(self, actions):
        for unit, server in self.servers.items():
            server.restore(self.prepared[unit])
        history = History(self.servers, self.accepted)
        history.files[SEPARATE].append(self.first_file)
        history.books[CLUSTER].learn(heard=self.first_file)
        for unit in self.servers:
            history.back_up(unit)
        try:
            for action in actions:
                history.perform(action)
        finally:
            for database, _knowledge in history.backups.values():
                database.close()


class _Skipped(Exception):
    """The pages do not offer the action now."""


def _require(condition):
    if not condition:
        raise _Skipped


class History:
    """The two servers and the mail between them. The public methods below `perform` are the actions."""

    def __init__(self, servers, accepted):
        self.servers = servers
        self.cluster = servers[CLUSTER]
        self.accepted = accepted
        agreements = {}
        self.books = {unit: Books(server, agreements) for unit, server in servers.items()}
        self.files = {unit: [] for unit in servers}
        self.backups = {}
        self.restored = set()  # the servers that have written no file since their restore
        self.changed = set()  # the servers whose plans or records have changed since their last file
        for server in servers.values():
            server.load()

    def perform(self, action):
        try:
            getattr(self, action.name)(*action.arguments)
        except _Skipped:
            return
        self.accepted[action.name] += 1

    def write(self, uid, number, year, baht, source=""):
        unit = PROVINCE_OF[uid]
        activity = self._server(unit).drafts[unit].items.get(f"{uid}-{number}")
        money = [amount for amount in (activity.body.money if activity else ()) if amount.year != year]
        money += [Money(year=year, satang=baht * 100, source=source)] if baht else []
        self._do(unit, "write", unit, uid, {number: tuple(sorted(money, key=lambda amount: amount.year))})

    def revise(self, uid, number, year, baht):
        if baht:
            self.write(uid, number, year, baht)
        self._do(PROVINCE_OF[uid], "offer", PROVINCE_OF[uid], uid)

    def withdraw(self, uid):
        unit = PROVINCE_OF[uid]
        self._do(unit, "withdraw", unit, uid)

    def remove(self, uid, side):
        unit = self._unit(uid, side)
        project = self._project_named(unit, uid)
        _require(project)
        self._do(unit, "remove", unit, project)

    def answer(self, uid, answer, host="joint"):
        outcome = answer.partition(" ")[0]
        into = self._project_named(CLUSTER, host)
        _require(outcome in self.cluster.outcomes(uid) and (outcome != "merged" or (into and host != uid)))
        before, earlier_offer = self._shares(), self.cluster.accepted_offer(uid)
        is_revision = self.cluster.rows[uid].state in {"open", "returned"}
        choices = {"with_parts": answer != "merged bare", "takes_offered_amounts": answer == "taken as offered"}
        self._do(CLUSTER, "answer", uid, outcome, into=into or "", **choices)

        after = self._shares()
        share, earlier_share = after.pop(uid), before.pop(uid)
        assert after == before, f"An answer changes the share of another project: {before} {after}"
        offered = planned_in(self.cluster.current_offer(uid), uid)
        if CLUSTER in self.books[CLUSTER].knowledge.signed or outcome == "returned":
            expected = earlier_share
        elif not self.cluster.accepted_offer(uid):
            expected = Counter()
        elif outcome == "declined":  # It declines only a revision.
            expected = earlier_share
        elif not earlier_offer or (is_revision and answer == "taken as offered"):
            expected = offered
        elif is_revision and earlier_share and planned_in(earlier_offer, uid) == offered:
            expected = earlier_share
        else:
            return
        assert share == expected, f"An answer leaves the wrong share in the cluster's plan: {uid}, {share} {expected}"

    def cut(self, uid, year_index, percent):
        """Change one year of the cluster's project that has an offer, with whatever else is merged into it."""
        host, money, year = self._cell_of(uid, year_index)
        shares, before = self._shares(), money[year]
        after = before * percent // 10_000 * 100
        _require(self._do(CLUSTER, "type_in_grid", CLUSTER, host, {year: after}))
        error = self._shares()[uid][year] - shares[uid][year] * after / before
        assert abs(error) <= 200, f"A cut is not in proportion to the shares: {uid}, {shares} {self._shares()}"

    def move(self, uid, year_index, later_year, percent):
        host, money, year = self._cell_of(uid, year_index)
        moved = money[year] * percent // 10_000 * 100
        _require(moved and year != later_year)
        before = self._shares()
        amounts = {year: money[year] - moved, later_year: money.get(later_year, 0) + moved}
        _require(self._do(CLUSTER, "type_in_grid", CLUSTER, host, amounts))
        errors = (abs(share.total() - before[name].total()) for name, share in self._shares().items())
        assert max(errors) <= 200, f"A move changes the size of a share: {before} {self._shares()}"

    def press(self, uid, side, number=0):
        unit = self._unit(uid, side)
        server = self._server(unit)
        buttons = server.buttons(unit, uid)
        _require(buttons)
        others = {name: request_in(server.drafts[unit], name) for name in _FIRST_BAHT if name != uid}
        self._do(unit, "press", unit, uid, buttons[number % len(buttons)], may_refuse=False)
        assert all(request_in(server.drafts[unit], name) == others[name] for name in others), (
            f"A button changes another project: {uid}, {others}"
        )
        assert not server.buttons(unit, uid), f"A button does not settle its side's draft: {unit} on {server.rows[uid]}"

    def explain(self, uid, side):
        self._do(self._unit(uid, side), "explain", self._unit(uid, side), uid)

    def sign_or_return(self, unit):
        server = self._server(unit)
        books = self.books[server.unit]
        signed = dict(books.knowledge.signed)
        is_returned = signed.pop(unit, None) is not None
        books.learn(signed=signed if is_returned else signed | {unit: server.drafts[unit]})
        self._do(unit, "return_plan" if is_returned else "sign", unit, may_refuse=False)

    def lose_file(self, sender):
        """Write a file, which only a later action can deliver."""
        server = self.servers[sender]
        self._let_time_pass()
        data = server.issue(PARTNER[sender])
        server.load()
        requests = {uid: self.books[sender].request(sender, uid) for uid in PROVINCE_OF}
        self.files[sender].append(Letter(len(self.files[sender]), data, requests))
        self.restored.discard(sender)
        self.changed.discard(sender)

    def deliver_again(self, sender, age):
        """Deliver an earlier file, which is late or a repeat. Only one that is newer than all imports is taken."""
        _require(age < len(self.files[sender]))
        file = self.files[sender][-1 - age]
        books = self.books[PARTNER[sender]]
        is_new = file.number > books.knowledge.heard.number
        self._let_time_pass()
        try:
            books.server.receive(file.data, self.servers[sender])
        except DomainError:
            if is_new:
                raise
            return
        assert is_new, "An old file is imported"
        books.learn(heard=file)
        self._check(books.server)

    def send(self, sender):
        self.lose_file(sender)
        self.deliver_again(sender, 0)

    def cross_files(self):
        for sender in self.servers:
            self.lose_file(sender)
        for sender in self.servers:
            self.deliver_again(sender, 0)

    def exchange(self):
        """Send what the partner lacks, and then the files that the tasks ask for."""
        for sender in self.servers:
            if not self._has_told(sender):
                self.send(sender)
        for _file in range(_MOST_FILES):
            if not (senders := [sender for sender in self.servers if not self._has_told(sender)]):
                return
            self.send(senders[0])
        raise AssertionError("The two offices keep asking each other for files")

    def back_up(self, unit):
        if unit in self.backups:
            self.backups[unit][0].close()
        self.backups[unit] = self.servers[unit].back_up(), self.books[unit].knowledge

    def restore(self, unit, means):
        database, self.books[unit].knowledge = self.backups[unit]
        self.restored.add(unit)
        self._do(unit, "restore", database, is_noted=means == "command", may_refuse=False)

    def total(self):
        plans = {unit: self.books[self._server(unit).unit].plan(unit) for unit in _UNITS}
        is_in_step = all(map(self._has_told, self.servers))
        known = (uid for uid, unit in PROVINCE_OF.items() if unit == MEMBER or is_in_step)
        check_national_total(self.cluster, plans, {uid for uid in known if self.cluster.rows[uid].group == "settled"})

    def agree(self):
        """Return the submitted plans, and let the offices answer, press their buttons and send files."""
        for books in self.books.values():
            for unit in books.knowledge.signed:
                self.sign_or_return(unit)
        for _round in range(_MOST_ROUNDS):
            self.exchange()
            if all(row.group == "settled" for server in self.servers.values() for row in server.rows.values()):
                assert not any(server.tasks for server in self.servers.values()), "A task outlasts the agreement"
                self.total()
                return
            for uid in PROVINCE_OF:
                self._follow_task(uid)
        raise AssertionError(f"The buttons and files reach no agreement: {self.cluster.rows}")

    def _follow_task(self, uid):
        row = self.cluster.rows[uid]
        if row.disagreements:
            for side in ("province", "cluster"):
                unit = self._unit(uid, side)
                server = self._server(unit)
                is_responsible = (unit, "disagreement") in server.tasks or server.has_explained(unit, uid)
                if is_responsible and server.buttons(unit, uid):
                    self.press(uid, side)
                    return
            raise AssertionError(f"No office with a task has a button: {uid}, {row}")
        if row.group in {"waiting", "returned"}:
            try:
                self.answer(uid, "declined" if row.position == "withdrawn" else "taken")
            except _Skipped:  # The refusal asks the planner to remove the changed copy by hand.
                self.remove(uid, "cluster")

    def _do(self, unit, command, *arguments, may_refuse=True, **options):
        """Give a command to a unit's server, and check the rules."""
        server = self._server(unit)
        self._let_time_pass()
        try:
            result = getattr(server, command)(*arguments, **options)
        except DomainError:
            if may_refuse:
                raise _Skipped from None
            raise
        self.changed.add(server.unit)
        self._check(server)
        return result

    def _check(self, server):
        server.load()
        self.books[server.unit].check()
        if all(map(self._has_told, self.servers)):
            check_same_position(self.books[CLUSTER], self.books[SEPARATE], with_figures=not self.changed)

    def _has_told(self, sender):
        """Return whether the partner has a server's last file, and no task asks for another."""
        has_arrived = self.books[PARTNER[sender]].knowledge.heard.number == len(self.files[sender]) - 1
        return has_arrived and sender not in self.restored and (sender, "unsent") not in self.servers[sender].tasks

    def _let_time_pass(self):
        for server in self.servers.values():
            server.office.clock.advance(seconds=1)

    def _server(self, unit):
        return self.servers.get(unit, self.cluster)

    def _unit(self, uid, side):
        return CLUSTER if side == "cluster" else PROVINCE_OF[uid]

    def _project_named(self, unit, name):
        projects = self._server(unit).drafts[unit].every(Project)
        return next((project.uid for project in projects if project.body.name == name), None)

    def _shares(self):
        return {uid: request_in(self.cluster.drafts[CLUSTER], uid).own for uid in _FIRST_BAHT}

    def _cell_of(self, uid, year_index):
        """Return the cluster's project that has an offer's activities, its money, and one of its years."""
        activities = self.cluster.drafts[CLUSTER].every(Activity)
        hosts = [activity.parent for activity in activities if activity.body.name.partition("/")[0] == uid]
        _require(hosts)
        assert len(set(hosts)) == 1, f"An offer's activities are in two projects: {uid}"
        money = self.cluster.drafts[CLUSTER].money(hosts[0])
        years = sorted(year for year in money if money[year])
        _require(years)
        return hosts[0], money, years[year_index % len(years)]
