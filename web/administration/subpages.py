"""The pages about operations, audit and privacy that the search offers."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.search.subpages import Subpage, subpages

SUBPAGES: Final = (
    subpages(
        Subpage(
            "operations.health",
            "last backup status restore สถานะการสำรองข้อมูล กู้คืน",
            title=_l("Backups"),
            arguments={"_anchor": "backup-title"},
        ),
        Subpage("operations.asked_acts"),
        Subpage("audit.index", "audit log trail ประวัติการใช้งาน"),
        Subpage("audit.files"),
        Subpage("audit.accounts", "audit log sign-ins logins"),
        Subpage("audit.authority"),
        Subpage("privacy.mine", "privacy PDPA"),
        Subpage("service_accounts.new", "add create API token key"),
    ),
)
