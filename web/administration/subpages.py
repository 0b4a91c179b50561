"""The pages about operations, audit and privacy that the search offers."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.search.subpages import Subpage, subpages

SUBPAGES: Final = (
    subpages(
        Subpage(
            "operations.health",
            "last backup status restore สถานะการสำรองข้อมูล กู้คืน",
            title=_l("Backups"),
            arguments={"_anchor": "backup-title"},
        ),
        Subpage(
            "operations.approval_requests", "pending approvals รออนุมัติ", template="operations/approval_requests.html"
        ),
        Subpage("audit.files", "downloads log ประวัติการดาวน์โหลด"),
        Subpage("audit.accounts", "audit log sign-ins logins"),
        Subpage("audit.authority", "appointments log ประวัติการแต่งตั้ง"),
        Subpage("audit.budget", "audit log"),
        Subpage("audit.data", "audit log"),
        Subpage("audit.open_data", "audit log"),
        Subpage("audit.server", "audit log clock time lost files นาฬิกา ไฟล์สูญหาย"),
        Subpage("privacy.mine", "privacy PDPA", template="privacy/mine.html"),
        Subpage("privacy.requests", "privacy PDPA requests log erasures ประวัติคำขอ", template="privacy/requests.html"),
        Subpage("service_accounts.new", "add create API token key", template="service_accounts/new.html"),
    ),
)
