"""A plan's milestones bound later dates without blocking work that was done on paper before the adoption."""

from contextlib import closing
from dataclasses import replace

import pytest

from saanphaen.workflows.plans.models import PaperRecord
from saanphaen.workflows.plans.schedule.reference_dates import PlanDay, TaskMilestones
from tests.support.plans.paper_records import ADOPTED, LoneOffice, ago


@pytest.mark.both_databases
def test_a_plan_from_paper_is_bounded_by_its_letter_and_not_by_its_entry(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as office:
        first_task = office.task("work_plan")
        with office.engine.reading() as read:
            days = TaskMilestones(read.session, first_task, today=ADOPTED)
            assert not days.may_be_from_paper(PlanDay.EDITION, ago(90))

        office.start_after("submission")

        (letter,) = office.rows(PaperRecord, PaperRecord.stage == "submission")
        agenda_task = replace(office.task("record_letter"), business_key=office.cycle)
        with office.engine.reading() as read:
            days = TaskMilestones(read.session, agenda_task, today=ADOPTED, plans=[office.key])
            assert days.of(PlanDay.SUBMITTED) == letter.dated < ADOPTED
            assert not days.may_be_from_paper(PlanDay.SUBMITTED, ago(90))
            assert days.may_be_from_paper(PlanDay.EDITION, ago(90))
            assert not days.may_be_from_paper(PlanDay.EDITION, ADOPTED)
