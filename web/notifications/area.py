"""Declares notifications and their delivery settings to the web application."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.declarations.web_area import WebArea
from saanphaen.web.core.navigation import INCIDENTS, SETUP, NavigationPage
from saanphaen.web.notifications.calendar_feeds import blueprint as feeds_blueprint
from saanphaen.web.notifications.channel_settings import blueprint as addresses_blueprint
from saanphaen.web.notifications.delivery_log import blueprint as deliveries_blueprint
from saanphaen.web.notifications.preferences import blueprint as settings_blueprint
from saanphaen.web.notifications.subpages import SUBPAGES
from saanphaen.web.notifications.template_editor import blueprint as message_texts_blueprint
from saanphaen.web.notifications.views import blueprint as notifications_blueprint

AREA: Final = WebArea(
    blueprints=(
        notifications_blueprint,
        settings_blueprint,
        addresses_blueprint,
        feeds_blueprint,
        deliveries_blueprint,
        message_texts_blueprint,
    ),
    search=SUBPAGES,
    navigation=(
        NavigationPage(
            endpoint="deliveries.index",
            label=_l("Sent messages"),
            icon="send",
            key="KeyM",
            about=_l("Check the mail settings and the delivery of messages"),
            section=INCIDENTS,
            order=200,
            keywords="email e-mail server settings SMTP ตั้งค่าอีเมล not arriving received failed อีเมลไม่เข้า ไม่ได้รับ ส่งไม่ออก",
            is_setting=True,
            redirects_to=("deliveries.find",),
            template="notifications/log.html",
        ),
        NavigationPage(
            endpoint="message_texts.index",
            label=_l("Message templates"),
            icon="chat-left-text",
            key="KeyX",
            about=_l("The wording of emails"),
            section=SETUP,
            order=210,
            keywords="notifications mail texts แก้ข้อความอีเมล ข้อความแจ้งเตือน",
            template="notifications/texts.html",
        ),
    ),
)
