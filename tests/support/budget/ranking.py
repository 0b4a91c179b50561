"""Projects to rank, and the submitted projects of a cycle."""

from __future__ import annotations

from dataclasses import replace

from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.workflows import install
from saanphaen.workflows.budget.action_plans.process.opening import open_action_plans
from saanphaen.workflows.budget.ledger.states import ScreeningOutcome
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow, open_year, set_screening
from saanphaen.workflows.plans.content.annual.ranked_list import ranked_list
from saanphaen.workflows.plans.content.objects.annual_values import Request
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.rule_facts import Facts, Works
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Money, Party
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.schedule.cycles import get_cycle

MILLION = 1_000_000_00
OFFICE = "สำนักงานเกษตรจังหวัด"


def add_projects(office, amounts, *, activities=1, brief=None, **request):
    """Add projects by uid. Each of their activities, `UID-0` and so on, requests the given satang."""
    request = replace(Request(facts=Facts(works=Works.OTHER)), **request)
    with office.engine.unit_of_work(office.actor("planner")) as uow, edit_working_copy(uow, office.key) as copy:
        for uid, satang in amounts.items():
            name = f"โครงการพัฒนาแหล่งน้ำและเพิ่มประสิทธิภาพการผลิตสินค้าเกษตรปลอดภัย {uid}"
            copy.add(
                Item(uid=uid, body=Project(name=name, parties=(Party(name=OFFICE),), request=request, **brief or {}))
            )
            body = Activity(name="ปรับปรุงระบบส่งน้ำ", money=(Money(year=copy.frame.fiscal_year, satang=satang),))
            for number in range(activities):
                copy.add(Item(uid=f"{uid}-{number}", parent=uid, body=body))


def content(office):
    with office.engine.reading() as read:
        return working_copy(read, office.key)


def order(office, *, ministries=False):
    """Return the uids in rank order, joined."""
    return "".join(row.uid for row in ranked_list(content(office), ministries=ministries).rows)


def submit_cycle(office, counts):
    """Open a cycle whose units have so many projects in their budget years, and return the URL of its list.

    Each project has two activities of a million baht. By rank they are in turn Y1 and cut by a satang, Y2,
    unsupported, and not screened.
    """
    results = [
        None,
        (ScreeningOutcome.Y1, MILLION - 1),
        (ScreeningOutcome.Y2, MILLION),
        (ScreeningOutcome.UNSUPPORTED, 0),
    ]
    with office.engine.unit_of_work(office.actor("admin")) as uow:
        code = open_action_plans(uow, 2572, install.units_for_cycle(uow.session, list(counts), uow.now), envelopes={})
    with office.engine.unit_of_work(SYSTEM) as uow:
        cycle_id = get_cycle(uow.session, code).id
        for document in uow.session.scalars(select(Document).filter_by(cycle_id=cycle_id)).all():
            rows = [
                ProjectRow(
                    f"p{rank}",
                    f"โครงการพัฒนาแหล่งน้ำ ({rank})",
                    [ActivityRow(f"{letter}{rank}", letter, MILLION) for letter in "ab"],
                    rank=rank,
                    part=1 if rank == 1 else 2,
                    owner=f"{document.unit}-A{rank}",
                    owner_name=OFFICE,
                )
                for rank in range(1, counts[document.unit] + 1)
            ]
            year = open_year(uow, document.unit, 2572, rows)
            year.document_id = document.id
            uow.session.flush()
            screened = {activity.uid: results[row.rank % 4] for row in rows for activity in row.activities}
            set_screening(uow, year.id, screened, on=uow.now.date())
    return f"/action-plans/cycles/{cycle_id}/projects"
