"""What the report says beside a decision or signature: by what right, on which files, and why without a resolution."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final, TypeAlias

from flask_babel import gettext as _

from engine import SYSTEM, Actor, HistoryEntry
from web.core.composition import Reading
from web.core.former_names import NamesThen
from web.plans.edition_panel import last_resolution
from web.text.formatting import date_time
from workflows.plans.enclosures import SIGNING
from workflows.plans.papers import AUTHORITY
from workflows.plans.queries import PlanPage
from workflows.plans.queries.registers import DecisionView, FileView, SendingView
from workflows.plans.states import Outcome
from workflows.plans.values import mapping
from workflows.plans.warrants import Given, Warrant, read_warrant, warrant_of

Act: TypeAlias = tuple[str, str, dt.datetime]
"""Who, in which capacity, and when."""

_CORRECTING: Final = "correct"


@dataclass(frozen=True, slots=True)
class Right:
    """A warrant, and whether the line of the act in the history holds it; else it is what the register says today."""

    warrant: Warrant
    is_attested: bool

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
        who = _("The system or a command of the operator, without a second person")
        if one.given is not Given.BY_SYSTEM:
            who = names.both(one.asked_by, one.approved_by or one.asked_by, one.entered)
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
        yield _("gave themselves this position or order, alone")
    if warrant.given is Given.BY_SELF_AND_ONE:
        yield _("asked for or approved their own position or order")


def rights_of(read: Reading, acts: Iterable[Act], lines: Sequence[HistoryEntry]) -> dict[Act, Right]:
    """Return by what right each act of a person was done; `lines` are those about decided papers."""
    attested = {(one.actor, one.capacity, one.at): mapping(one.details.get(AUTHORITY)) for one in lines}
    found = {}
    for act in dict.fromkeys(acts):
        person, capacity, at = act
        if kept := attested.get(act):
            found[act] = Right(read_warrant(kept), is_attested=True)
        elif person not in {"", SYSTEM.id}:
            found[act] = Right(warrant_of(read.session, Actor(person, capacity), at), is_attested=False)
    return found


def people_in(rights: Mapping[Act, Right]) -> set[str]:
    """Return who has asked for or approved any of them."""
    return {who for one in rights.values() for who in (one.warrant.asked_by, one.warrant.approved_by) if who}


def signed_at(page: PlanPage, edition: int | None, at: dt.datetime) -> Signed:
    """Return what was signed with an edition at a moment, and what else is with the plan as a whole."""
    own = [file for one in page.editions if one.number == edition for file in one.files]
    there = [file for file in page.files if not file.came_after(at)]
    gone = [file for file in there if any(not one.came_after(at) for one in file.superseded_by)]
    later = [file for file in page.files if file.came_after(at)]
    return Signed([*own, *(file for file in there if file not in gone)], gone, later)


def shortcut_to(page: PlanPage, edition: int | None, done: Sequence[HistoryEntry]) -> Shortcut | None:
    """Return how the process itself took an edition past the committee; None where anything else did."""
    resolution = last_resolution(page)
    if resolution is None or not resolution.consents or resolution.outcome == Outcome.SKIPPED:
        return None
    since = [one for one in page.sendings if one.at >= resolution.at and one.edition != resolution.edition]
    written = [one for one in since if one.element_id != SIGNING]
    said = ((one, mapping(one.details.get("variables"))) for one in done if one.element_id == _CORRECTING)
    same = {(one.at, one.actor, _CORRECTING) for one, values in said if values.get("substance_changed") is False}
    is_declared = all((one.at, one.actor, one.element_id) in same for one in written)
    return Shortcut(resolution, written) if written and written[-1].edition == edition and is_declared else None
