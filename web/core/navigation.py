"""Builds the navigation. Each role has a menu of at most six sections, whose pages are shown as tabs.

Templates call the main menu the "rail". A user's `capacity` is the position in which they currently act.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any, Final, NamedTuple

from flask import Blueprint, Flask, current_app, g, get_template_attribute, redirect, request
from flask_babel import LazyString
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from web.core.composition import present_user
from web.core.http.assets import asset
from web.core.http.url_cache import cached_url_for, with_query
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route, set_access_heading
from web.core.permissions.installation_scope import own_unit
from web.core.permissions.route_guards import may_open, signed_in
from web.core.runtime.context_locals import present_app
from web.core.text.template_texts import language

blueprint = Blueprint("navigation", __name__)
set_access_heading(blueprint, "account")
blueprint.add_app_template_global(own_unit)

_PAGES_EXTENSION: Final = "saanphaen.places"
_MAX_FILTER_LENGTH: Final = 100


@dataclass(frozen=True, slots=True, eq=False)
class NavigationSection:
    """An entry of the main navigation. If a menu lacks it, its pages become tabs of `fallback`."""

    label: LazyString
    icon: str
    fallback: NavigationSection | None = None


WORK: Final = NavigationSection(_l("My work"), "inbox")
AUDIT: Final = NavigationSection(_l("Audit"), "shield-lock")
PLANS: Final = NavigationSection(_l("Plans"), "journal-text")
FISCAL_YEAR: Final = NavigationSection(_l("Fiscal year"), "table", PLANS)
PARTICIPATION: Final = NavigationSection(_l("Participation"), "megaphone", PLANS)
DATA: Final = NavigationSection(_l("Data"), "graph-up", PLANS)
DEADLINES: Final = NavigationSection(_l("Deadlines"), "calendar-check", PLANS)
PROCESSES: Final = NavigationSection(_l("Processes"), "diagram-3", PLANS)
INCIDENTS: Final = NavigationSection(_l("Incidents"), "exclamation-triangle", PROCESSES)
PEOPLE: Final = NavigationSection(_l("Staff"), "people", DATA)
SETUP: Final = NavigationSection(_l("Setup"), "gear", PROCESSES)

_PLANNERS: Final = (WORK, PLANS, FISCAL_YEAR, PARTICIPATION, DATA, DEADLINES)
_HEADS: Final = (WORK, PLANS, FISCAL_YEAR, DEADLINES, PARTICIPATION, PEOPLE)
_SECRETARIES: Final = (WORK, PLANS, PARTICIPATION, FISCAL_YEAR, DEADLINES, PEOPLE)
_OTHER_ROLES: Final = (WORK, PLANS, FISCAL_YEAR, DATA, DEADLINES, PEOPLE)
MENUS: Final[Mapping[str, tuple[NavigationSection, ...]]] = {
    "system_admin": (WORK, PROCESSES, DEADLINES, INCIDENTS, PEOPLE, SETUP),
    "auditor": (AUDIT, PLANS, FISCAL_YEAR, PROCESSES, DEADLINES, PEOPLE),
    "province_strategy": _PLANNERS,
    "cluster_office": _PLANNERS,
    "governor": _HEADS,
    "deputy_governor": _HEADS,
    "cluster_head": _HEADS,
    "province_office_head": _HEADS,
    "province_committee": _SECRETARIES,
    "cluster_committee": _SECRETARIES,
}
"""The sections by role. A section is hidden from users who may open none of its pages."""


@dataclass(frozen=True, slots=True, eq=False)
class NavigationPage:
    """A page that the navigation and the search offer.

    Attributes:
        key: The second key of the shortcut "g …", or an empty string.
        about: What a user does there.
        order: The position among the tabs of the section. Lower orders come first.
        shared_filters: The query parameters that the tab takes over from the current page.
        national_only: Whether an installation for a single province or cluster hides the page.
        redirects_to: The endpoints that show the page, if `endpoint` only chooses among them.
        blueprints: The other blueprints whose pages highlight the same section.
        template: The template whose headings the search reads.
    """

    endpoint: str
    label: LazyString
    icon: str
    key: str
    about: LazyString
    section: NavigationSection
    order: int = field(kw_only=True)
    shared_filters: tuple[str, ...] = ()
    national_only: bool = False
    redirects_to: tuple[str, ...] = ()
    blueprints: tuple[str, ...] = ()
    template: str = ""

    @property
    def is_requested(self) -> bool:
        """Whether the current request shows this page."""
        return request.endpoint in (self.endpoint, *self.redirects_to)


class MenuEntry(NamedTuple):
    """A section with the pages that the user may open. It links to the first of them."""

    section: NavigationSection
    pages: tuple[NavigationPage, ...]
    url: str
    is_current: bool


def install_navigation(app: Flask, declared: Sequence[NavigationPage]) -> None:
    """Give an application the pages that its areas declare, and let its templates show them."""
    app.extensions[_PAGES_EXTENSION] = declared
    app.jinja_env.globals.update(section_tabs=section_tabs, rail_part=rail_part)


def navigation_pages() -> Sequence[NavigationPage]:
    """Return the declared pages of the current application in their order."""
    declared: Sequence[NavigationPage] = current_app.extensions[_PAGES_EXTENSION]
    return declared


def build_menu(user: Any) -> tuple[MenuEntry, ...]:
    """Return the main navigation for the position in which a user acts."""
    sections = MENUS.get(user.capacity.role if user.capacity else "", _OTHER_ROLES)
    app = present_app()
    pages: dict[NavigationSection, list[NavigationPage]] = {section: [] for section in sections}
    for page in sorted(navigation_pages(), key=lambda page: page.section not in sections):
        section = _section_for(page, sections)
        if section is not None and may_open(app, page.endpoint, user):
            pages[section].append(page)
    current = _current_page()
    return tuple(
        MenuEntry(section, tuple(listed), cached_url_for(listed[0].endpoint), current in listed)
        for section, listed in pages.items()
        if any(page.section is section for page in listed)
    )


def _section_for(page: NavigationPage, sections: Sequence[NavigationSection]) -> NavigationSection | None:
    section: NavigationSection | None = page.section
    while section is not None and section not in sections:
        # Administrators have no Plans entry. To them, plans are the cases of processes.
        section = PROCESSES if section is PLANS else section.fallback
    return section


def _current_menu() -> tuple[MenuEntry, ...]:
    menu: tuple[MenuEntry, ...] | None = g.get("rail")
    if menu is None:
        menu = build_menu(present_user())
        g.rail = menu
    return menu


def section_tabs() -> list[tuple[NavigationPage, str]]:
    """Return the tabs above the current page with their URLs. A detail page or a section's only page has none."""
    pages = next((entry.pages for entry in _current_menu() if entry.is_current), ())
    if len(pages) == 1 or not any(page.is_requested for page in pages):
        return []
    return [(page, _tab_url(page)) for page in pages if not (page.national_only and own_unit())]


