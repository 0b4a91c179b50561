"""Demo data: two site visits in Lampang's current fiscal year. A drawing replaces their photographs."""

from __future__ import annotations

import datetime as dt
import io
from typing import Final

from sqlalchemy import select

from saanphaen.engine import ProcessEngine
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.monitoring.reports.status import reported_statuses
from saanphaen.workflows.budget.monitoring.visits.commands import NewVisit, assign_follow_up, record_visit
from saanphaen.workflows.budget.monitoring.visits.photos import add_photo, approve_photo
from saanphaen.workflows.core.calendar import read_calendar
from saanphaen.workflows.core.calendar.local_time import day_of
from saanphaen.workflows.core.files.photographs import read_photograph
from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.core.places.geography import areas_or_nation
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.simulation.demo.data_catalogue import UNIT
from saanphaen.workflows.simulation.replay.people import office_holder

_VISITORS: Final = "คณะติดตามโครงการของจังหวัด (สมมติ)"


def add_visits(engine: ProcessEngine, files: FileStore, now: dt.datetime) -> None:
    """Give a finished project an approved picture, and the most delayed project a follow-up task."""
    today = day_of(now)
    picture = read_photograph(_draw_landscape())
    with engine.unit_of_work(office_holder(engine, planner_of(UNIT), now).actor) as uow:
        year_id = uow.session.scalars(select(BudgetYear.id).filter_by(unit=UNIT, fiscal_year=fiscal_year(today))).one()
        statuses = reported_statuses(uow.session, [year_id], today)
        finished_id = next(project_id for project_id, status in statuses.items() if status.finished_on)
        visit = record_visit(uow, year_id, finished_id, NewVisit(today, _VISITORS, "งานแล้วเสร็จครบตามสัญญา (สมมติ)"))
        approve_photo(uow, year_id, visit, add_photo(uow, files, year_id, visit, picture), "ภาพวาดแทนภาพถ่าย (สมมติ)")
        late_id = max(statuses, key=lambda project_id: statuses[project_id].days_late)
        visit = record_visit(uow, year_id, late_id, NewVisit(today, _VISITORS, "งานในพื้นที่ช้ากว่าแผน (สมมติ)"))
        add_photo(uow, files, year_id, visit, picture)
        due = read_calendar(uow.session, areas_or_nation(UNIT)).non_working_days.shift(today, 10)
        assign_follow_up(uow, year_id, visit, "ส่งแผนเร่งรัดงาน (สมมติ)", due)


def _draw_landscape() -> bytes:
    from PIL import Image, ImageDraw

    image = Image.new("RGB", (1200, 900), "#cfe6f5")
    draw = ImageDraw.Draw(image)
    draw.polygon([(0, 500), (260, 250), (560, 460), (880, 200), (1200, 500)], "#6f9483")
    draw.rectangle((0, 500, 1200, 900), "#9dbf6b")
    draw.polygon([(580, 500), (620, 500), (900, 900), (300, 900)], "#8a8d91")
    file = io.BytesIO()
    image.save(file, "PNG")
    return file.getvalue()
