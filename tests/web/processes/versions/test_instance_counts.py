"""A version's page shows the number of running plans at each step, with links to those plans."""

from __future__ import annotations

import datetime as dt
import json
import re
from html import unescape

import pytest
from lxml import html
from sqlalchemy import event

from tests.support.web import Browser, Office


def newest(office: Office) -> int:
    with office.engine.reading() as read:
        return read.deployments.latest("plan").id


def tokens(page: str) -> dict[str, list[tuple[str, str]]]:
    """Return what the diagram shows at each step: words and addresses."""
    found = re.search(r'data-diagram-tokens="([^"]+)"', page)
    assert found is not None
    read = json.loads(unescape(found[1]))
    return {one["element"]: [(badge["text"], badge["url"]) for badge in one["badges"]] for one in read}


def runs_in(page: str) -> list[str]:
    return re.findall(r'href="/processes/instances/(\d+)"', page)


def test_each_number_leads_to_those_plans(office: Office, admin: Browser) -> None:
    late = office.start("plan:TH-50", due="2020-01-01").instance_id
    in_time = office.start("plan:TH-51", due="2030-01-01").instance_id
    further = office.start("plan:TH-52")
    office.engine.complete(further.id, {})
    version = newest(office)

    page = admin.get(f"/processes/{version}").text

    address = f"/processes/{version}?stage=draft&call=&step=draft"
    assert tokens(page) == {
        "draft": [("2", address), ("เกินกำหนด 1", f"{address}&only=late")],
        "decide": [("1", f"/processes/{version}?stage=decide&call=&step=decide")],
    }
    (card,) = html.fromstring(admin.get(f"/processes/{version}?view=whole").text).xpath("//*[@data-map-step='draft']")
    assert card.xpath("a/@href") == [address]
    assert card.xpath(".//*[@data-tone]/text()") == ["2 เรื่อง", "เกินกำหนด 1 เรื่อง"]
    assert set(runs_in(admin.get(f"/processes/{version}?cases=all").text)) == {late, in_time, further.instance_id}
    everyone = admin.get(address).text
    assert runs_in(everyone) == [late, in_time]
    assert runs_in(admin.get(f"{address}&only=late").text) == [late]
    assert runs_in(admin.get(f"{address}&only=stuck").text) == []
    assert "สำนักงานจังหวัดลำปาง" in everyone or "ยุทธศาสตร์" in everyone  # with whom it is


def test_a_stuck_case_comes_first_and_leads_to_its_repair(office: Office, admin: Browser) -> None:
    late = office.start(due="2020-01-01")
    stuck = office.engine.start("plan", {"due": "no date", "who": late.candidate_groups[0]}, "plan:TH-50")

    page = admin.get(f"/processes/{newest(office)}").text

    assert runs_in(page) == [stuck.id, late.instance_id]
    (repair,) = html.fromstring(page).xpath("//li[@class='is-stuck']/div/a/@href")
    assert admin.get(repair).status_code == 200


def test_the_plans_at_a_step_come_in_pages(office: Office, admin: Browser) -> None:
    runs = [office.start(f"plan:{number}").instance_id for number in range(27)]
    address = f"/processes/{newest(office)}?stage=draft"

    first = admin.get(address).text
    following = re.search(r'rel="next" href="([^"]+)', first)
    assert following is not None

    assert runs_in(first) + runs_in(admin.get(unescape(following[1])).text) == runs[::-1]


@pytest.mark.parametrize("view", ["diagram", "whole"])
def test_the_page_asks_again_and_is_answered_only_after_a_change(office: Office, admin: Browser, view: str) -> None:
    task = office.start()
    page = admin.get(f"/processes/{newest(office)}?view={view}").text
    asks = re.search(r'hx-get="(/processes/\d+/standing[^"]+)"', page)
    assert asks is not None

    same = admin.get(unescape(asks[1]))
    office.engine.complete(task.id, {})
    changed = admin.get(unescape(asks[1]))

    assert (same.status_code, same.data) == (204, b"")
    counted = html.fromstring(changed.text).xpath("//*[.//@data-tone]/@data-map-step")
    assert (counted if view == "whole" else list(tokens(changed.text))) == ["decide"]


def test_a_plan_becomes_late_without_anybody_touching_it(office: Office, admin: Browser) -> None:
    office.start(due=(office.clock.now() + dt.timedelta(days=3)).date().isoformat())
    version = newest(office)
    before = tokens(admin.get(f"/processes/{version}").text)

    office.clock.advance(days=10)

    assert len(before["draft"]) == 1
    assert tokens(office.browser("admin").get(f"/processes/{version}").text)["draft"][1][0] == "เกินกำหนด 1"


@pytest.mark.parametrize("address", ["?stage=x", "?step=x", "?only=x"])
def test_what_is_no_step_or_list_is_not_found(office: Office, admin: Browser, address: str) -> None:
    assert admin.get(f"/processes/{newest(office)}{address}").status_code == 404


def test_more_cases_need_no_more_statements(office: Office, admin: Browser) -> None:
    address = f"/processes/{newest(office)}"
    counts = []

    def count(*_arguments: object) -> None:
        counts[-1] += 1

    for added in (2, 12):
        for number in range(added):
            office.start(f"plan:{added}-{number}", due="2020-01-01")
        admin.get(address)
        counts.append(0)
        event.listen(office.engine._database.engine, "before_cursor_execute", count)
        try:
            admin.get(address)
        finally:
            event.remove(office.engine._database.engine, "before_cursor_execute", count)

    assert counts[0] == counts[1] > 0
