"""The main navigation: a few entries for daily work, and "More pages", which lists the other pages by group."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any, Final, NamedTuple

from flask import Blueprint, Flask, current_app, g, get_template_attribute, render_template, request
from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from web.core.composition import present_user
from web.core.http.assets import asset
from web.core.http.url_cache import address
from web.core.permissions.installation_scope import own_unit
from web.core.permissions.route_guards import may_open, signed_in
from web.core.text.template_texts import language

blueprint = Blueprint("navigation", __name__)
blueprint.add_app_template_global(own_unit)
MAX_ENTRIES: Final = 7
"""The most entries that the navigation may have for any user, including "More pages"."""

_PLACES: Final = "saanphaen.places"
_SECTIONS: Final[dict[str, str]] = {}

PLANNING: Final = _l("Planning")
SYSTEM: Final = _l("Processes and system")
DATES: Final = _l("Dates and messages")
PEOPLE: Final = _l("People and rights")


@dataclass(frozen=True, slots=True, eq=False)
class Place:
    """One entry; `key` is the second key of the shortcut "g …" if it has one, `about` says what one does there."""

    endpoint: str
    label: LazyString
    icon: str
    key: str
    about: LazyString
    group: LazyString | None = None  # Its heading under "More pages". A page without one is a navigation entry.
    order: int = field(kw_only=True)  # Its position among the entries of all areas. Lower orders come first.


class Link(NamedTuple):
    """A place with its address, as the template shows it."""

    place: Place
    url: str
    here: bool


class Rail(NamedTuple):
    """All pages that the current user may open."""

    links: tuple[Link, ...]
    on_all_places: bool  # the present page is the one that lists them

    @property
    def entries(self) -> list[Link]:
        """The entries before "More pages". An auditor has no tasks, so the audit replaces the inbox."""
        is_auditor = any(link.place.endpoint == "audit.index" for link in self.links)
        return [link for link in self.under(None) if not (is_auditor and link.place.endpoint == "tasks.inbox")]

    def under(self, group: LazyString | None) -> list[Link]:
        """Return the pages of a group."""
        return [link for link in self.links if link.place.group is group]


def install_navigation(app: Flask, declared: Sequence[Place]) -> None:
    """Give an application the entries that its areas declare, and let its templates show them."""
    app.extensions[_PLACES] = declared
    app.jinja_env.globals.update(navigation=rail, rail_part=rail_part)


def places() -> Sequence[Place]:
    """Return all entries of the current application in their order."""
    declared: Sequence[Place] = current_app.extensions[_PLACES]
    return declared


def mark_section(name: str, entry: str) -> None:
    """Make the pages of the blueprint `name` highlight the navigation entry of the blueprint `entry`."""
    _SECTIONS[name] = entry


def rail() -> Rail:
    """Return the places for the present person; made once for a page."""
    known: Rail | None = g.get("rail")
    if known is None:
        known = g.rail = _rail(present_user())
    return known


def rail_part(macro: str) -> str:
    """Return a part of the frame as markup: whoever has the same places sees the same, and it is written once."""
    return _written(macro, rail(), language(), asset("icons.svg"))


@lru_cache(maxsize=512)
def _written(macro: str, shown: Rail, _language: str, _icons: str) -> str:
    markup: str = get_template_attribute("macros/rail.html", macro)(shown)
    return markup


def _rail(user: Any) -> Rail:
    here, app = _here(), current_app._get_current_object()  # type: ignore[attr-defined]  # noqa: SLF001
    links = [
        Link(place, address(place.endpoint), here=place is here)
        for place in places()
        if may_open(app, place.endpoint, user)
    ]
    return Rail(tuple(links), request.endpoint == "navigation.index")


@blueprint.get("/places")
@signed_in
def index() -> str:
    """List the pages that have no navigation entry, each with its purpose."""
    return render_template("places.html", groups=(PLANNING, SYSTEM, DATES, PEOPLE))


def _here() -> Place | None:
    """Return the place of the present page: that of its address, else the first of its room."""
    endpoint = request.endpoint or ""
    room = "data" if endpoint.startswith("data_") else endpoint.partition(".")[0]
    room = _SECTIONS.get(room, room)
    exact = next((place for place in places() if place.endpoint == endpoint), None)
    return exact or next((place for place in places() if place.endpoint.partition(".")[0] == room), None)
