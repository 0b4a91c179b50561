"""Declares consultations, surveys, committees and partnerships to the web application.

The number in `Ordered` sorts an entry among those of all feature areas. A navigation page's `key` is its keyboard
shortcut.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.declarations.web_area import WebArea
from saanphaen.web.core.navigation import PARTICIPATION, PLANS, NavigationPage
from saanphaen.web.participation.committees.page import install_panels as install_committees_panels
from saanphaen.web.participation.committees.views import blueprint as committees_blueprint
from saanphaen.web.participation.invitations import blueprint as invitations_blueprint
from saanphaen.web.participation.invitations import install_panels as install_invitations_panels
from saanphaen.web.participation.next_action import meeting_action
from saanphaen.web.participation.opinions import install_panels as install_opinions_panels
from saanphaen.web.participation.opinions.blueprint import blueprint as opinions_blueprint
from saanphaen.web.participation.opinions.views import has_consultations
from saanphaen.web.participation.partnerships.panels import install_panels as install_partnerships_panels
from saanphaen.web.participation.partnerships.views import blueprint as partnerships_blueprint
from saanphaen.web.participation.search import SOURCES as SEARCH_SOURCES
from saanphaen.web.participation.stakeholders.invitees import install_panels as install_stakeholders_panels
from saanphaen.web.participation.stakeholders.views import blueprint as stakeholders_blueprint
from saanphaen.web.participation.subpages import SUBPAGES
from saanphaen.web.participation.surveys import install_panels as install_surveys_panels
from saanphaen.web.participation.surveys.blueprint import blueprint as surveys_blueprint
from saanphaen.web.participation.withdrawable import WITHDRAWABLE
from saanphaen.web.plans.plan_page.next_action import MEETING_ACTION
from saanphaen.workflows.core.ordering import Ordered

AREA: Final = WebArea(
    blueprints=(
        opinions_blueprint,
        stakeholders_blueprint,
        invitations_blueprint,
        surveys_blueprint,
        committees_blueprint,
        partnerships_blueprint,
    ),
    withdrawable=WITHDRAWABLE,
    navigation=(
        NavigationPage(
            endpoint="stakeholders.index",
            label=_l("Participation"),
            icon="people",
            key="",
            about=_l("Stakeholders, invitations, surveys, meetings and partnerships"),
            section=PARTICIPATION,
            order=100,
            keywords="committees partners citizens คณะกรรมการ ภาคี ภาคประชาชน",
            blueprints=("committees", "invitations", "partnerships", "surveys"),
        ),
        NavigationPage(
            endpoint="opinions.index",
            label=_l("Consultations"),
            icon="megaphone",
            key="KeyY",
            about=_l("Opinions on drafts, and their answers"),
            section=PLANS,
            order=125,
            keywords="public hearings under way feedback ประชาพิจารณ์ เวทีรับฟัง",
            has_records=has_consultations,
            template="opinions/index.html",
        ),
    ),
    task_panels=(
        Ordered(10, install_invitations_panels),
        Ordered(20, install_surveys_panels),
        Ordered(70, install_stakeholders_panels),
        Ordered(250, install_opinions_panels),
        Ordered(260, install_partnerships_panels),
        Ordered(270, install_committees_panels),
    ),
    search=(*SEARCH_SOURCES, *SUBPAGES),
    provides=(MEETING_ACTION.provided_by(meeting_action),),
)
