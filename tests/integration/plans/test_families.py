"""An action plan never stands in for a development plan, although a unit has both."""

from contextlib import closing

import pytest

from saanphaen.engine import SYSTEM
from saanphaen.workflows.install import units_for_cycle
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.participation.opinions.public_queries import plans_of
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.plans.content.projects.project_search import get_search_scope
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.handover.file_copies import last_announced_edition
from saanphaen.workflows.plans.models import Observation
from saanphaen.workflows.plans.queries.remarks import remarks_for_plans, remarks_of_unit
from saanphaen.workflows.plans.queries.review.dossiers import plan_in_force
from saanphaen.workflows.plans.registration.commands import RegisterPlan
from saanphaen.workflows.plans.registration.lists import read_lists
from saanphaen.workflows.plans.registration.period import FiscalYearRange
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.schedule.periods import nearest_period
from saanphaen.workflows.plans.states import CarriedBy, CycleKind
from saanphaen.workflows.plans.tracking.carried_remarks import carry_over_open_remarks
from tests.support.budget.action_plans import ActionOffice
from tests.support.plans.paper_records import ago, decided

VISIBILITY = Visibility("TH-55")
REVISION = "FY2572-REV/TH-55"


@pytest.fixture
def office(database_url, tmp_path):
    """The action plan of 2571 is announced with a remark. A revision and an action plan are open for 2572."""
    with closing(ActionOffice(database_url, tmp_path)) as office:
        office.play_to("record_letter")
        office.receive(decided("central_team", "approve", observations="เร่งจัดทำแบบ"), decided("cabinet", "approve"))
        office.play_to("end")
        office.announced = office.document_id
        with office.engine.unit_of_work(office.actor("admin")) as uow:
            units = units_for_cycle(uow.session, ["TH-55"], uow.now)
            commands.open_cycle(
                uow,
                NewCycle(
                    kind=CycleKind.REVISION, fiscal_year=2572, plan_from=2571, plan_to=2575, units=units, announced=True
                ),
            )
        (task,) = office.engine.tasks(business_key="FY2572-REV")
        circular = {"document_number": "นร 1112/ว 1", "document_date": ago(9), "basis": "มติ ก.น.บ."}
        office.engine.complete(task.id, circular | {"calendar": usual_calendar(ago(0))}, office.actor("planner"))
        office.open_action_plan(2572)
        yield office


def test_lookups_stay_within_a_family(office):
    with office.engine.reading() as read:
        session, planner = read.session, office.positions["planner"]
        revision = get_document(session, REVISION)
        assert (last_announced_edition(session, revision), plan_in_force(session, revision)) == (None, None)
        assert last_announced_edition(session, get_document(session, office.key)).document_id == office.announced
        assert nearest_period(session, "TH-55", 2572) == (2571, 2575)
        assert list(plans_of(session, get_unit(session, "TH-55"))) == ["FY2572-REV"]
        assert not get_search_scope(session, VISIBILITY, planner).sources
        assert len(get_search_scope(session, VISIBILITY, planner, cycle="FY2571-ACT").sources) == 1
        period = FiscalYearRange(2571, 2575)
        lists = read_lists(session, "TH-55", period, {})
    office.confirm(
        office.submit(
            RegisterPlan(
                unit="TH-55",
                period=period,
                approved_on=ago(9),
                letter="นร 1/1",
                scan=office.file(),
                book=None,
                lists=lists,
            )
        )
    )
    with office.engine.reading() as read:
        assert plan_in_force(read.session, get_document(read.session, office.key)).is_registered


@pytest.mark.both_databases
def test_a_remark_is_due_only_in_the_next_plan_of_its_family(office):
    (remark,) = office.rows(Observation)
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        session, revision = uow.session, get_document(uow.session, REVISION)
        carry_over_open_remarks(session, revision, CarriedBy.ANNOUNCEMENT, reason="", actor=SYSTEM, now=uow.now)
        due = {
            one.plan_key: [it.due_in.kind for it in one.unanswered]
            for one in remarks_for_plans(session, [REVISION, office.key])
        }
        assert due == {REVISION: [], office.key: [CycleKind.ACTION_PLAN]}
        assert remarks_of_unit(session, "TH-55") == ()
        with pytest.raises(PlanNotFound):
            commands.close_remark(uow, remark.id, plan_key=REVISION, edition=1, proof="แก้แล้ว")
