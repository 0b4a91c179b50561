"""A release's `corrections` database: records that were corrected, withdrawn, set aside or handed to a colleague.

The release runs `write` once. After an upgrade, the tests compare `describe` and `continue_work` with its results. When a
model or a command changes, adapt the function here so that it returns the same values.
"""

import datetime as dt

from sqlalchemy import select

from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.models import BudgetYear, LedgerStatement
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement, withdraw_statement
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.organization.delegation.absences import end_absence, record_absence
from saanphaen.workflows.organization.models import Absence
from saanphaen.workflows.participation.opinions.answers.groups import GroupAnswer
from saanphaen.workflows.participation.opinions.models import AnswerCorrection
from saanphaen.workflows.participation.opinions.process.corrections import CorrectedAnswer, correct_answer
from saanphaen.workflows.participation.opinions.register import NewOpinion, add_opinions
from saanphaen.workflows.participation.opinions.rounds import get_round
from saanphaen.workflows.participation.surveys.models import Survey
from saanphaen.workflows.plans.content import commands as content
from saanphaen.workflows.plans.content.editing.funder_choices import confirm_funders
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.content.publication.models import PublicationDecision
from saanphaen.workflows.plans.content.publication.upgrade import check_published_files
from saanphaen.workflows.plans.content.queries import edition_content, working_copy
from saanphaen.workflows.plans.content.storage.funder_answers import funding_sources
from saanphaen.workflows.plans.models import OpinionGroup
from saanphaen.workflows.plans.states import Disposition, OpinionChannel
from saanphaen.workflows.processes.tasks.drafts import save_draft, save_unsent_answers, task_drafts
from tests.support.budget.evaluation import register_old_plan
from tests.support.budget.ledger import MILLION, funded_year
from tests.support.budget.project_rows import BUDGETS, Road
from tests.support.participation.answers import answer_all
from tests.support.participation.comment_period import wait_for_closing
from tests.support.participation.surveys import old_survey
from tests.upgrades import spending
from tests.upgrades.cases import new_office
from tests.upgrades.installations import draft_invitation
from tests.upgrades.office import COMMENT, PLAN, UNIT

PROCESSES = ("publication-check", "survey-scores")
"""The shipped processes of which this database has a running case."""
_ROUND = f"{PLAN}/1"
_RECALL = "นร 0716/245"


def write(url):
    """Fill an empty database, and return its part of the manifest."""
    with new_office(url) as office:
        office.employ("colleague", office.positions["planner"])
        _confirm_funder(office)
        _correct_published_answer(office)
        _record_money(office)
        register_old_plan(office, book=office.file("book.pdf"))
        check_published_files(office.engine, office.store)
        old_survey(office.engine, UNIT)
        office.engine.run_due()
        _hand_over_task(office)
        assert office.engine.incidents() == []
        return {"moment": office.clock.now().isoformat(), "processes": PROCESSES, "stored": describe(office)}


def describe(office):
    """Describe the funders, answers, money, drafts, absences and tasks."""
    task = _scores_task(office)
    with office.engine.reading() as read:
        sources = funding_sources(read.session, working_copy(read, PLAN))
        frozen = edition_content(read, PLAN, 1)  # Its stored funder needs version 3 of the content format.
        drafts = task_drafts(read.session, task.id)
    return {
        "funders": {source.text: source.confirmed for source in sources},
        "frozen_funders": [
            [frozen.sealed, money.funder] for part in frozen.content.every(Activity) for money in part.body.money
        ],
        "answers": [[group.disposition, group.reason] for group in office.rows(OpinionGroup)],
        "earlier_answers": [[answer.disposition, answer.reason] for answer in office.rows(AnswerCorrection)],
        "amounts": _money(office),
        "drafts": sorted(([draft.person_id, draft.is_aside, draft.typed] for draft in drafts), key=str),
        "absences": [[absence.number, absence.dated.isoformat()] for absence in office.rows(Absence)],
        "assignee": task.assignee,
    }


def continue_work(office):
    """Let the planner come back, withdraw the recall and finish both cases. Describe the results."""
    (absence,) = office.rows(Absence)
    office.clock.advance(hours=1)
    with office.work() as uow:
        end_absence(uow.session, absence.id, at=uow.now, reason=COMMENT, actor=uow.actor)
        recall = uow.session.scalars(select(LedgerStatement).filter_by(reference=_RECALL)).one()
        withdraw_statement(uow, recall.year_id, recall.id, "บันทึกผิดฉบับ")
    office.engine.run_due()
    assignee = _scores_task(office).assignee
    cases = [office.engine.instances(process_id=process)[0].id for process in PROCESSES]
    for case in cases:
        office.complete_task(case, reason=COMMENT)
    office.engine.run_due()
    return {
        "assignee": assignee,
        "amounts": _money(office),
        "cases": [office.engine.instance(case).state for case in cases],
        "rulings": [decision.ruling for decision in office.rows(PublicationDecision)],
        "unconfirmed_scores": [bool(survey.questions[0].former_scores) for survey in office.rows(Survey)],
    }


