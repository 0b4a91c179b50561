"""Provides the search for people, positions and offices in form fields, and the endpoint for its script.

A page defines the criteria for what can be chosen, such as `Among` for people. Its script receives them encrypted, and
they are valid only for the signed-in user in the position (capacity) in which they currently act. A user who may not
open the page therefore cannot get names from the endpoint.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import Any, Final

from flask import Blueprint, abort, jsonify
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.display.acting_orders import absence_notes
from saanphaen.web.core.encryption import SealBroken, form_cipher
from saanphaen.web.core.inputs import Action, Code
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.task_forms import Hits, Option, Records
from saanphaen.web.core.task_forms.record_search import LONGEST, describe_hits
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.text.typed_text import clean_text
from saanphaen.web.core.users.directory_port import Colleague
from saanphaen.workflows.core.places.geography import NATION, clusters, province_of, provinces
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.directory.office_search import find_offices
from saanphaen.workflows.organization.directory.position_search import search_positions
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.people_search import SHOWN, Among, Others
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.organization.positions.substitutes import held_until

_POLICY: Final = Authority(Directory())
blueprint = Blueprint("picking", __name__)
set_access_heading(blueprint, "account")


@dataclass(frozen=True, slots=True)
class People:
    """The people among whom a field searches (web.core.task_forms.Records)."""

    read: Reading
    among: Among
    _hits_by_text: dict[str, Hits] = field(default_factory=dict)

    @property
    def sealed(self) -> str:
        """The encrypted criteria, which the page's script sends with each search."""
        return form_cipher().seal(json.dumps(asdict(self.among)), purpose=_purpose())

    @property
    def sought(self) -> str:
        """A hint that lists what the user can search by."""
        return str(_("Name, position, office or email"))

    def find(self, text: str) -> Hits:
        """Return the eligible people who match a text. The result is cached for all fields of the page."""
        if text not in self._hits_by_text:
            matches = directory().find_people(self.read.session, text, self.among, self.read.now)
            options = self._options(matches.people)
            # `held` restricts a search to the holders of some positions, as for substitutes.
            exclusion_note = _no_eligible_substitute_message() if self.among.held and text and not options else ""
            self._hits_by_text[text] = Hits(
                options, matches.more, closed=self.among.others is Others.NOBODY, left_out=exclusion_note
            )
        return self._hits_by_text[text]

    def chosen(self, code: str) -> Option | None:
        """Return the option for a chosen person, or None if that person is not eligible."""
        colleague = directory().find_choosable(self.read.session, code, self.among, self.read.now)
        return self._options([colleague])[0] if colleague else None

    def _options(self, people: Sequence[Colleague]) -> tuple[Option, ...]:
        """Return options that show people's positions.

        They also show the end of a substitute's term, and the absence of somebody who is offered a task.
        """
        read = self.read
        held_positions = self.among.held
        ends = (
            held_until(read.session, [colleague.id for colleague in people], held_positions, read.now)
            if held_positions and people
            else {}
        )
        term_notes = {
            person: _("in this position up to %(date)s", date=long_date(end - dt.timedelta.resolution))
            for person, end in ends.items()
            if end is not None and end > read.now
        }
        if people and (self.among.groups or self.among.persons):
            term_notes |= absence_notes(read, [colleague.id for colleague in people])
        return tuple(
            Option(
                colleague.name,
                colleague.id,
                explain=" · ".join(filter(None, (colleague.title, term_notes.get(colleague.id)))),
            )
            for colleague in people
        )


@dataclass(frozen=True, slots=True, kw_only=True)
class Positions:
    """The positions that a field searches, which are those in `homes` that the user may fill.

    `homes` holds the codes of provinces, clusters or bodies.
    """

    read: Reading = field(kw_only=False)
    homes: tuple[str, ...]
    # The positions that cannot be chosen because the person already holds them.
    without: tuple[str, ...] = ()
    _hits_by_text: dict[str, Hits] = field(default_factory=dict)

    @property
    def sealed(self) -> str:
        """The encrypted criteria, which the page's script sends with each search."""
        criteria = {"homes": self.homes, "without": self.without}
        return form_cipher().seal(json.dumps(criteria), purpose=_purpose())

    @property
    def sought(self) -> str:
        """A hint that lists what the user can search by."""
        return str(_("Position or office"))

    def find(self, text: str) -> Hits:
        """Return the eligible positions that match a text. The result is cached for the page."""
        if text not in self._hits_by_text:
            positions = self._find_positions(text)
            available = [code for code in positions if code not in self.without]
            already_held = [code for code in positions if code in self.without] if text else []
            titles = directory().group_titles(self.read.session, [*available[:SHOWN], *already_held])
            options = tuple(Option(titles[code], code) for code in available[:SHOWN])
            exclusion_note = (
                _already_held_message(", ".join(titles[code] for code in already_held)) if already_held else ""
            )
            self._hits_by_text[text] = Hits(options, more=len(available) > SHOWN, closed=True, left_out=exclusion_note)
        return self._hits_by_text[text]

    def chosen(self, code: str) -> Option | None:
        """Return the option for a chosen position, or None if that position is not eligible."""
        if code in self.without or code not in self._find_positions(""):
            return None
        return Option(directory().group_title(self.read.session, code), code)

    def _find_positions(self, text: str) -> list[str]:
        may_fill = _POLICY.staffing_predicate(self.read.session, current_user.actor, self.read.now)
        return search_positions(self.read.session, text, self.homes, is_selectable=may_fill)