def _tab_url(page: NavigationPage) -> str:
    filters = {name: request.args.get(name, "")[:_MAX_FILTER_LENGTH] or None for name in page.shared_filters}
    return with_query(page.endpoint, **filters)


def rail_part(macro: str) -> str:
    """Render a macro of the main navigation. Users with the same menu share the result."""
    return _render_menu_macro(macro, _current_menu(), language(), asset("icons.svg"))


@lru_cache(maxsize=512)
def _render_menu_macro(macro: str, menu: tuple[MenuEntry, ...], _language: str, _icons: str) -> str:
    markup: str = get_template_attribute("macros/rail.html", macro)(menu)
    return markup


@blueprint.get("/places")
@signed_in
@describe_route(_l("Redirect to the home page"), expect.ANY_USER)
def index() -> Response:
    """Redirect the URL that earlier releases used for a list of all pages."""
    return redirect(cached_url_for("tasks.home"), code=303)


def _current_page() -> NavigationPage | None:
    """Return the requested page if it is declared, otherwise the first declared page of its blueprint."""
    is_of_a_plan = "cycle" in (request.view_args or ())  # Every page of a plan has the plan's cycle in its path.
    name = "plans" if is_of_a_plan else (request.endpoint or "").partition(".")[0]
    exact = next((page for page in navigation_pages() if page.is_requested), None)
    related = (page for page in navigation_pages() if name in (page.endpoint.partition(".")[0], *page.blueprints))
    return exact or next(related, None)
