"""An office reopens its opinion after another office has replied, until planners have worked on it."""

from contextlib import closing

from sqlalchemy import select

from saanphaen.workflows.participation.invitations.queries import list_invitees
from saanphaen.workflows.participation.invitations.replies import add_comment
from saanphaen.workflows.plans.models import Opinion
from tests.support.pages.edit_forms import OpenForm
from tests.support.participation.opinion_pages import OpinionRegisterClient
from tests.support.participation.opinions import group_opinions, open_hearing, round_transaction
from tests.support.plans.drafting import LAMPANG


def open_tasks(product):
    return [task for task in product.engine.tasks(business_key=LAMPANG) if task.element_id == "give_opinion"]


def reply(product, task, text):
    with product.engine.unit_of_work(product.holder(task.candidate_groups[0]).actor) as uow:
        uow.tasks.complete(task.id, {"opinions": [{"on_what": "แผน", "text": text}]})


def stored_opinions(product):
    with product.engine.reading() as read:
        return {opinion.text: opinion.id for opinion in read.session.scalars(select(Opinion))}


def test_an_opinion_is_replaced_until_it_is_grouped(database_url, tmp_path):
    with closing(open_hearing(database_url, tmp_path)) as product:
        task, other, *_waiting = open_tasks(product)
        office, stranger = (OpinionRegisterClient(product, own.candidate_groups[0]).browser for own in (task, other))
        reply(product, task, "ขอฝาย")
        reply(product, other, "ขอถนน")
        assert stranger.post(f"/withdraw/task/{task.id}", {"reason": "บันทึกผิด"}).status_code in {403, 404}

        for sent, corrected in (("ขอฝาย", "ขอสระ"), ("ขอสระ", "ขอคลอง")):
            reopen = f"/tasks/{task.id}/withdraw"
            assert reopen in office.get(f"/tasks/{task.id}").text
            form = OpenForm(office, reopen, "reason")
            assert [form.send({"reason": "บันทึกผิด"}).status_code for _click in range(2)] == [303, 303]
            assert set(stored_opinions(product)) == {"ขอถนน"}
            (task,) = (new for new in open_tasks(product) if new.candidate_groups == task.candidate_groups)
            assert sent in office.get(f"/tasks/{task.id}").text
            reply(product, task, corrected)

        group_opinions(product, "น้ำ", [stored_opinions(product)["ขอคลอง"]], "declined", "ไม่มีงบประมาณ")
        assert "/withdraw" not in office.get(f"/tasks/{task.id}").text
        assert office.post(f"/withdraw/task/{task.id}", {"reason": "บันทึกผิด"}).status_code == 409
        assert set(stored_opinions(product)) == {"ขอคลอง", "ขอถนน"}


def test_withdrawing_a_task_keeps_the_comment_that_the_office_sent_through_its_link(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as product:
        task = open_tasks(product)[0]
        (position,) = task.candidate_groups
        reply(product, task, "ขอฝาย")
        with round_transaction(product) as (uow, round_):
            invitees = list_invitees(uow.session, round_.id)
            invitee = next(row for row in invitees if f"{row.invitation.role}@{row.invitation.unit}" == position)
            add_comment(uow.session, invitee, "ขอถนน", "", uow.now)

        office = OpinionRegisterClient(product, position).browser
        OpenForm(office, f"/tasks/{task.id}/withdraw", "reason").send({"reason": "บันทึกผิด"})

        assert set(stored_opinions(product)) == {"ขอถนน"}
