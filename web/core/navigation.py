"""The main navigation: a few entries for daily work, and "More pages", which lists the other pages by group."""

from __future__ import annotations

from dataclasses import dataclass
from functools import lru_cache
from typing import Any, Final, NamedTuple

from flask import Blueprint, current_app, g, get_template_attribute, render_template, request
from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from web.core.assets import asset
from web.core.composition import present_user
from web.core.route_guards import may_open, signed_in
from web.core.scope import own_unit
from web.core.url_cache import address
from web.text.template_texts import language

blueprint = Blueprint("navigation", __name__)
blueprint.add_app_template_global(own_unit)
MAX_ENTRIES: Final = 7
"""The most entries that the navigation may have for any user, including "More pages"."""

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


PLACES: Final = (
    Place("audit.index", _l("Audit"), "shield-lock", "KeyA", _l("Search all histories, verify and export them")),
    Place("tasks.inbox", _l("My work"), "inbox", "KeyI", _l("Tasks for you and your office")),
    Place("plans.index", _l("Plans"), "journal-text", "KeyP", _l("Every plan that you may see, with its documents")),
    Place("cycles.index", _l("Planning cycles"), "kanban", "KeyB", _l("Each cycle's progress and schedule")),
    Place("budget.index", _l("Budget"), "table", "", _l("What each year's projects requested and received.")),
    Place("monitoring.index", _l("Monitoring"), "activity", "", _l("Spending, progress and results of the year")),
    Place("data.index", _l("Data"), "graph-up", "KeyK", _l("Statistics with their sources")),
    Place(
        "deadlines.index",
        _l("Deadlines"),
        "calendar-check",
        "KeyT",
        _l("What is late, why, and what may become late"),
        PLANNING,
    ),
    Place("analytics.index", _l("Slow steps"), "graph-up", "KeyZ", _l("See which steps take the longest"), PLANNING),
    Place(
        "stakeholders.index",
        _l("Participation"),
        "people",
        "",
        _l("Stakeholders, invitations, surveys, meetings and partnerships"),
        PLANNING,
    ),
    Place(
        "opinions.index",
        _l("Consultations"),
        "megaphone",
        "KeyY",
        _l("Opinions on drafts, and their answers"),
        PLANNING,
    ),
    Place(
        "project_search.index",
        _l("Projects"),
        "geo-alt",
        "KeyC",
        _l("Find projects by name, location and budget"),
        PLANNING,
    ),
    Place(
        "holidays.index",
        _l("Holidays"),
        "calendar-event",
        "KeyH",
        _l("Manage the holidays used to calculate due dates"),
        PLANNING,
    ),
    Place(
        "references.tree_form",
        _l("National and regional goals"),
        "diagram-3",
        "",
        _l("Import the goals that plans link to"),
        PLANNING,
    ),
    Place(
        "first_steps.index",
        _l("Getting started"),
        "list-check",
        "KeyF",
        _l("From an empty installation to the first task"),
        SYSTEM,
    ),
    Place("processes.index", _l("Processes"), "diagram-3", "KeyD", _l("Diagrams in use and their versions"), SYSTEM),
    Place(
        "enclosures.index",
        _l("File requirements"),
        "file-earmark-text",
        "KeyQ",
        _l("The files a plan needs at each step"),
        SYSTEM,
    ),
    Place("papers.index", _l("Forms and letters"), "file-earmark-text", "KeyJ", _l("Form versions"), SYSTEM),
    Place(
        "operations.index", _l("Incidents"), "exclamation-triangle", "KeyS", _l("Find and repair blocked work"), SYSTEM
    ),
    Place("deliveries.index", _l("Sent messages"), "send", "KeyM", _l("Delivery status of messages"), DATES),
    Place("message_texts.index", _l("Message templates"), "chat-left-text", "KeyX", _l("The wording of emails"), DATES),
    Place("operations.health", _l("Health"), "activity", "KeyV", _l("Worker status and queues"), SYSTEM),
    Place(
        "ladders.index",
        _l("Escalation policy"),
        "megaphone",
        "KeyE",
        _l("Who is notified before and after a due date"),
        DATES,
    ),
    Place(
        "staffing.offices",
        _l("Offices and people"),
        "people",
        "KeyO",
        _l("Who works where, who holds which position, and who acts in it"),
        PEOPLE,
    ),
    Place(
        "substitutes.index",
        _l("Who may act for whom"),
        "person-check",
        "KeyW",
        _l("Who may be named in acting orders and for absences"),
        PEOPLE,
    ),
    Place("service_accounts.index", _l("Service accounts"), "key", "", _l("Let other systems use the API"), PEOPLE),
    Place(
        "processes.roles", _l("Role names"), "pencil", "KeyN", _l("Rename roles and see where they are used"), PEOPLE
    ),
    Place(
        "users.index", _l("Accounts"), "people", "KeyU", _l("Accounts, sessions and two-factor authentication"), PEOPLE
    ),
    Place("rights.index", _l("Access rights"), "shield-lock", "KeyR", _l("Which roles can access which pages"), PEOPLE),
    Place(
        "privacy.index",
        _l("Personal data"),
        "person-badge",
        "KeyL",
        _l("What personal data is stored, and for how long"),
        PEOPLE,
    ),
)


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
        for place in PLACES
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
    exact = next((place for place in PLACES if place.endpoint == endpoint), None)
    return exact or next((place for place in PLACES if place.endpoint.partition(".")[0] == room), None)