@dataclass(frozen=True, slots=True)
class Offices:
    """The offices of some kinds, in all provinces, among which a field searches."""

    read: Reading
    kinds: tuple[str, ...]

    @property
    def sealed(self) -> str:
        """The encrypted criteria, which the page's script sends with each search."""
        return form_cipher().seal(json.dumps({"kinds": self.kinds}), purpose=_purpose())

    @property
    def sought(self) -> str:
        """A hint that lists what the user can search by."""
        return str(_("Part of the name of the office, and its province"))

    def find(self, text: str) -> Hits:
        """Return the first offices that match a text. An empty text matches none."""
        text = clean_text(text)
        offices = find_offices(self.read.session, text, self.kinds, limit=SHOWN + 1) if text.strip() else ()
        return Hits(tuple(map(_office_option, offices[:SHOWN])), more=len(offices) > SHOWN)

    def chosen(self, code: str) -> Option | None:
        """Return the option for a chosen office, even if it has since closed, or None if it does not exist."""
        office = self.read.session.get(Unit, code) if code.isascii() and code.isprintable() else None
        return _office_option(office) if office is not None and office.kind in self.kinds else None


def _office_option(unit: Unit) -> Option:
    return Option(translated(unit.name_th), unit.code, explain=area_name(unit.code))


def _no_eligible_substitute_message() -> str:
    message = _(
        "No eligible person was found. Only people allowed by “Who may act for whom” are listed. Clear the search to "
        "see them."
    )
    return str(message)


def _already_held_message(positions: str) -> str:
    message = _(
        "Already holds this position: %(positions)s. To change only the job title, edit it there.",
        positions=positions,
    )
    return str(message)


def manages_all_units(read: Reading) -> bool:
    """Return whether the signed-in user manages the offices and people of the whole country."""
    return _POLICY.heads_unit(read.session, NATION, current_user.actor, read.now)


def anybody(read: Reading, *, near: Collection[str] = (), without: Collection[str] = (), left: bool = False) -> People:
    """Return a search of the staff register that lists people at the `near` units first.

    With `left`, it includes former staff, who may return.

    Administrators search everybody. Other users see the people in their own province or cluster. They can find people
    elsewhere only by full name or email address, so that the search does not reveal who works there.
    """
    among = Among(units=tuple(near), without=tuple(without), others=Others.EVERYBODY, left=left)
    if not manages_all_units(read):
        among = replace(among, areas=_own_areas(), others=Others.BY_NAME)
    return People(read, among)


def whole_register(read: Reading) -> People:
    """Return a search of all current and former staff, for administrators who manage personal data."""
    return People(read, Among(others=Others.EVERYBODY, left=True))


def people_in(
    read: Reading, groups: Collection[str], *, persons: Collection[str] = (), without: Collection[str] = ()
) -> People:
    """Return a search of `persons` and of those who may act in `groups`, such as a task's candidates."""
    return People(read, Among(groups=tuple(groups), persons=tuple(persons), without=tuple(without)))


def holders_of(read: Reading, positions: Collection[str], *, without: Collection[str] = ()) -> People:
    """Return a search of the holders of these positions, such as a person's possible substitutes."""
    return People(read, Among(held=tuple(positions), without=tuple(without)))


class PickerSearch(Action):
    """The encrypted criteria of a picker, and the text that was typed into it."""

    among = Code()
    text = Code(limit=LONGEST)


@blueprint.post("/people/search")
@signed_in
@describe_route(_l("Search people for a field; the page says who can be chosen"), expect.ANY_USER.checked)
def search() -> Response:
    """Return the matches for a picker's script. It uses POST to keep names out of URLs."""
    sent = PickerSearch()
    try:
        among = form_cipher().unseal(sent.among, purpose=_purpose())
    except SealBroken:
        abort(422)
    with reading() as read:
        hits = _records(read, json.loads(among)).find(sent.text)
    options = [{"code": option.code, "label": option.label, "explain": option.explain} for option in hits.options]
    # The script shows the options in `found`, and the summary sentence in `said`.
    return jsonify(found=options, said=describe_hits(hits, sent.text))


def _records(read: Reading, criteria: dict[str, Any]) -> Records:
    """Rebuild a page's search from its decrypted criteria."""
    if "kinds" in criteria:
        return Offices(read, tuple(criteria["kinds"]))
    if "homes" in criteria:
        return Positions(read, homes=tuple(criteria["homes"]), without=tuple(criteria["without"]))
    among = Among(
        groups=tuple(criteria["groups"]),
        held=tuple(criteria["held"]),
        persons=tuple(criteria["persons"]),
        units=tuple(criteria["units"]),
        areas=tuple(criteria["areas"]),
        others=Others(criteria["others"]),
        without=tuple(criteria["without"]),
        left=criteria["left"],
    )
    return People(read, among)


def _purpose() -> str:
    """Return the encryption purpose, which binds the criteria to the user and their current capacity."""
    capacity = current_user.capacity.id if current_user.capacity else ""
    return f"people for {current_user.person_id} as {capacity}"


def _own_areas() -> tuple[str, ...]:
    """Return the signed-in user's province, or their cluster together with its provinces."""
    unit = current_user.capacity.unit if current_user.capacity else ""
    if unit in clusters():
        return (unit, *(code for code, province in provinces().items() if province.cluster == unit))
    return (province_of(unit) or unit,) if unit else ()
