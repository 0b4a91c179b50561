"""Builds the navigation. A page belongs to one section for everyone, and a section shows its pages as tabs.

Templates call the main menu the "rail". A user's `capacity` is the position in which they currently act.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import Any, Final, NamedTuple

from flask import Blueprint, Flask, current_app, g, get_template_attribute, request
from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import present_user
from saanphaen.web.core.http.assets import asset
from saanphaen.web.core.http.url_cache import cached_url_for, with_query
from saanphaen.web.core.inputs import Parameter, Query
from saanphaen.web.core.permissions.installation_scope import own_unit
from saanphaen.web.core.permissions.route_guards import may_open
from saanphaen.web.core.text.template_texts import language

blueprint = Blueprint("navigation", __name__)
blueprint.add_app_template_global(own_unit)

_PAGES_EXTENSION: Final = "saanphaen.places"
_MAX_FILTER_LENGTH: Final = 100


@dataclass(frozen=True, slots=True, eq=False)
class NavigationSection:
    """An entry of the main navigation. Without `has_tabs`, its first page lists the others."""

    label: LazyString
    icon: str
    has_tabs: bool = True
    counts_tasks: bool = False


WORK: Final = NavigationSection(_l("My work"), "inbox", counts_tasks=True)
AUDIT: Final = NavigationSection(_l("Audit"), "shield-lock")
PLANS: Final = NavigationSection(_l("Plans"), "journal-text")
FISCAL_YEAR: Final = NavigationSection(_l("Fiscal year"), "table")
PARTICIPATION: Final = NavigationSection(_l("Participation"), "megaphone")
DATA: Final = NavigationSection(_l("Data"), "graph-up")
DEADLINES: Final = NavigationSection(_l("Deadlines"), "calendar-check")
PROCESSES: Final = NavigationSection(_l("Processes"), "diagram-3")
INCIDENTS: Final = NavigationSection(_l("Incidents"), "exclamation-triangle")
PEOPLE: Final = NavigationSection(_l("Staff"), "people")
SETUP: Final = NavigationSection(_l("Setup"), "gear", has_tabs=False)

_PLANNERS: Final = (WORK, PLANS, FISCAL_YEAR, PARTICIPATION, DATA, DEADLINES)
_SECTIONS: Final = (*_PLANNERS, PEOPLE, PROCESSES, INCIDENTS, SETUP, AUDIT)
_SECRETARIES: Final = (WORK, PLANS, PARTICIPATION, FISCAL_YEAR, DEADLINES)
_PARTNERS: Final = (WORK, PLANS, FISCAL_YEAR)
_OTHER_ROLES: Final = (WORK, PLANS, FISCAL_YEAR, DEADLINES)
MENUS: Final[Mapping[str, tuple[NavigationSection, ...]]] = {
    "system_admin": (WORK, PROCESSES, INCIDENTS, PEOPLE, SETUP),
    "auditor": (AUDIT, PLANS, FISCAL_YEAR, DEADLINES),
    "budget_bureau": (PLANS, FISCAL_YEAR),
    "province_strategy": _PLANNERS,
    "cluster_office": _PLANNERS,
    "province_committee": _SECRETARIES,
    "cluster_committee": _SECRETARIES,
    "agency": (WORK, PLANS, FISCAL_YEAR, DATA),
    "district_office": _PARTNERS,
    "local_government": _PARTNERS,
    "civil_society": _PARTNERS,
    "business": _PARTNERS,
}
"""The sections in which each role works. More lists the others, if the user may open one of their pages."""


@dataclass(frozen=True, slots=True, eq=False)
class NavigationPage:
    """A page that the navigation and the search offer.

    Attributes:
        key: The second key of the shortcut "g …", or an empty string.
        about: What a user does there.
        order: The position among the tabs of the section. Lower orders come first.
        keywords: Everyday English and Thai words by which the search also finds the page.
        is_setting: Whether Setup links to the page although it belongs to another section.
        tab_label: A shorter name for the tab, if `label` is too long or repeats the section's name.
        is_rare: Whether More lists the page instead of a tab.
        has_records: Tells whether the page lists anything for the user. Until it does, More lists the page.
        shared_filters: The query parameters that the tab takes over from the current page.
        redirects_to: The other endpoints that show this page, such as the target of its redirect or of its form.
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
    keywords: str = field(default="", kw_only=True)
    is_setting: bool = field(default=False, kw_only=True)
    tab_label: LazyString | None = None
    is_rare: bool = False
    has_records: Callable[[], bool] | None = None
    shared_filters: tuple[str, ...] = ()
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
    is_folded: bool  # Whether More lists it.


@dataclass(frozen=True, slots=True)
class Link:
    """A breadcrumb, tab or view. A folded tab or view is listed under More, except while it is open."""

    label: LazyString | str
    url: str
    is_current: bool = False
    count: int = 0
    is_folded: bool = False


