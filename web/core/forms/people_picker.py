"""People and positions to choose from on any page: which can be chosen there, and what its script asks while one types.

A page says once what can be chosen. That goes to the script sealed, for the signed-in person in the present capacity
only: whoever may not open the page learns no name through the address.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import Any, Final

from flask import Blueprint, abort, jsonify, request
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from web.core.composition import Reading, directory, reading
from web.core.encryption import SealBroken, present_sealer
from web.core.permissions.route_guards import signed_in
from web.core.task_forms import Hits, Option, Records
from web.core.task_forms.record_search import LONGEST, said
from web.core.task_forms.values import clean_text
from web.core.text.areas import area_name
from web.core.text.formatting import long_date
from web.core.text.translated_names import translated
from web.core.users.directory_port import Colleague
from workflows.organization.authority import Authority
from workflows.organization.directory.office_search import find_offices
from workflows.organization.directory.position_search import find_places
from workflows.organization.geography import NATION, clusters, province_of, provinces
from workflows.organization.models import Unit
from workflows.organization.people_search import SHOWN, Among, Others
from workflows.organization.positions.capacities import Directory
from workflows.organization.positions.substitutes import held_until

_POLICY: Final = Authority(Directory())
blueprint = Blueprint("picking", __name__)


@dataclass(frozen=True, slots=True)
class People:
    """The people among whom a field searches (web.core.task_forms.Records)."""

    read: Reading
    among: Among
    _found: dict[str, Hits] = field(default_factory=dict)

    @property
    def sealed(self) -> str:
        """Who can be chosen, for the page's script to send along."""
        return present_sealer().seal(json.dumps(asdict(self.among)), purpose=_purpose())

    @property
    def sought(self) -> str:
        """By what people are found, in words."""
        return str(_("Name, position, office or email"))

    def find(self, text: str) -> Hits:
        """Return who can be chosen and has what was typed; asked once for a page, however many fields it has."""
        if text not in self._found:
            found = directory().find_people(self.read.session, text, self.among, self.read.now)
            options = self._options(found.people)
            left_out = _only_by_rule() if self.among.held and text and not options else ""
            self._found[text] = Hits(options, found.more, closed=self.among.others is Others.NOBODY, left_out=left_out)
        return self._found[text]

    def chosen(self, code: str) -> Option | None:
        """Return somebody who was chosen, None where that one cannot be."""
        found = directory().find_choosable(self.read.session, code, self.among, self.read.now)
        return self._options([found])[0] if found else None

    def _options(self, people: Sequence[Colleague]) -> tuple[Option, ...]:
        """Return people with their positions; of who is to stand in also the last day there, if there is one."""
        read, held = self.read, self.among.held
        ends = held_until(read.session, [one.id for one in people], held, read.now) if held and people else {}
        lasts = {
            person: _("in this position up to %(date)s", date=long_date(end - dt.timedelta.resolution))
            for person, end in ends.items()
            if end is not None and end > read.now
        }
        return tuple(
            Option(one.name, one.id, explain=" · ".join(filter(None, (one.title, lasts.get(one.id))))) for one in people
        )


@dataclass(frozen=True, slots=True, kw_only=True)
class Positions:
    """The positions among which a field searches: those of some provinces, clusters or bodies that one may fill."""

    read: Reading = field(kw_only=False)
    homes: tuple[str, ...]
    without: tuple[str, ...] = ()
    _found: dict[str, Hits] = field(default_factory=dict)

    @property
    def sealed(self) -> str:
        """Which can be chosen, for the page's script to send along."""
        kept = {"homes": self.homes, "without": self.without}
        return present_sealer().seal(json.dumps(kept), purpose=_purpose())

    @property
    def sought(self) -> str:
        """By what positions are found, in words."""
        return str(_("Position or office"))

    def find(self, text: str) -> Hits:
        """Return those that have what was typed; asked once for a page."""
        if text not in self._found:
            places = self._places(text)
            found = [code for code in places if code not in self.without]
            held = [code for code in places if code in self.without] if text else []
            titles = directory().group_titles(self.read.session, [*found[:SHOWN], *held])
            options = tuple(Option(titles[code], code) for code in found[:SHOWN])
            left_out = _held_already(", ".join(titles[code] for code in held)) if held else ""
            self._found[text] = Hits(options, more=len(found) > SHOWN, closed=True, left_out=left_out)
        return self._found[text]

    def chosen(self, code: str) -> Option | None:
        """Return one that was chosen, None where it cannot be."""
        if code in self.without or code not in self._places(""):
            return None
        return Option(directory().group_title(self.read.session, code), code)

    def _places(self, text: str) -> list[str]:
        may = _POLICY.staffing(self.read.session, current_user.actor, self.read.now)
        return find_places(self.read.session, text, self.homes, may=may)


