"""Declares due dates, escalation, holidays and analytics to the web application.

A page's `key` is its keyboard shortcut, and the numbers set the display order.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.declarations.web_area import WebArea
from saanphaen.web.core.navigation import DEADLINES, NavigationPage
from saanphaen.web.deadlines.analytics import blueprint as analytics_blueprint
from saanphaen.web.deadlines.conversation.thread import install_thread_panel
from saanphaen.web.deadlines.conversation.views import blueprint as conversation_blueprint
from saanphaen.web.deadlines.conversation.withdrawable import TASK_NOTE
from saanphaen.web.deadlines.due_dates import blueprint as due_dates_blueprint
from saanphaen.web.deadlines.escalation import blueprint as escalation_blueprint
from saanphaen.web.deadlines.holidays import blueprint as holidays_blueprint
from saanphaen.web.deadlines.overview import blueprint as deadlines_blueprint
from saanphaen.web.deadlines.subpages import SUBPAGES
from saanphaen.workflows.core.ordering import Ordered

AREA: Final = WebArea(
    blueprints=(
        deadlines_blueprint,
        due_dates_blueprint,
        escalation_blueprint,
        holidays_blueprint,
        analytics_blueprint,
        conversation_blueprint,
    ),
    task_panels=(Ordered(290, install_thread_panel),),
    withdrawable=(TASK_NOTE,),
    search=SUBPAGES,
    navigation=(
        NavigationPage(
            endpoint="deadlines.index",
            label=_l("Deadlines"),
            icon="calendar-check",
            key="KeyT",
            about=_l("What is late, why, and what may become late"),
            section=DEADLINES,
            order=80,
            keywords="delays behind schedule map country regions กำหนดส่ง ไม่ทันกำหนด แผนที่ ทั้งประเทศ จังหวัดที่ล่าช้า",
            tab_label=_l("Overview"),
            shared_filters=("region", "cluster"),
            blueprints=("due_dates",),
            template="deadlines/index.html",
        ),
        NavigationPage(
            endpoint="deadlines.calendar",
            label=_l("Calendar"),
            icon="calendar-event",
            key="",
            about=_l("Calendar of due dates"),
            section=DEADLINES,
            order=82,
            keywords="schedule timetable upcoming กำหนดการ ตารางงาน",
            shared_filters=("region", "cluster"),
            template="deadlines/calendar.html",
        ),
        NavigationPage(
            endpoint="deadlines.rates",
            label=_l("On-time rate and causes of delay"),
            icon="graph-up",
            key="",
            about=_l("How often steps finish on time, and why they are late"),
            section=DEADLINES,
            order=86,
            keywords="performance punctuality reasons ตรงเวลา ทันกำหนด เหตุผลที่ล่าช้า",
            tab_label=_l("Analysis"),
            shared_filters=("region", "cluster"),
            template="deadlines/rates.html",
        ),
        NavigationPage(
            endpoint="analytics.index",
            label=_l("Slow steps"),
            icon="graph-up",
            key="KeyZ",
            about=_l("See which steps take the longest"),
            section=DEADLINES,
            order=90,
            keywords="bottlenecks duration คอขวด ระยะเวลา",
            is_rare=True,
            template="analytics/index.html",
        ),
        NavigationPage(
            endpoint="holidays.index",
            label=_l("Holidays"),
            icon="calendar-event",
            key="KeyH",
            about=_l("The holidays used to calculate due dates"),
            section=DEADLINES,
            order=130,
            keywords="public official national days off วันหยุดราชการ วันหยุดนักขัตฤกษ์",
            is_setting=True,
            is_rare=True,
            template="holidays/index.html",
        ),
        NavigationPage(
            endpoint="escalation.index",
            label=_l("Escalation policy"),
            icon="megaphone",
            key="KeyE",
            about=_l("Who is notified before and after a due date"),
            section=DEADLINES,
            order=230,
            keywords="reminders overdue alerts เตือนงาน ทวงงาน",
            is_setting=True,
            is_rare=True,
            template="escalation/index.html",
        ),
    ),
)
