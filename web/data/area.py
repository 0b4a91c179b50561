"""Declares the data catalogue to the web application."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.declarations.web_area import WebArea
from saanphaen.web.core.navigation import DATA, NavigationPage
from saanphaen.web.data.editing.views import blueprint as editing_blueprint
from saanphaen.web.data.imports import blueprint as imports_blueprint
from saanphaen.web.data.pages import blueprint as pages_blueprint
from saanphaen.web.data.releases.bulk import blueprint as bulk_releases_blueprint
from saanphaen.web.data.releases.views import blueprint as releases_blueprint
from saanphaen.web.data.search import SOURCES as SEARCH_SOURCES
from saanphaen.web.data.subpages import SUBPAGES
from saanphaen.web.data.subscriptions.views import blueprint as subscriptions_blueprint
from saanphaen.web.data.tabs import has_data_requests, has_subscriptions
from saanphaen.web.data.withdrawable import WITHDRAWABLE

AREA: Final = WebArea(
    blueprints=(
        pages_blueprint,
        editing_blueprint,
        imports_blueprint,
        releases_blueprint,
        bulk_releases_blueprint,
        subscriptions_blueprint,
    ),
    withdrawable=WITHDRAWABLE,
    navigation=(
        NavigationPage(
            endpoint="data.index",
            label=_l("Data"),
            icon="graph-up",
            key="KeyK",
            about=_l("Statistics with their sources"),
            section=DATA,
            order=70,
            keywords="figures numbers indicators datasets correct wrong value ตัวเลข ตัวชี้วัด ชุดข้อมูล",
            shared_filters=("unit",),
            tab_label=_l("Catalogue"),
            blueprints=(
                "bulk_releases",
                "data_editing",
                "data_imports",
                "data_releases",
            ),
            template="data/index.html",
        ),
        NavigationPage(
            endpoint="data_requests.index",
            label=_l("Data requests"),
            icon="inbox",
            key="",
            about=_l("Requests for figures, and what each office has sent"),
            section=DATA,
            order=71,
            keywords="ask collect statistics ขอข้อมูล ส่งข้อมูล",
            shared_filters=("unit",),
            tab_label=_l("Requests"),
            has_records=has_data_requests,
            template="data/requests/index.html",
        ),
        # This tab does not share `unit`, because a planner can read catalogues that they do not manage.
        NavigationPage(
            endpoint="data_subscriptions.index",
            label=_l("Subscriptions"),
            icon="arrow-clockwise",
            key="",
            about=_l("New figures from open data in CKAN catalogues"),
            section=DATA,
            order=72,
            keywords="automatic updates feeds ดึงข้อมูลอัตโนมัติ",
            has_records=has_subscriptions,
            template="data/subscriptions/index.html",
        ),
        NavigationPage(
            endpoint="data.profile",
            label=_l("Province profile"),
            icon="file-earmark-spreadsheet",
            key="",
            about=_l("The latest value of each measure, ready to print"),
            section=DATA,
            order=73,
            keywords="facts overview ข้อมูลพื้นฐานจังหวัด บรรยายสรุป",
            shared_filters=("unit",),
            tab_label=_l("Profile"),
            template="data/profile.html",
        ),
    ),
    search=(*SEARCH_SOURCES, *SUBPAGES),
)
