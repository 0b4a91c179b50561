"""The pages about plans and cycles that the search offers.

Each has an endpoint and optional extra keywords. The function of each group finds the plan or cycle that the pages'
URLs need for the current user.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.search.sources import SearchRequest
from saanphaen.web.core.search.subpages import Subpage, SubpageTarget, named_area, subpages, view
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.search import searched_plans
from saanphaen.web.plans.working_copy import plan_url_arguments, reads_working_copy
from saanphaen.workflows.plans.access.edition_access import Reader
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.search.scope import VisiblePlan
from saanphaen.workflows.plans.states import DocumentState, is_action_key

_NOT_SUBMITTED: Final = {DocumentState.PLANNED, DocumentState.DRAFTING, DocumentState.CANCELLED}


def own_plans(search: SearchRequest) -> list[VisiblePlan]:
    """Return the plans of the user's own unit, the newest first."""
    return [plan for plan in searched_plans(search).values() if plan.reader is Reader.OWN]


def reads_draft(search: SearchRequest, plan: VisiblePlan) -> bool:
    """Return whether the user may read a plan's working copy."""
    return reads_working_copy(search.read, search.read.session.get_one(Document, plan.id))


def _development_plan(search: SearchRequest) -> VisiblePlan | None:
    return next((plan for plan in own_plans(search) if not is_action_key(plan.key)), None)


def _newest_plan(search: SearchRequest) -> SubpageTarget | None:
    plan = _development_plan(search)
    return SubpageTarget(plan_url_arguments(plan.key), translated(plan.title)) if plan else None


def _named_or_own_plan(search: SearchRequest) -> SubpageTarget | None:
    """Return the newest plan that the named unit has submitted, or else the user's own newest plan."""
    unit = named_area(search)
    for plan in searched_plans(search).values():
        if plan.unit == unit and not is_action_key(plan.key) and plan.state not in _NOT_SUBMITTED:
            return SubpageTarget(plan_url_arguments(plan.key), translated(plan.title))
    return _newest_plan(search)


def _working_copy(search: SearchRequest) -> SubpageTarget | None:
    plan = _development_plan(search)
    return _newest_plan(search) if plan and reads_draft(search, plan) else None


def _newest_cycle(search: SearchRequest) -> SubpageTarget | None:
    plan = next((plan for plan in searched_plans(search).values() if not is_action_key(plan.key)), None)
    if plan is None:
        return None
    cycle = search.read.session.get_one(Cycle, plan.cycle_id)
    return SubpageTarget({"code": cycle.code}, translated(cycle.name))


