"""The pages about notifications that the search offers."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.search.subpages import Subpage, subpages, view

SUBPAGES: Final = (
    subpages(
        Subpage("notifications.index", "alerts", template="notifications/index.html"),
        Subpage(
            "notification_settings.show",
            "email e-mail LINE digest ตั้งค่าอีเมล change address เปลี่ยนอีเมล",
            template="notifications/settings.html",
        ),
        view(
            "notification_settings.show",
            _l("Language of pages and messages"),
            "change switch English Thai เปลี่ยนภาษาอังกฤษ ภาษาไทย",
            _anchor="language",
        ),
        view("notifications.index", _l("Unread"), "notifications alerts การแจ้งเตือน ยังไม่อ่าน", show="unread"),
        view(
            "notification_settings.show",
            _l("Calendar subscription"),
            "subscribe sync feed mobile phone Google Outlook iCal ปฏิทินในโทรศัพท์มือถือ",
            _anchor="feed",
        ),
    ),
)