@dataclass(frozen=True, slots=True)
class Offices:
    """The offices of some kinds, in all provinces, among which a field searches."""

    read: Reading
    kinds: tuple[str, ...]

    @property
    def sealed(self) -> str:
        """Which can be chosen, for the page's script to send along."""
        return present_sealer().seal(json.dumps({"kinds": self.kinds}), purpose=_purpose())

    @property
    def sought(self) -> str:
        """By what offices are found, in words."""
        return str(_("Part of the name of the office, and its province"))

    def find(self, text: str) -> Hits:
        """Return the first that have what was typed; none before anything is."""
        text = clean_text(text)
        found = find_offices(self.read.session, text, self.kinds, limit=SHOWN + 1) if text.strip() else ()
        return Hits(tuple(map(_office, found[:SHOWN])), more=len(found) > SHOWN)

    def chosen(self, code: str) -> Option | None:
        """Return one that was chosen, also where it has closed since; None where there is none."""
        found = self.read.session.get(Unit, code) if code.isascii() and code.isprintable() else None
        return _office(found) if found is not None and found.kind in self.kinds else None


def _office(unit: Unit) -> Option:
    return Option(translated(unit.name_th), unit.code, explain=area_name(unit.code))


def _only_by_rule() -> str:
    words = _(
        "No eligible person was found. Only people allowed by “Who may act for whom” are listed. Clear the search to "
        "see them."
    )
    return str(words)


def _held_already(positions: str) -> str:
    words = _(
        "Already holds this position: %(positions)s. To change only the job title, edit it there.",
        positions=positions,
    )
    return str(words)


def heads_country(read: Reading) -> bool:
    """Tell whether the signed-in person looks after the offices and people of the whole country."""
    return _POLICY.heads(read.session, NATION, current_user.actor, read.now)


def anybody(read: Reading, *, near: Collection[str] = (), without: Collection[str] = (), left: bool = False) -> People:
    """Return everybody in the register, those at these units first; `left`, also who has left and may come back.

    Administrators search among all. Others see who is in their own province or cluster; who is elsewhere they find by
    the whole name or address only, so that nobody learns of people here.
    """
    among = Among(units=tuple(near), without=tuple(without), others=Others.EVERYBODY, left=left)
    if not heads_country(read):
        among = replace(among, areas=_own_areas(), others=Others.BY_NAME)
    return People(read, among)


def whole_register(read: Reading) -> People:
    """Return everybody who is or was in the register, for administrators who look after data of persons."""
    return People(read, Among(others=Others.EVERYBODY, left=True))


def people_in(
    read: Reading, groups: Collection[str], *, persons: Collection[str] = (), without: Collection[str] = ()
) -> People:
    """Return who may act in one of these positions or is one of these persons, as those who may do a task."""
    return People(read, Among(groups=tuple(groups), persons=tuple(persons), without=tuple(without)))


def holders_of(read: Reading, positions: Collection[str], *, without: Collection[str] = ()) -> People:
    """Return who holds one of these positions, as those who may act for somebody."""
    return People(read, Among(held=tuple(positions), without=tuple(without)))


@blueprint.post("/people/search")
@signed_in
def search() -> Response:
    """Answer a page's script who has what was typed; sent as a form, because a name does not belong into an address."""
    try:
        among = present_sealer().unseal(request.form.get("among", ""), purpose=_purpose())
    except SealBroken:
        abort(422)
    text = request.form.get("text", "")[:LONGEST]
    with reading() as read:
        hits = _records(read, json.loads(among)).find(text)
    found = [{"code": each.code, "label": each.label, "explain": each.explain} for each in hits.options]
    return jsonify(found=found, said=said(hits, text))


def _records(read: Reading, kept: dict[str, Any]) -> Records:
    """Return what a page has sealed."""
    if "kinds" in kept:
        return Offices(read, tuple(kept["kinds"]))
    if "homes" in kept:
        return Positions(read, homes=tuple(kept["homes"]), without=tuple(kept["without"]))
    among = Among(
        groups=tuple(kept["groups"]),
        held=tuple(kept["held"]),
        persons=tuple(kept["persons"]),
        units=tuple(kept["units"]),
        areas=tuple(kept["areas"]),
        others=Others(kept["others"]),
        without=tuple(kept["without"]),
        left=kept["left"],
    )
    return People(read, among)


def _purpose() -> str:
    capacity = current_user.capacity.id if current_user.capacity else ""
    return f"people for {current_user.person_id} as {capacity}"


def _own_areas() -> tuple[str, ...]:
    """Return the province or cluster in which the signed-in person acts, a cluster with its provinces."""
    unit = current_user.capacity.unit if current_user.capacity else ""
    if unit in clusters():
        return (unit, *(code for code, province in provinces().items() if province.cluster == unit))
    return (province_of(unit) or unit,) if unit else ()
