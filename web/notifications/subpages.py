"""The pages about notifications that the search offers."""

from __future__ import annotations

from typing import Final

from web.core.search.subpages import Subpage, subpages

SUBPAGES: Final = (
    subpages(
        Subpage("notifications.index", "alerts unread ยังไม่อ่าน", template="notifications/index.html"),
        Subpage(
            "notification_settings.show",
            "email e-mail LINE digest calendar feed ตั้งค่าอีเมล",
            template="notifications/settings.html",
        ),
    ),
)
