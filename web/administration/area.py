"""Declares the pages for audit, privacy and operations to the web application.

A navigation page's `key` is its keyboard shortcut.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.administration.access_table import blueprint as access_table_blueprint
from saanphaen.web.administration.audit import blueprint as audit_blueprint
from saanphaen.web.administration.operations import blueprint as operations_blueprint
from saanphaen.web.administration.operations.healthz import blueprint as healthz_blueprint
from saanphaen.web.administration.operations.metrics import blueprint as metrics_blueprint
from saanphaen.web.administration.privacy import blueprint as privacy_blueprint
from saanphaen.web.administration.service_accounts.views import blueprint as service_accounts_blueprint
from saanphaen.web.administration.setup import blueprint as setup_blueprint
from saanphaen.web.administration.subpages import SUBPAGES
from saanphaen.web.core.declarations.web_area import WebArea
from saanphaen.web.core.navigation import AUDIT, INCIDENTS, PEOPLE, SETUP, NavigationPage

AREA: Final = WebArea(
    blueprints=(
        audit_blueprint,
        privacy_blueprint,
        operations_blueprint,
        healthz_blueprint,
        metrics_blueprint,
        setup_blueprint,
        service_accounts_blueprint,
        access_table_blueprint,
    ),
    search=SUBPAGES,
    navigation=(
        NavigationPage(
            endpoint="audit.index",
            label=_l("Audit"),
            icon="shield-lock",
            key="KeyA",
            about=_l("Search all histories, verify and export them"),
            section=AUDIT,
            order=10,
            keywords="log trail who changed ประวัติการใช้งาน ใครแก้ไข",
            template="audit/index.html",
        ),
        NavigationPage(
            endpoint="setup.index",
            label=_l("Setup"),
            icon="gear",
            key="",
            about=_l("The settings of this installation"),
            section=SETUP,
            order=145,
            keywords="settings configuration options ตั้งค่าระบบ",
        ),
        NavigationPage(
            endpoint="operations.index",
            label=_l("Incidents"),
            icon="exclamation-triangle",
            key="KeyS",
            about=_l("Find and repair blocked work"),
            section=INCIDENTS,
            order=190,
            keywords="errors stuck failed jobs retry ข้อผิดพลาด งานติดขัด",
            tab_label=_l("Unresolved"),
            template="operations/index.html",
        ),
        NavigationPage(
            endpoint="operations.health",
            label=_l("Health"),
            icon="activity",
            key="KeyV",
            about=_l("Backups, worker status and queues"),
            section=INCIDENTS,
            order=220,
            keywords="system server disk version สถานะระบบ เซิร์ฟเวอร์",
            is_setting=True,
            template="operations/health.html",
        ),
        NavigationPage(
            endpoint="service_accounts.index",
            label=_l("Service accounts"),
            icon="key",
            key="",
            about=_l("Let other systems use the API"),
            section=SETUP,
            order=260,
            keywords="access tokens keys revoke integration เชื่อมต่อระบบ โทเคน",
            template="service_accounts/index.html",
        ),
        NavigationPage(
            endpoint="rights.index",
            label=_l("Access rights"),
            icon="shield-lock",
            key="KeyR",
            about=_l("Which roles can access which pages"),
            section=PEOPLE,
            order=290,
            keywords="permissions สิทธิ์การใช้งาน who can see plans roles กำหนดสิทธิ์ ใครมีสิทธิ์",
            is_setting=True,
            template="rights/index.html",
        ),
        NavigationPage(
            endpoint="privacy.index",
            label=_l("Personal data"),
            icon="person-badge",
            key="KeyL",
            about=_l("What personal data is stored, and for how long"),
            section=PEOPLE,
            order=300,
            keywords="privacy PDPA erase delete anonymise person name retention ลบชื่อ ลบข้อมูล ความเป็นส่วนตัว",
            is_setting=True,
            redirects_to=("privacy.find",),
            template="privacy/index.html",
        ),
    ),
)
