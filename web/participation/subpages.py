"""The pages about meetings, opinions, surveys and partners that the search offers.

Each has an endpoint and optional extra keywords. The function of each group finds the unit or round that the pages'
URLs need for the current user.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l
from sqlalchemy import select

from saanphaen.web.core.search.sources import SearchRequest
from saanphaen.web.core.search.subpages import Subpage, SubpageTarget, own_area, position_unit, subpages, view
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.participation.opinions.labels import QUEUES, RELEASES
from saanphaen.web.plans.subpages import own_plans
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.plans.models import Consultation


def _own_province(search: SearchRequest) -> SubpageTarget | None:
    return own_area(search) if position_unit() in provinces() else None


def _newest_round(search: SearchRequest) -> SubpageTarget | None:
    plans = {plan.id: plan for plan in own_plans(search)}
    if not plans:
        return None
    rounds = select(Consultation).where(Consultation.document_id.in_(plans), Consultation.paper_id.is_(None))
    newest = search.read.session.scalar(rounds.order_by(Consultation.id.desc()).limit(1))
    if newest is None:
        return None
    plan = plans[newest.document_id]
    return SubpageTarget({**plan_url_arguments(plan.key), "number": newest.round}, translated(plan.title))


SUBPAGES: Final = (
    subpages(
        Subpage("stakeholders.new", "new office stakeholder เพิ่มหน่วยงาน", template="stakeholders/entry.html"),
        Subpage("stakeholders.merge", "offices organisations รวมหน่วยงานซ้ำ", template="stakeholders/merge.html"),
        Subpage("stakeholders.upload", "Excel นำเข้ารายชื่อ", template="stakeholders/upload.html"),
        locate=_own_province,
    ),
    subpages(
        Subpage(
            "committees.index",
            "next committee agenda minutes resolutions invitations attendance มติ หนังสือเชิญ วาระ รายงานการประชุม",
            template="committees/index.html",
        ),
        Subpage("committees.new", "new add schedule committee นัดประชุม", template="committees/schedule.html"),
        Subpage(
            "committees.seats",
            "committee members quorum กรรมการ องค์ประชุม add appoint remove เพิ่ม แต่งตั้ง เปลี่ยน",
            template="committees/seats.html",
        ),
        Subpage("surveys.index", "new questionnaire แบบสอบถาม", template="surveys/index.html"),
        Subpage("surveys.upload", "questionnaire Excel นำเข้าแบบสอบถาม", template="surveys/upload.html"),
        Subpage("stakeholders.register", "register offices ทะเบียนหน่วยงาน", template="stakeholders/register.html"),
        Subpage("stakeholders.quotas", "representatives สัดส่วนผู้แทน", template="stakeholders/quotas.html"),
        Subpage("partnerships.index", "cooperation agreements MOU บันทึกข้อตกลง", template="partnerships/index.html"),
        Subpage("partnerships.new", "new add MOU", template="partnerships/form.html"),
        Subpage("partnerships.commitments", "contributions การสนับสนุน", template="partnerships/commitments.html"),
        Subpage("partnerships.offer_list", "private sector ข้อเสนอเอกชน", template="partnerships/offers.html"),
        view("partnerships.offer_list", _l("Decided offers"), decided=1),
        locate=own_area,
    ),
    subpages(
        Subpage("opinions.register", "public hearing comments ความคิดเห็นประชาชน", template="opinions/register.html"),
        Subpage("opinions.desk", "answer topics ตอบความเห็น", template="opinions/desk.html"),
        Subpage("opinions.key", "type paper comments คีย์ความเห็น", template="opinions/key.html"),
        Subpage("opinions.bring", "upload comments Excel นำเข้าความเห็น", template="opinions/bring.html"),
        Subpage("opinions.held", "opinions moderation", template="opinions/held.html"),
        Subpage("opinions.announce", "consultation poster QR", template="opinions/announce.html"),
        Subpage(
            "opinions.report",
            "consultation hearing",
            names=(_l("What you said, what we did"),),
            template="opinions/report.html",
        ),
        *(view("opinions.held", title, state=state) for state, title in QUEUES.items() if state != "held"),
        *(view("opinions.release", title, view=name) for name, title in RELEASES.items()),
        locate=_newest_round,
    ),
)
