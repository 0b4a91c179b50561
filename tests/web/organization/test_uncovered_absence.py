"""An absence that leaves one of a person's positions uncovered says so before and after it is saved."""

from lxml.html import fromstring

from saanphaen.workflows.organization.delegation.absences import absences_of
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, issue_acting_order
from saanphaen.workflows.organization.positions.appointments import appoint

HEAD, STRATEGY = "province_office_head@TH-52", "province_strategy@TH-52"
WARNING = "ไม่มีผู้ปฏิบัติหน้าที่แทนท่านในฐานะ"


def test_an_uncovered_position_is_confirmed_first_and_stays_visible(product):
    product.open_cycle(["TH-52"])
    planner = product.holder(STRATEGY).actor.id
    with product.engine.unit_of_work() as uow:
        appoint(uow.session, planner, "auditor@TH", start=uow.now, actor=uow.actor, now=uow.now)
    browser = product.browser(planner, STRATEGY)
    typed = {"v:substitute": product.holder(HEAD).actor.id, "v:reason": "ลาพักผ่อน"}
    for name, day in (("start", "2"), ("end", "6")):
        typed |= {f"v:{name}:day": day, f"v:{name}:month": "3", f"v:{name}:year": "2569"}

    asked = browser.post("/away", typed)
    with product.engine.reading() as read:
        assert absences_of(read.session, planner) == []
    saved = browser.post("/away", typed | {"sure": fromstring(asked.text).xpath("string(//*[@name='sure']/@value)")})

    assert WARNING in asked.text
    assert saved.status_code == 303
    for _reload in range(2):
        assert WARNING in fromstring(browser.get("/away").text).xpath("string(//*[@data-uncovered-positions])")

    deputy = product.holder(HEAD).actor.id
    with product.engine.unit_of_work() as uow:
        issue_acting_order(
            uow.session,
            deputy,
            "auditor@TH",
            kind=ActingKind.IN_PLACE,
            number="1/2569",
            dated=None,
            start=uow.now,
            actor=uow.actor,
            now=uow.now,
        )
    later_absence = browser.post("/away", typed | {"v:start:day": "9", "v:end:day": "10"})
    assert later_absence.status_code == 303, "The standing order covers the position, so the form asks nothing."
