"""A draft based on an outdated version is merged before approval, and an approver is always available."""

from __future__ import annotations

import datetime as dt
import json

import pytest
from lxml import html

from saanphaen.engine import Actor, DiagramSteps, DraftState
from tests.support.engine.bpmn import process
from tests.support.processes.drafts import send
from tests.support.processes.statutory_step import FIRST, SECOND, files_of
from tests.support.product import Product
from tests.support.web import GOVERNOR, Browser

SHE, HE = Actor(FIRST), Actor(SECOND)
NOBODY = "ยังไม่มีผู้ใดอนุมัติเรื่องนี้ได้"


@pytest.fixture(scope="module")
def product(shared_product: Product) -> Product:
    return shared_product


@pytest.fixture(scope="module")
def she(product: Product) -> Browser:
    return product.browser(FIRST, "system_admin@TH")


@pytest.fixture(scope="module")
def he(product: Product) -> Browser:
    return product.browser(SECOND, "system_admin@TH")


def plan(key: str, days: int = 5, *, checker: bool = False) -> dict[str, bytes]:
    steps = process(key, "จัดทำแผน").start()
    steps.user_task("amend", name="แก้ไขร่าง", groups=GOVERNOR, form="decide", due=f"working-days:{days}")
    if checker:
        steps.user_task("check", name="ตรวจวงเงิน", groups=GOVERNOR, form="decide")
    files = files_of(steps.user_task("sign", name="ลงนาม", groups=GOVERNOR, form="decide").end("end"), drawn=True)
    return {**files, "decide.form": json.dumps(json.loads(files["decide.form"])).encode()}


def his_proposal(product: Product, key: str, day: dt.datetime | None = None) -> int:
    version = product.engine.deploy(plan(key)).definitions[0]
    with product.engine.unit_of_work(HE) as uow:
        draft = uow.drafts.begin_from(version.id, title="ร่าง")
        draft = uow.drafts.save(draft.id, plan(key, 10), revision=draft.revision)
        return uow.proposals.propose(draft.id, revision=draft.revision, note="๑๐ วัน", effective_at=day).id


def in_force(product: Product, key: str) -> tuple[str, bool]:
    with product.engine.reading() as read:
        diagram = read.deployments.files(read.deployments.latest(key).id)["plan.bpmn"]
    steps = {one.id: one for one in DiagramSteps(diagram).steps()}
    return steps["amend"].settings["due"].strip('="'), "check" in steps


def test_an_overtaken_proposal_is_merged_before_it_is_approved(product: Product, she: Browser) -> None:
    draft = his_proposal(product, "merged")
    product.engine.deploy(plan("merged", checker=True))

    page = she.get(f"/processes/drafts/{draft}").text
    assert "ตรวจวงเงิน" in html.fromstring(page).get_element_by_id("overtaken").text_content()
    assert "ไม่มีสิ่งที่ต้องแก้" not in page
    assert [send(she, draft, act) for act in ("approve", "merge", "approve")] == [422, 303, 303]
    assert in_force(product, "merged") == ("working-days:10", True)


@pytest.mark.parametrize(
    ("keep", "days", "checker", "named"),
    [("newer", 7, True, ""), ("own", 10, True, "แก้ไขร่าง"), ("whole", 10, False, "ตรวจวงเงิน")],
)
def test_the_same_step_asks_and_undoing_is_confirmed_by_name(
    product: Product, she: Browser, he: Browser, *, keep: str, days: int, checker: bool, named: str
) -> None:
    draft = his_proposal(product, keep)
    product.engine.deploy(plan(keep, 7, checker=True))

    assert "แก้ไขร่าง" in html.fromstring(he.get(f"/processes/drafts/{draft}").text).xpath("//*[@data-same]")[0].text
    assert send(he, draft, "merge", keep=keep if named else "") == 422
    assert send(he, draft, "merge", keep=keep, undo="1") == 303
    assert send(he, draft, "propose", **{"v:note": "อีกครั้ง"}) == 303
    told = html.fromstring(she.get(f"/processes/drafts/{draft}").text).xpath("//*[@data-undoes]")
    assert [named in one.text_content() for one in told] == ([True] if named else [])
    assert send(she, draft, "approve") == 303
    assert in_force(product, keep) == (f"working-days:{days}", checker)


def test_what_waits_for_its_day_or_was_uploaded_is_overtaken_too(product: Product, she: Browser) -> None:
    draft = his_proposal(product, "later", product.clock.now() + dt.timedelta(minutes=2))
    send(she, draft, "approve")
    with product.engine.unit_of_work(HE) as uow:
        uploaded = uow.proposals.submit(plan("later", 3), note="n").id
    product.clock.advance(minutes=1)
    product.engine.deploy(plan("later", checker=True))
    product.clock.advance(minutes=2)
    product.engine.run_due()

    with product.engine.reading() as read:
        assert read.drafts.get(draft).state is DraftState.EDITING
    assert [send(she, uploaded, act) for act in ("approve", "merge", "approve")] == [422, 303, 303]
    assert in_force(product, "later") == ("working-days:3", True)


def test_looking_makes_no_author_and_two_authors_have_a_way_out(product: Product, she: Browser, he: Browser) -> None:
    version = product.engine.deploy(plan("both")).definitions[0]
    draft, other = (
        int(she.post("/processes/drafts", {"definition": version.id}).location.split("/")[-2]) for _ in range(2)
    )

    def edit(actor: Actor, days: int) -> str:
        with product.engine.unit_of_work(actor) as uow:
            uow.drafts.save(draft, plan("both", days, checker=True), revision=uow.drafts.get(draft).revision)
        return he.get(f"/processes/drafts/{draft}").text

    for page in (edit(SHE, 5), edit(HE, 5)):  # he saves what was there
        assert NOBODY not in page
        assert "ท่านยังไม่ได้แก้ไขร่างนี้" in page
    assert NOBODY in edit(HE, 10)
    assert [send(she, draft, "adopt", read=read) for read in ("", "1")] == [422, 303]
    assert NOBODY in edit(HE, 12)  # she has not read that
    send(she, draft, "adopt", read="1")
    send(she, draft, "propose", **{"v:note": "ของสองคน"})

    names = html.fromstring(she.get("/processes/drafts").text).xpath("//a[@data-row-link]/text()")
    assert {str(draft), str(other)} <= {name.partition(") · ร่างที่ ")[2] for name in names}
    assert [send(one, draft, "approve") for one in (she, he)] == [422, 303]
    assert in_force(product, "both") == ("working-days:12", True)
