"""A lone province or cluster with a funded year, and the steps of its project changes."""

from dataclasses import replace

from saanphaen.engine import TaskFilter
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.follow_up import last_day
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.years import activities_of
from saanphaen.workflows.budget.project_changes import commands
from saanphaen.workflows.budget.project_changes.decisions import CHANGE
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.budget.project_changes.paper_resolution import RecordChangeDecision
from saanphaen.workflows.budget.project_changes.proposals import ChangeRequest, ProjectEdit
from saanphaen.workflows.budget.project_changes.values import ProjectChangeStep
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_year as fiscal_year_of
from saanphaen.workflows.core.fiscal_years import fiscal_year_start
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.ledger import MILLION, funded_year
from tests.support.plans.paper_records import ADOPTED

CUT = ProjectEdit("road", budgets={"paving": 5 * MILLION})
ANSWERS = {"document_number": "21/2569", "document_date": ADOPTED, "comment": "ตามที่เสนอ"}


def last_day_of(session, year_id):
    return last_day(session.get_one(BudgetYear, year_id))


def change_at_committee(uow, year_id):
    """Send a change in a `funded_year`, and record the Budget Bureau's opinion."""
    change = commands.send_change(uow, ChangeRequest(year_id, [CUT], "ราคากลางลดลง"))
    (task,) = uow.tasks.find(TaskFilter(instance_id=change.instance_id))
    dated = min(day_of(uow.now), last_day_of(uow.session, year_id))
    uow.tasks.complete(task.id, ANSWERS | {"outcome": "approve", "document_date": dated})
    return change.id


class ChangeOffice(ActionOffice):
    """Its year, 2568, has no action plan and has already ended. The agency owns the road."""

    def __init__(self, url, data_dir, unit="TH-55", *, serves=None, fiscal_year=2568):
        super().__init__(url, data_dir, unit, opened=False, serves=serves)
        with self.engine.unit_of_work(self.actor("planner")) as uow:
            self.year = funded_year(uow, unit, fiscal_year, owner="TH-55-A1")
        self.year_id = self.year.id

    def send(self, *edits, by="planner", skip_reason=""):
        with self.engine.unit_of_work(self.actor(by)) as uow:
            return commands.send_change(uow, ChangeRequest(self.year_id, edits, "ราคากลางลดลง", skip_reason))

    def withdraw(self, change, by="planner"):
        with self.engine.unit_of_work(self.actor(by)) as uow:
            commands.withdraw_change(uow, change.id, "ไม่จำเป็นแล้ว")

    def task_of(self, change):
        return next(iter(self.engine.tasks(instance_id=change.instance_id)), None)

    def decision_day(self, task):
        """Return the day of adoption or the start of a later present fiscal year, but no day after the change's year."""
        day = max(ADOPTED, fiscal_year_start(fiscal_year_of(day_of(self.clock.now()))))
        with self.engine.reading() as read:
            change = CHANGE.record_of_task(read.session, task)
            return min(day, last_day_of(read.session, change.year_id)) if change else day

    def answer(self, task, by, outcome="approve", **answers):
        answers = {"document_date": self.decision_day(task)} | answers
        self.engine.complete(task.id, ANSWERS | {"outcome": outcome} | answers, self.actor(by), outcome=outcome)

    def on_paper(self, task, outcome="approve", kind=RecordChangeDecision):
        letter = replace(self.letter(), dated=self.decision_day(task))
        return kind(task.id, letter, {"outcome": outcome, "comment": "ตามหนังสือ"})

    def decide(self, change, outcome="approve"):
        """Complete a change's open step in the usual way, and return that step."""
        task = self.task_of(change)
        if task.element_id in {ProjectChangeStep.REGIONAL, ProjectChangeStep.NATIONAL}:
            self.confirm(self.submit(self.on_paper(task, outcome)))
        else:
            self.answer(task, "secretary" if task.element_id == ProjectChangeStep.COMMITTEE else "planner", outcome)
        return task.element_id

    def approve(self, change, until=None):
        """Approve the steps before `until`, or all of them, and return them."""
        done = []
        while (task := self.task_of(change)) and task.element_id != until:
            done.append(self.decide(change))
        return done

    def state(self, change):
        return self.rows(ProjectChange, ProjectChange.id == change.id)[0].state

    def money(self, name="budget"):
        """Return the amounts other than zero by activity uid, with the free funds under None."""
        with self.engine.reading() as read:
            position = load_year_position(read.session, self.year_id)
            ids = {uid: activity.id for uid, activity in activities_of(read.session, self.year_id).items()} | {
                None: None
            }
            return {
                uid: amount for uid, key in ids.items() if (amount := getattr(position.activity_or_pool(key), name))
            }
