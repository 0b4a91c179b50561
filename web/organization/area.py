"""Declares accounts, staffing and two-person approval to the web application."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.declarations.web_area import WebArea
from saanphaen.web.core.navigation import PEOPLE, SETUP, NavigationPage
from saanphaen.web.organization.accounts import BLUEPRINTS as ACCOUNTS_BLUEPRINTS
from saanphaen.web.organization.accounts import install_accounts
from saanphaen.web.organization.approvals import blueprint as approvals_blueprint
from saanphaen.web.organization.first_steps import blueprint as first_steps_blueprint
from saanphaen.web.organization.search import SOURCES as SEARCH_SOURCES
from saanphaen.web.organization.staffing import blueprint as staffing_blueprint
from saanphaen.web.organization.subpages import SUBPAGES
from saanphaen.web.organization.substitutes import blueprint as substitutes_blueprint
from saanphaen.web.organization.withdrawable import WITHDRAWABLE

AREA: Final = WebArea(
    blueprints=(
        *ACCOUNTS_BLUEPRINTS,
        staffing_blueprint,
        substitutes_blueprint,
        approvals_blueprint,
        first_steps_blueprint,
    ),
    withdrawable=WITHDRAWABLE,
    navigation=(
        NavigationPage(
            endpoint="first_steps.index",
            label=_l("Getting started"),
            icon="list-check",
            key="KeyF",
            about=_l("From an empty installation to the first task"),
            section=SETUP,
            order=150,
            keywords="checklist install first steps เริ่มใช้งาน ติดตั้ง",
            template="first_steps/index.html",
        ),
        NavigationPage(
            endpoint="staffing.offices",
            label=_l("Offices and people"),
            icon="people",
            key="KeyO",
            about=_l("Who works where, who holds which position, and who acts in it"),
            section=PEOPLE,
            order=240,
            keywords="staff officer transfer successor organisation departments เจ้าหน้าที่ ส่วนราชการ โครงสร้าง",
            tab_label=_l("Offices"),
            redirects_to=("staffing.index", "staffing.office"),
        ),
        NavigationPage(
            endpoint="substitutes.index",
            label=_l("Who may act for whom"),
            icon="person-check",
            key="KeyW",
            about=_l("Who may be named in acting orders and for absences"),
            section=PEOPLE,
            order=250,
            keywords="deputy substitutes delegation รักษาราชการแทน มอบอำนาจ",
            is_setting=True,
            tab_label=_l("Acting"),
            template="substitutes/index.html",
        ),
        NavigationPage(
            endpoint="users.index",
            label=_l("Accounts"),
            icon="people",
            key="KeyU",
            about=_l("Accounts, sessions and two-factor authentication"),
            section=PEOPLE,
            order=245,
            keywords="users forgot reset password unlock disable ผู้ใช้ ตั้งรหัสผ่านใหม่ ปลดล็อก",
            is_setting=True,
            blueprints=("inviting",),
            template="accounts/users.html",
        ),
    ),
    set_up=(install_accounts,),
    search=(*SEARCH_SOURCES, *SUBPAGES),
)
