"""The pages about plans and cycles that the search offers."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.search.sources import Search
from web.core.search.subpages import Subpage, Target, subpages
from web.core.text.translated_names import translated
from web.plans.search import searched_plans
from web.plans.working_copy import place_of, reads_working_copy
from workflows.plans.access.edition_access import Reader
from workflows.plans.models import Cycle, Document
from workflows.plans.search.scope import VisiblePlan
from workflows.plans.states import is_action_key


def own_plans(search: Search) -> list[VisiblePlan]:
    """Return the plans of the user's own unit, the newest first."""
    return [plan for plan in searched_plans(search).values() if plan.reader is Reader.OWN]


def reads_draft(search: Search, plan: VisiblePlan) -> bool:
    """Tell whether the user opens a plan's working copy."""
    return reads_working_copy(search.read, search.read.session.get_one(Document, plan.id))


def _development_plan(search: Search) -> VisiblePlan | None:
    return next((plan for plan in own_plans(search) if not is_action_key(plan.key)), None)


def _newest_plan(search: Search) -> Target | None:
    plan = _development_plan(search)
    return Target(place_of(plan.key), translated(plan.title)) if plan else None


def _working_copy(search: Search) -> Target | None:
    plan = _development_plan(search)
    return _newest_plan(search) if plan and reads_draft(search, plan) else None


def _newest_cycle(search: Search) -> Target | None:
    plan = next((plan for plan in searched_plans(search).values() if not is_action_key(plan.key)), None)
    if plan is None:
        return None
    cycle = search.read.session.get_one(Cycle, plan.cycle_id)
    return Target({"code": cycle.code}, translated(cycle.name))


SUBPAGES: Final = (
    subpages(
        Subpage("cycles.new", "new start"),
        Subpage("registration.new"),
        Subpage("data_requests.index"),
        Subpage("project_search.on_map"),
        Subpage("papers.ask_code", "verify"),
        Subpage("findings.rules"),
    ),
    subpages(
        Subpage(
            "plans.plan",
            "print download plan book PDF Word พิมพ์เล่มแผน ดาวน์โหลด",
            title=_l("Editions and files"),
            arguments={"tab": "documents"},
        ),
        Subpage("papers.letters", "letterhead submission invitation หัวหนังสือ หัวกระดาษ"),
        Subpage("paper_records.index"),
        Subpage("plans.readers.index"),
        of=_newest_plan,
    ),
    subpages(
        Subpage("writing.index", "chapters editor write drafts vision เขียนแผน แก้ไขบท ร่างแผน วิสัยทัศน์"),
        Subpage("writing.comments"),
        Subpage("writing.changes", "undo history เลิกทำ"),
        Subpage("projects.index", "add new edit เพิ่มโครงการ"),
        Subpage("projects.list_form", "imports upload projects Excel นำเข้าโครงการ"),
        Subpage("projects.text_form", "imports upload"),
        Subpage("projects.offers"),
        Subpage("needs.index"),
        Subpage("findings.index", "check plan errors ตรวจแผน"),
        Subpage("findings.above", "alignment strategy ความสอดคล้อง ยุทธศาสตร์ชาติ"),
        Subpage("findings.compare_newest", "compare changes เปรียบเทียบ"),
        Subpage("previous_plan.show"),
        of=_working_copy,
    ),
    subpages(
        Subpage("cycles.cycle", "all provinces status สถานะทุกจังหวัด"),
        Subpage("cycles.calendar", "schedule deadlines"),
        Subpage("cycles.decisions", "decisions resolutions policy criteria มติ นโยบาย หลักเกณฑ์"),
        Subpage("cycles.remarks", "observations"),
        of=_newest_cycle,
    ),
)
