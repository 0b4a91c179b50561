"""The forms that need a project, for users who choose the action first, as they do in the search."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.web.budget.layout import YearFrame
from saanphaen.web.core.composition import Reading
from saanphaen.workflows.budget.contracts.commands import why_not_record_contract
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.monitoring.visits.commands import Site


@dataclass(frozen=True, slots=True)
class ProjectAction:
    """A form, its search keywords, and the test of whether the user can use it for a project."""

    endpoint: str
    title: LazyString
    keywords: str
    applies: Callable[[Reading, YearFrame, YearProject], bool]


def _can_release(read: Reading, frame: YearFrame, project: YearProject) -> bool:
    return not frame.leftover_rules(read).why_not_release(project)


def _can_visit(_read: Reading, frame: YearFrame, project: YearProject) -> bool:
    return Site(frame.year, project, frame.access).may_edit()


def _can_contract(read: Reading, frame: YearFrame, project: YearProject) -> bool:
    return not why_not_record_contract(frame.access, frame.year.unit, project, frame.ledger(read))


def _can_schedule(_read: Reading, frame: YearFrame, _project: YearProject) -> bool:
    return frame.may_write


PROJECT_ACTIONS: Final = {
    "leftover": ProjectAction(
        "year_end.release",
        _l("Release leftover money"),
        "free return unspent unused savings budget คืนเงินเหลือจ่าย คืนงบ",
        _can_release,
    ),
    "visit": ProjectAction(
        "visits.new",
        _l("Record a site visit"),
        "project field inspection photographs ลงพื้นที่ตรวจเยี่ยมโครงการ",
        _can_visit,
    ),
    "contract": ProjectAction(
        "contracts.record", _l("Record a contract"), "procurement contractor เพิ่มสัญญา จัดซื้อจัดจ้าง", _can_contract
    ),
    "schedule": ProjectAction(
        "budget.schedule", _l("Years and planned end"), "multi-year project end date โครงการต่อเนื่อง ข้ามปี", _can_schedule
    ),
}
