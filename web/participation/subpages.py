"""The pages about meetings, opinions, surveys and partners that the search offers."""

from __future__ import annotations

from typing import Final

from sqlalchemy import select

from web.core.search.sources import Search
from web.core.search.subpages import Subpage, Target, own_area, position_unit, subpages
from web.core.text.translated_names import translated
from web.plans.subpages import own_plans
from web.plans.working_copy import place_of
from workflows.organization.geography import provinces
from workflows.plans.models import Consultation


def _own_province(search: Search) -> Target | None:
    return own_area(search) if position_unit() in provinces() else None


def _newest_round(search: Search) -> Target | None:
    plans = {plan.id: plan for plan in own_plans(search)}
    if not plans:
        return None
    rounds = select(Consultation).where(Consultation.document_id.in_(plans), Consultation.paper_id.is_(None))
    newest = search.read.session.scalar(rounds.order_by(Consultation.id.desc()).limit(1))
    if newest is None:
        return None
    plan = plans[newest.document_id]
    return Target({**place_of(plan.key), "number": newest.round}, translated(plan.title))


SUBPAGES: Final = (
    subpages(
        Subpage("stakeholders.new", "new office stakeholder เพิ่มหน่วยงาน"),
        Subpage("stakeholders.merge", "offices organisations รวมหน่วยงานซ้ำ"),
        Subpage("stakeholders.upload"),
        of=_own_province,
    ),
    subpages(
        Subpage("committees.index", "next committee agenda minutes วาระ รายงานการประชุม"),
        Subpage("committees.new", "new add schedule committee นัดประชุม"),
        Subpage("committees.seats", "committee members quorum กรรมการ องค์ประชุม"),
        Subpage("surveys.index", "new questionnaire แบบสอบถาม"),
        Subpage("surveys.upload"),
        Subpage("stakeholders.register", "register offices ทะเบียนหน่วยงาน"),
        Subpage("stakeholders.quotas"),
        Subpage("partnerships.index", "cooperation agreements MOU บันทึกข้อตกลง"),
        Subpage("partnerships.new", "new add MOU"),
        Subpage("partnerships.commitments"),
        Subpage("partnerships.offer_list"),
        of=own_area,
    ),
    subpages(
        Subpage("opinions.register", "public hearing comments ความคิดเห็นประชาชน"),
        Subpage("opinions.desk", "answer topics ตอบความเห็น"),
        Subpage("opinions.key"),
        Subpage("opinions.bring"),
        Subpage("opinions.held", "opinions moderation"),
        Subpage("opinions.announce", "consultation poster QR"),
        Subpage("opinions.report", "consultation hearing"),
        of=_newest_round,
    ),
)