class Location(NamedTuple):
    """What the layouts show of the navigation. A page that the navigation does not list has only breadcrumbs."""

    title: LazyString | str = ""
    heading: LazyString | str = ""
    crumbs: Sequence[Link] = ()
    tabs: Sequence[Link] = ()


def install_navigation(app: Flask, declared: Sequence[NavigationPage]) -> None:
    """Give an application the pages that its areas declare, and let its templates show them."""
    app.extensions[_PAGES_EXTENSION] = declared
    app.jinja_env.globals.update(
        current_location=current_location,
        empty_location=Location(),
        folded_links=folded_links,
        has_navigation=has_navigation,
        page_link=Link,
        rail_part=rail_part,
        shown_links=shown_links,
    )


def shown_links(links: Sequence[Link]) -> list[Link]:
    """Return the tabs or views to draw in a row. A row that would hold only the open page is left out."""
    shown = [link for link in links if link.is_current or not link.is_folded]
    return [] if all(link.is_current for link in shown) else shown


def folded_links(*rows: Sequence[Link]) -> list[Link]:
    """Return the tabs and views that More lists."""
    return [link for links in rows for link in links if link.is_folded and not link.is_current]


def navigation_pages() -> Sequence[NavigationPage]:
    """Return the declared pages of the current application in their order."""
    declared: Sequence[NavigationPage] = current_app.extensions[_PAGES_EXTENSION]
    return declared


def has_navigation() -> bool:
    """Return whether the user is signed in and need not first choose a password or set up a second factor."""
    user = present_user()
    return bool(user.is_authenticated and not (user.must_choose or user.must_enrol))


def build_menu(user: Any) -> tuple[MenuEntry, ...]:
    """Return the main navigation for the position in which a user acts."""
    own_sections = MENUS.get(user.capacity.role if user.capacity else "", _OTHER_ROLES)
    pages: dict[NavigationSection, list[NavigationPage]] = {}
    for page in navigation_pages():
        if may_open(current_app, page.endpoint, user):
            pages.setdefault(page.section, []).append(page)
    current = _current_page()
    return tuple(
        MenuEntry(
            section,
            tuple(pages[section]),
            cached_url_for(pages[section][0].endpoint),
            is_current=current is not None and current.section is section,
            is_folded=section not in own_sections,
        )
        for section in dict.fromkeys((*own_sections, *_SECTIONS))
        if section in pages and (section is not WORK or WORK in own_sections)
    )


def _current_menu() -> tuple[MenuEntry, ...]:
    menu: tuple[MenuEntry, ...] | None = g.get("rail")
    if menu is None:
        menu = build_menu(present_user())
        g.rail = menu
    return menu


def current_location() -> Location:
    """Return the place of the requested page in the user's navigation."""
    page = _current_page()
    entry = next((entry for entry in _current_menu() if entry.is_current), None)
    if page is None or entry is None:
        return Location(page.label, page.label) if page else Location()
    crumbs = [Link(entry.section.label, entry.url)]
    is_further_page = page in entry.pages[1:]
    if not page.is_requested:
        if is_further_page:
            crumbs.append(Link(page.label, _tab_url(page)))
        return Location(heading=page.label, crumbs=crumbs)
    if not entry.section.has_tabs:
        return Location(page.label, page.label, crumbs if is_further_page else ())
    tabs = [
        Link(tab.tab_label or tab.label, _tab_url(tab), tab is page, is_folded=tab is not page and _is_folded(tab))
        for tab in entry.pages
    ]
    return Location(title=page.label, heading=entry.section.label, tabs=tabs)


def _is_folded(page: NavigationPage) -> bool:
    return page.is_rare or (page.has_records is not None and not page.has_records())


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


class _MessagesQuery(Query):
    """With a draft, the page of message texts is a tab of that process draft."""

    draft_id = Parameter(int)


def _current_page() -> NavigationPage | None:
    """Return the requested page if it is declared, otherwise the first declared page of its blueprint."""
    if request.blueprint == "message_texts" and _MessagesQuery().draft_id:
        return next((page for page in navigation_pages() if page.endpoint == "processes.drafts"), None)
    is_of_a_plan = "cycle" in (request.view_args or ())  # Every page of a plan has the plan's cycle in its path.
    name = "plans" if is_of_a_plan else (request.endpoint or "").partition(".")[0]
    exact = next((page for page in navigation_pages() if page.is_requested), None)
    related = (page for page in navigation_pages() if name in (page.endpoint.partition(".")[0], *page.blueprints))
    return exact or next(related, None)


def select_tab(tabs: Mapping[str, Link], current: str) -> list[Link]:
    """Mark the open tab. Only the overview lists the unused ones under More."""
    return [
        replace(tab, is_current=code == current)
        for code, tab in tabs.items()
        if current in (code, "overview") or not tab.is_folded
    ]
