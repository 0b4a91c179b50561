"""Plan and task pages show opinion counts, link to the register, and list only the opinions from the meeting."""

from contextlib import closing

from lxml import html

from saanphaen.workflows.participation.opinions.answers import agency_tasks
from saanphaen.workflows.simulation.replay.people import agency_position
from tests.support.participation.opinions import enter_opinions, group_opinions, open_hearing, round_transaction
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.writing import WRITERS

AGENCY, DESK = agency_position("TH-52"), f"/plans/{LAMPANG}/opinions/1"


def test_partners_page_through_the_meeting_and_tasks_lead_to_the_register(tmp_path):
    with closing(open_hearing(f"sqlite:///{tmp_path}/round.db", tmp_path)) as product:
        planner, clerk = (product.browser(product.holder(one).actor.id) for one in (WRITERS, AGENCY))
        spoken = {"channel": "meeting", "sector": "civil", "speaker": "นายอินทร์ ดอยงาม"}
        ids = enter_opinions(product, *(f"ข้อ {number} ของนายอินทร์" for number in range(103)), **spoken)
        group_opinions(product, "ที่ประชุม", ids, "declined", "ยังเป็นร่างคำตอบ")
        weir = group_opinions(product, "ฝาย", enter_opinions(product, "จากเว็บของชาวบ้าน"))
        enter_opinions(product, "ขายยา", state="held")

        first = clerk.get(f"/plans/{LAMPANG}?tab=consultations").text
        second = clerk.get(html.fromstring(first).xpath("//a[@rel='next']/@href")[0]).text
        assert [len(html.fromstring(one).xpath("//*[@class='opinion-rows']/li")) for one in (first, second)] == [100, 3]
        assert "105" in html.fromstring(first).xpath("string(//h4)"), "the held opinion counts too"
        assert [one for one in ("อินทร์", "ร่างคำตอบ", "จากเว็บของชาวบ้าน", "ขายยา", DESK) if one in first + second] == []
        assert f'href="{DESK}"' in planner.get(f"/plans/{LAMPANG}?tab=consultations").text

        with round_transaction(product) as (uow, round_):
            agency_tasks.assign_group(uow, round_, weir, position=AGENCY, due=product.day(3))
        product.act(LAMPANG, "hold_meeting", {"held_on": product.day(), "summary": "สรุป"})
        (asked,) = product.engine.tasks(process_id="opinion-answers")
        for browser, task, count in ((clerk, asked, 1), (planner, product.task(LAMPANG, "answer"), 3)):
            steps = html.fromstring(browser.get(f"/tasks/{task.id}").text).xpath("//*[@data-register-step]/a/@href")
            assert [browser.get(one).status_code for one in steps] == [200] * count