SUBPAGES: Final = (
    subpages(
        Subpage("cycles.new", "new start", template="cycles/new.html"),
        Subpage("registration.new", "existing old plan แผนเดิม", template="registration/new.html"),
        Subpage(
            "project_search.on_map",
            "districts location อำเภอ พื้นที่",
            names=("projects by district", "โครงการรายอำเภอ"),
            template="projects/map.html",
        ),
        Subpage("documents.ask_code", "verify", template="documents/check.html"),
        Subpage("findings.rules", "validation กฎตรวจแผน", template="findings/rules.html"),
    ),
    subpages(
        Subpage(
            "plans.plan",
            "print download whole plan book official project forms PDF Word Excel compare versions changes "
            "แบบฟอร์มโครงการ พิมพ์เล่มแผน ดาวน์โหลด",
            title=_l("Editions and files"),
            arguments={"tab": "documents"},
        ),
        locate=_named_or_own_plan,
    ),
    subpages(
        Subpage(
            "plans.plan",
            "submission invitation",
            title=_l("The letters and minutes of a plan"),
            arguments={"tab": "documents", "_anchor": "letters"},
            names=(_l("Letters and minutes"),),
            template="documents/_letters.html",
        ),
        Subpage("documents.letterhead", "emblem หัวหนังสือ หัวกระดาษ", template="documents/letterhead.html"),
        view("plans.plan", _l("Open tasks")),
        Subpage("plans.plan", "timeline", title=_l("History"), arguments={"tab": "history"}),
        view("plans.plan", _l("Evidence"), "plan proof หลักฐานของแผน", tab="proof"),
        view("plans.plan", _l("Remarks"), "plan reviewer observations ข้อสังเกตต่อแผน", tab="remarks"),
        view("plans.plan", _l("Data requests"), "provincial input", tab="data"),
        view("plans.plan", _l("Diagram"), "plan status current step flowchart สถานะแผน แผนถึงขั้นตอนไหน", tab="diagram"),
        view("plans.plan", _l("Due dates"), "plan submission deadline กำหนดส่งแผน", tab="dates"),
        view("plans.plan", _l("Opinions"), tab="consultations"),
        Subpage("paper_records.index", "scans สแกนเอกสาร", template="paper_records/index.html"),
        Subpage(
            "plan_exchange.index",
            "exchange sealed receive plan PDF email แลกเปลี่ยน ส่งแผนทางอีเมล รับแผน",
            template="plan_exchange/index.html",
        ),
        Subpage("plans.readers.index", "share access สิทธิ์อ่านแผน who can see แชร์แผน", template="plans/readers.html"),
        locate=_newest_plan,
    ),
    subpages(
        Subpage(
            "writing.index",
            "chapters editor write drafts vision เขียนแผน แก้ไขบท ร่างแผน วิสัยทัศน์",
            template="writing/text.html",
        ),
        Subpage("writing.comments", "remarks ข้อสังเกต", template="writing/comments.html"),
        Subpage("writing.changes", "undo restore history who changed เลิกทำ กู้คืน ใครแก้", template="writing/changes.html"),
        Subpage(
            "projects.index",
            "add new edit เพิ่มโครงการ delete export Excel ลบ แก้ไข ส่งออก",
            template="projects/index.html",
        ),
        Subpage("projects.list_form", "imports upload projects Excel นำเข้าโครงการ", template="projects/list_form.html"),
        Subpage("projects.text_form", "imports upload", template="projects/text_form.html"),
        Subpage("projects.offers", "cluster offers ข้อเสนอโครงการกลุ่มจังหวัด", title=_l("Offers to the cluster")),
        Subpage(
            "projects.proposals",
            "answer return decline invite offices พิจารณาข้อเสนอ เชิญหน่วยงาน",
            title=_l("Proposals from offices"),
            names=(_l("Call for projects"),),
        ),
        Subpage("needs.index", "problems ปัญหาความต้องการ", template="plans/agency_needs.html"),
        Subpage(
            "findings.index", "check draft plan errors problems what is wrong ตรวจแผน", template="findings/index.html"
        ),
        Subpage("findings.above", "alignment strategy ความสอดคล้อง ยุทธศาสตร์ชาติ", template="findings/above.html"),
        Subpage("findings.compare_newest", "compare changes เปรียบเทียบ", template="findings/compare.html"),
        Subpage("findings.funders", "funding source who pays แหล่งงบประมาณ", template="findings/funders.html"),
        Subpage("findings.names", "unmatched spelling ชื่อไม่ตรง", template="findings/names.html"),
        Subpage("previous_plan.show", "lessons learned ถอดบทเรียน", template="evaluation/previous.html"),
        locate=_working_copy,
    ),
    subpages(
        Subpage(
            "cycles.cycle",
            "all provinces status สถานะทุกจังหวัด",
            names=(_l("Board"), _l("By cluster")),
            template="cycles/board.html",
        ),
        Subpage(
            "cycles.calendar",
            "schedule deadlines",
            names=(_l("Schedule"), _l("Schedule and changes")),
            template="cycles/calendar.html",
        ),
        Subpage(
            "cycles.decisions",
            "committee resolutions policy criteria observations มติ นโยบาย หลักเกณฑ์",
            names=(_l("Open remarks"),),
            template="cycles/decisions.html",
        ),
        Subpage("cycles.steps", "grid ตาราง", title=_l("Every step")),
        locate=_newest_cycle,
    ),
)
