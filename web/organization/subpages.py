"""The pages about accounts and staff that the search offers, each with extra keywords in English and Thai."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.permissions.installation_scope import own_unit
from saanphaen.web.core.search.sources import SearchRequest
from saanphaen.web.core.search.subpages import Subpage, SubpageTarget, own_area, position_unit, subpages, view
from saanphaen.web.core.text.areas import area_name
from saanphaen.workflows.core.places.geography import NATION, provinces

_IMPORT_KEYWORDS: Final = "upload staff list users Excel CSV อัปโหลด เจ้าหน้าที่ ผู้ใช้"


def _own_office(_search: SearchRequest) -> SubpageTarget:
    unit = position_unit()
    if unit == NATION:
        unit = own_unit() or unit
    return SubpageTarget({"unit": unit}, area_name(unit))


def _own_province(_search: SearchRequest) -> SubpageTarget | None:
    unit = position_unit()
    return SubpageTarget({"province": unit}, area_name(unit)) if unit in provinces() else None


SUBPAGES: Final = (
    subpages(
        Subpage("help.index", "manual instructions tutorial FAQ วิธีใช้งาน", names=("help", "ช่วยเหลือ")),
        Subpage("own_password.show", "reset เปลี่ยนรหัสผ่าน", template="accounts/password.html"),
        Subpage("own_factor.show", "2FA MFA OTP authenticator", template="accounts/second_factor.html"),
        Subpage("own_sessions.show", "devices อุปกรณ์ sign out sessions ออกจากระบบ", template="accounts/sessions.html"),
        Subpage("own_identities.show", "SSO", template="accounts/office_accounts.html"),
        Subpage(
            "staffing.away",
            "out of office away leave vacation delegate ไม่อยู่ ลาพักผ่อน ลาป่วย ไปราชการ",
            template="staffing/away.html",
        ),
        Subpage(
            "staffing.index", "roles acting orders บทบาทและตำแหน่ง คำสั่งรักษาราชการแทน", template="staffing/index.html"
        ),
        Subpage("inviting.show", "invite users เชิญผู้ใช้", template="accounts/invite.html"),
        view("inviting.show", _l("Without an account"), "people staff บุคลากร"),
        view(
            "inviting.show",
            _l("Invited, not yet signed in"),
            "people users never logged pending invitations ไม่เคยเข้าสู่ระบบ",
            show="invited",
        ),
        view(
            "users.index",
            _l("Unblock an account"),
            "user locked out lockout blocked cannot sign in บัญชีถูกล็อก เข้าสู่ระบบไม่ได้",
        ),
        Subpage("staffing.list_provinces", _IMPORT_KEYWORDS),
        Subpage("confirmations.index", "pending approvals รออนุมัติ", template="approvals/index.html"),
    ),
    subpages(
        Subpage(
            "staffing.new_member",
            "add create user account person เพิ่มผู้ใช้ เพิ่มบุคลากร เพิ่มเจ้าหน้าที่",
            template="staffing/new_member.html",
        ),
        Subpage("staffing.people", "staff directory รายชื่อบุคลากร", template="staffing/people.html"),
        Subpage("staffing.vacant", "vacancies", template="staffing/vacancies.html"),
        locate=_own_office,
    ),
    subpages(
        Subpage("staffing.new_office", "add create เพิ่มหน่วยงาน", template="staffing/new_office.html"),
        locate=own_area,
    ),
    subpages(Subpage("staffing.list_form", _IMPORT_KEYWORDS, title=_l("Import people")), locate=_own_province),
)
