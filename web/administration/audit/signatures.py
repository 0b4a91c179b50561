"""What the report says beside a decision or signature: by what right, on which files, and why without a resolution."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TypeAlias

from flask_babel import gettext as _

from engine import SYSTEM, Actor, HistoryEntry
from web.administration.audit.access_logs import ACCOUNT_ACTS, as_maker
from web.administration.audit.position_terms import operators_then
from web.core.composition import Reading
from web.core.display.change_authors import by_command
from web.core.text.formatting import date_time
from web.core.users.former_names import NamesThen
from web.organization.accounts.account_log import FIRST_WAYS
from web.plans.plan_page.edition_panel import last_resolution
from workflows.core.form_values import mapping
from workflows.organization.approvals.authors import staffing_requests_at
from workflows.organization.bodies import Outcome
from workflows.organization.roles import ADMIN
from workflows.organization.safeguards.account_status import RECENT
from workflows.plans.editions.required_files import SIGNING
from workflows.plans.queries import PlanPage
from workflows.plans.queries.registers import DecisionView, FileView, SendingView
from workflows.plans.queries.skipped_decisions import LeftOutView
from workflows.plans.rules.steps import CORRECTING
from workflows.plans.signing.account_access import Opening
from workflows.plans.signing.authority_evidence import Given, Warrant, read_warrant, warrant_of
from workflows.plans.signing.document_evidence import AUTHORITY

Act: TypeAlias = tuple[str, str, dt.datetime]
"""Who, in which capacity, and when."""


@dataclass(frozen=True, slots=True)
class Right:
    """A warrant, and whether the line of the act in the history holds it; else it is what the register says today."""

    warrant: Warrant
    is_attested: bool
    at: dt.datetime  # of the act
    operators: Mapping[dt.datetime, str]  # who ran the commands that the warrant names
    needed_one: bool  # who gave the position or order could do so without a second person

    @property
    def is_opened(self) -> bool:
        """Whether somebody else could lately have got into an account that was in use."""
        return any(one.kind not in FIRST_WAYS for one in recent_ways(self.warrant, self.at))

    def is_fresh_from(self, people: Collection[str]) -> bool:
        """Tell whether one of these has given the position alone, shortly before the act."""
        one = self.warrant
        is_recent = one.entered is not None and self.at - one.entered <= RECENT
        return is_recent and one.given is Given.BY_ONE and one.asked_by in people

    def ways_in(self, names: NamesThen) -> list[tuple[str, str]]:
        """Return the recent ways into the account, each with its mark; else the last one, unless it is the first."""
        recent = recent_ways(self.warrant, self.at)
        shown = recent or [one for one in self.warrant.ways_in[:1] if one.kind not in FIRST_WAYS]
        return [
            (
                way_in_words(one) if recent else "",
                " · ".join((str(ACCOUNT_ACTS[one.kind]), date_time(one.at), self._by(one, names))),
            )
            for one in shown
        ]

    def _by(self, one: Opening, names: NamesThen) -> str:
        return as_maker(one.kind, self._who(one.asked_by, one.approved_by, one.at, names))

    def _who(self, asker: str, approver: str, at: dt.datetime, names: NamesThen) -> str:
        if asker != SYSTEM.id:
            return names.both(asker, approver or asker, at)
        if at in self.operators:
            return f"{by_command(self.operators[at])} · {_('Done alone, without a second person')}"
        return str(_("The system or a command of the operator, without a second person"))

    @property
    def alarms(self) -> list[str]:
        """What no reader may overlook."""
        return list(alarms_of(self.warrant))

    def told(self, names: NamesThen) -> str:
        """Return who has given the position or order, and when; empty where two others have."""
        one = self.warrant
        if one.entered is None:
            return str(_("The register shows no position or order for this act."))
        if one.given is Given.BY_TWO:
            return ""
        alone = names.shown(one.asked_by, one.entered)
        who = alone if self.needed_one else self._who(one.asked_by, one.approved_by, one.entered, names)
        return str(_("Position or order entered on %(when)s: %(who)s", when=date_time(one.entered), who=who))


@dataclass(frozen=True, slots=True)
class Signed:
    """The files of a plan as they stood at a signature."""

    files: Sequence[FileView]
    superseded: Sequence[FileView]  # by then
    later: Sequence[FileView]


@dataclass(frozen=True, slots=True)
class Shortcut:
    """A resolution, and the corrections since, of each of which the unit has declared that the substance stays."""

    resolution: DecisionView
    declared: Sequence[SendingView]


def alarms_of(warrant: Warrant) -> Iterator[str]:
    """Yield in words where somebody was no mere holder of a position that others gave."""
    if warrant.administrator:
        yield _("was an administrator at that moment")
    if warrant.given is Given.BY_SELF:
        yield _("granted themselves this position or order without a second approval")
    if warrant.given is Given.BY_SELF_AND_ONE:
        yield _("asked for or approved their own position or order")


def recent_ways(warrant: Warrant, at: dt.datetime) -> list[Opening]:
    """Return the ways into an account that others have had a hand in shortly before an act."""
    return [one for one in warrant.ways_in if at - one.at <= RECENT]


def way_in_words(one: Opening) -> str:
    """Return the mark of a recent one."""
    if one.kind in FIRST_WAYS:
        return str(_("new account, first accessed through another person"))
    return str(_("another person could get into this account shortly before"))


def rights_of(read: Reading, acts: Iterable[Act], lines: Sequence[HistoryEntry]) -> dict[Act, Right]:
    """Return by what right each act of a person was done; `lines` are those about decided papers."""
    attested = {(one.actor, one.capacity, one.at): mapping(one.details.get(AUTHORITY)) for one in lines}
    found: dict[Act, tuple[Warrant, bool]] = {}
    for act in dict.fromkeys(acts):
        person, capacity, at = act
        if kept := attested.get(act):
            found[act] = read_warrant(kept), True
        elif person not in {"", SYSTEM.id}:
            found[act] = warrant_of(read.session, Actor(person, capacity), at), False
    moments = {one.entered for one, _is in found.values() if one.entered and one.given is Given.BY_SYSTEM}
    moments |= {way.at for one, _is in found.values() for way in one.ways_in if way.asked_by == SYSTEM.id}
    operators = operators_then(read.session, moments)
    by_one = {act: (one.asked_by, one.entered) for act, (one, _is) in found.items() if one.given is Given.BY_ONE}
    requested = staffing_requests_at(read.session, {at for _person, at in by_one.values() if at is not None})
    own_matter = {act for act, entry in by_one.items() if entry not in requested}
    return {
        act: Right(one, is_attested, act[2], operators, act in own_matter) for act, (one, is_attested) in found.items()
    }


def rights_to_skip(read: Reading, skips: Iterable[LeftOutView]) -> dict[tuple[str, dt.datetime], Right]:
    """Return the same of all who have skipped a step, by person and moment; being administrators is no alarm."""
    rights = rights_of(read, [(who, ADMIN, one.at) for one in skips for who in one.people], ())
    return {
        (who, at): replace(one, warrant=replace(one.warrant, administrator=False), needed_one=False)
        for (who, _capacity, at), one in rights.items()
    }


def people_in(rights: Collection[Right]) -> set[str]:
    """Return who has asked for or approved any of them."""
    given: list[Warrant | Opening] = [one.warrant for one in rights]
    given += [way for one in rights for way in one.warrant.ways_in]
    return {who for one in given for who in (one.asked_by, one.approved_by) if who}


def signed_at(page: PlanPage, edition: int | None, at: dt.datetime) -> Signed:
    """Return what was signed with an edition at a moment, and what else is with the plan as a whole."""
    own = [file for one in page.editions if one.number == edition for file in one.files]
    there = [file for file in page.files if not file.came_after(at)]
    gone = [file for file in there if any(not one.came_after(at) for one in file.superseded_by)]
    later = [file for file in page.files if file.came_after(at)]
    return Signed([*own, *(file for file in there if file not in gone)], gone, later)


def decided_before(page: PlanPage, file: FileView) -> DecisionView | None:
    """Return the last decision on an edition that a file of the plan as a whole came after."""
    before = [one for one in page.decisions if one.edition and not one.correction and file.came_after(one.at)]
    return max(before, key=lambda one: (one.at, one.id), default=None)


def shortcut_to(page: PlanPage, edition: int | None, done: Sequence[HistoryEntry]) -> Shortcut | None:
    """Return how the process itself took an edition past the committee; None where anything else did."""
    resolution = last_resolution(page)
    if resolution is None or not resolution.consents or resolution.outcome == Outcome.SKIPPED:
        return None
    since = [one for one in page.sendings if one.at >= resolution.at and one.edition != resolution.edition]
    written = [one for one in since if one.element_id != SIGNING]
    said = ((one, mapping(one.details.get("variables"))) for one in done if one.element_id == CORRECTING)
    same = {(one.at, one.actor, CORRECTING) for one, values in said if values.get("substance_changed") is False}
    is_declared = all((one.at, one.actor, one.element_id) in same for one in written)
    return Shortcut(resolution, written) if written and written[-1].edition == edition and is_declared else None