def _money(office):
    """Return the amounts of the road's activities, and the year's totals, which include the row for the whole road."""
    (year,) = office.rows(BudgetYear)
    with office.engine.reading() as read:
        total = load_year_position(read.session, year.id).total
    activities = {uid: amounts for uid, amounts in spending.amounts(office).items() if uid in BUDGETS}
    return activities | {"year": {"paid": total.paid, "committed": total.committed}}


def _scores_task(office):
    (task,) = office.engine.tasks(process_id="survey-scores")
    return task


def _confirm_funder(office):
    money = (Money(year=2028, satang=50 * MILLION, source="การไฟฟ้าส่วนภูมิภาค"),)
    with office.work() as uow:
        project = content.add(uow, PLAN, Project(name="โครงการขยายเขตไฟฟ้า")).item.uid
        content.add(uow, PLAN, Activity(name="ปักเสา", money=money), parent=project)
        (source,) = funding_sources(uow.session, working_copy(uow, PLAN))
        confirm_funders(uow, PLAN, {source.key: Funder.MINISTRY})


def _correct_published_answer(office):
    draft_invitation(office)
    office.do("governor", "sign_invitation", "sign")
    with office.work() as uow:
        opinion = NewOpinion(text="ขอให้ซ่อมฝาย", way=OpinionChannel.PUBLIC, channel="site", given_at=uow.now)
        add_opinions(uow.session, get_round(uow.session, _ROUND), [opinion])
    office.go_to(office.today + dt.timedelta(days=7))
    office.do("planner", "hold_meeting", held_on=office.today, opinions=[], summary=COMMENT)
    wait_for_closing(office.engine, office.clock, PLAN)
    answer_all(office.engine, PLAN, ("declined", "งบประมาณปีนี้มีจำกัด"))
    office.do("planner", "answer")
    office.complete_as_candidate(office.task("publish_answers"), "publish")
    office.skip_printing()
    (group,) = office.rows(OpinionGroup)
    with office.work() as uow:
        answer = CorrectedAnswer(GroupAnswer(Disposition.DECLINED, "ฝายนี้ซ่อมแล้วในปี 2569"))
        correct_answer(uow, get_round(uow.session, _ROUND), group.id, answer)


def _record_money(office):
    """Record an allotment, a recall, a contract, a row for a whole project, and a sheet that is withdrawn."""
    with office.work() as uow:
        year = funded_year(uow, UNIT, 2569)
        road = Road(uow, year)
        letters = [("นร 0716/101", 10, "new", BUDGETS), (_RECALL, 60, "activity", {"lights": -MILLION // 2})]
        for number, day, meaning, amounts in letters:
            lines = [
                NewLine(uid, satang, key=uid, shares={year.activities[uid]: satang}, meaning=meaning)
                for uid, satang in amounts.items()
            ]
            record_statement(uow, year.id, NewStatement("allotment", road.day(day), lines, number, is_partial=True))
        road.contract(70, "paving", 4)
        road.row(100, paid=1, total=5)
        withdraw_statement(uow, year.id, road.row(130, paid=7, total=7), "บันทึกผิดฉบับ")


def _hand_over_task(office):
    """Let the planner begin a task and go on leave. The substitute keeps a draft of her own, and late input."""
    task = _scores_task(office)
    office.engine.claim(task.id, office.actor("planner"))
    with office.work() as uow:
        save_draft(uow.session, task.id, {"comment": ["รอตรวจข้อ 2"]}, person_id="planner", now=uow.now)
        order = {"number": "1204/2569", "dated": office.today, "reason": "ลาพักผ่อน"}
        period = {"start": uow.now, "end": uow.now + dt.timedelta(days=5)}
        record_absence(uow.session, "planner", "colleague", **order, **period, actor=uow.actor, now=uow.now)
    office.engine.run_due()
    with office.work("colleague") as uow:
        save_draft(uow.session, task.id, {"comment": ["ตรวจครบแล้ว"]}, person_id="colleague", now=uow.now)
        save_unsent_answers(uow, uow.tasks.get(task.id), {"comment": ["จากอีกหน้าต่าง"]}, page_token="second window")
