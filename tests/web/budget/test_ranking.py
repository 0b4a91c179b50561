"""The ranked list of an action plan, and the submitted projects of a cycle."""

from __future__ import annotations

import random
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.web.budget.action_plans.ranking import page as ranking_page
from saanphaen.workflows.budget.action_plans.ranking import commands
from saanphaen.workflows.plans.content.annual.ranked_list import ranked_list
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.rule_facts import Facts, Works
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Alignment, Money
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.models import Document, FileRead
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.ranking import MILLION, add_projects, content, order, submit_cycle
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.flashed import tone
from tests.support.plans.paper_records import decided
from tests.support.plans.submitted_content import submit_content

JSON = {"Accept": "application/json"}


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path)) as office:
        add_projects(office, {"a": 200 * MILLION}, part=1)
        add_projects(office, {"b": 90 * MILLION, "c": MILLION + 1, "d": 400 * MILLION})
        add_projects(office, {"z": 10 * MILLION}, administration=True)
        add_projects(office, {"m": MILLION, "n": MILLION}, ministry="กระทรวงคมนาคม")
        office.url = f"/action-plans/{office.document_id}/ranking"
        yield office


def page_of(browser, url):
    answer = browser.get(url, follow_redirects=True)
    assert answer.status_code == 200
    return html.fromstring(answer.text)


def submit(browser, page, form, values=None, **options):
    (form,) = page.xpath(form)
    return browser.post(form.action, dict(form.form_values()) | (values or {}), **options)


def move(browser, page, uid, rank, **options):
    return submit(browser, page, f"//*[@data-ranked='{uid}']//form[@data-move]", {"rank": rank}, **options)


def layout(page):
    return " ".join(page.xpath("//tbody/@data-ranked | //tbody/@data-line"))


def test_lines_and_totals_follow_a_move_and_ministries_have_their_own_list(office):
    browser = office.browser("planner")
    page = page_of(browser, office.url)
    assert layout(page) == "a b envelope c least most d"
    assert "วงเงินสูงสุดที่ควรเสนอคือ 600,000,000 บาท คำขอรวมเกินอยู่ 101,000,000.01 บาท" in page.text_content()
    assert page.xpath("//dd[@data-total or @data-part]/text()") == ["701,000,000.01", "200,000,000", "491,000,000.01"]

    page = page_of(browser, move(browser, page, "c", " ๑ ").location)
    assert layout(page) == "c a envelope b least most d"
    assert page.xpath("//*[@data-running]/text()")[:3] == ["10,000,000", "11,000,000.01", "211,000,000.01"]

    ministries = page_of(browser, f"{office.url}?list=ministries")
    assert layout(page_of(browser, move(browser, ministries, "n", "1").location)) == "n m"
    for typed in ("0", "5", "1.5", "แรก", "9" * 30):
        answer = move(browser, page, "b", typed)
        assert answer.status_code == 422
        assert html.fromstring(answer.text).xpath("//*[@id='rank-b'][@aria-invalid]/@value") == [typed]
    assert order(office) == "cabd"


def test_a_long_list_has_pages_and_follows_a_project_to_its_page(office, monkeypatch):
    monkeypatch.setattr(ranking_page, "_PAGE_SIZE", 3)
    browser = office.browser("planner")
    first = page_of(browser, office.url)
    second = page_of(browser, first.xpath("//a[@rel='next']/@href")[0])
    assert (layout(first), layout(second)) == ("a b envelope c least most", "least most d")
    assert [len(page.xpath("//*[@id='project-z']")) for page in (first, second)] == [1, 0]

    refused = html.fromstring(move(browser, second, "d", "5").text)
    assert refused.xpath("//*[@id='rank-d'][@aria-invalid]/@value") == ["5"]
    assert page_of(browser, move(browser, refused, "d", "1").location).xpath("//@data-ranked") == ["d", "a", "b"]
    outdated = html.fromstring(move(browser, first, "c", "2").text)
    assert outdated.xpath("//*[@data-ranked]//*[@name='rank']/@value") == ["2"], "It is on the second page by now."

    editor = page_of(browser, outdated.xpath("//a[@data-edit]/@href")[0])
    cut = page_of(
        browser, submit(browser, editor, "//*[@data-ranking-editor]/td/form", {"amount-c-0": "900,000"}).location
    )
    undone = page_of(browser, submit(browser, cut, "//form[@data-ranking-saved]").location)
    assert [page.xpath("//@data-ranked") for page in (cut, undone)] == [["c"], ["c"]]


def test_any_moves_give_the_expected_order_even_when_the_keys_run_out(office, monkeypatch):
    monkeypatch.setattr(commands, "_ORDER_KEY_GAP", 4)
    chance, expected, late = random.Random(3), list("abcd"), list("efgh")
    for turn in range(40):
        if turn % 10 == 0:
            expected.append(late.pop())
            add_projects(office, {expected[-1]: MILLION})
        uid, rank = chance.choice(expected), chance.randint(1, len(expected))
        expected.remove(uid)
        expected.insert(rank - 1, uid)
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            moved = commands.move_project(uow, office.key, uid, rank)
        assert order(office) == "".join(expected)
        assert moved.ranking.version == ranked_list(content(office)).version


@pytest.mark.both_databases
def test_of_two_simultaneous_moves_one_is_saved_and_the_other_is_refused(office):
    browsers = {uid: office.browser("planner") for uid in "cd"}
    pages = {uid: page_of(browser, office.url) for uid, browser in browsers.items()}
    with ThreadPoolExecutor(2) as pool:
        answers = list(pool.map(lambda uid: move(browsers[uid], pages[uid], uid, "1", headers=JSON), "cd"))
    saved, refused = sorted(answers, key=lambda answer: answer.status_code)
    assert (refused.status_code, refused.json["code"]) == (409, "ranking_changed")
    assert order(office) == "".join(uid for uid, _total in saved.json["rows"]) != "abcd"


def test_the_secretary_cuts_drops_and_undoes_without_touching_other_money(office):
    office.play_to("committee_resolution")
    others = (Money(year=2028, satang=7, source="อปท."), Money(year=2029, satang=9))
    with office.engine.unit_of_work(office.actor("planner")) as uow, edit_working_copy(uow, office.key) as copy:
        copy.change("b-0", Activity(name="ฝาย", money=(Money(year=2028, satang=MILLION), *others)))
    browser, before = office.browser("secretary"), ranked_list(content(office)).version
    page, editor = page_of(browser, f"{office.url}?edit=b"), "//*[@data-ranking-editor]/td/form"
    for typed in ("-5", "มาก", "1.005", "5000.005", "50%"):
        refused = submit(browser, page, editor, {"amount-b-0": typed})
        assert html.fromstring(refused.text).xpath("//input[@aria-invalid]/@value") == [typed]

    cut = page_of(browser, submit(browser, page, editor, {"amount-b-0": "2,500.25"}).location)
    assert content(office).items["b-0"].body.money == (Money(year=2028, satang=2_500_25), *others)
    assert submit(browser, page, editor, {"drop": "1"}).status_code == 409
    submit(browser, cut, "//form[@data-ranking-saved]")
    dropped = page_of(browser, submit(browser, page, editor, {"drop": "1"}).location)
    assert order(office) == "acd"
    submit(browser, dropped, "//form[@data-ranking-saved]")
    assert ranked_list(content(office)).version == before


def test_an_implausible_amount_is_saved_only_after_confirmation(office):
    planner, before = office.browser("planner"), ranked_list(content(office)).total
    editor = OpenForm(planner, f"{office.url}?edit=b", "neighbour")
    name = next(name for name in editor.values if name.startswith("amount-"))

    asked = editor.send({name: "900,000,000,000"})

    assert "900,000,000,000" in html.fromstring(asked.text).xpath("string(//*[@data-questions])")
    back = OpenForm(planner, asked, "sure").send({"effects_leave": "1"})
    assert (OpenForm(planner, back, "neighbour")[name], ranked_list(content(office)).total) == (
        "900,000,000,000",
        before,
    )
    assert OpenForm(planner, asked, "sure").send().status_code == 303
    assert ranked_list(content(office)).total > 900_000 * MILLION


def test_the_resolution_seals_the_order_of_the_meeting_with_its_overrides(office):
    add_projects(office, {"e": MILLION}, facts=Facts(works=Works.OTHER, handouts=True))
    planner, secretary, agency, governor = map(office.browser, ("planner", "secretary", "agency", "governor"))
    office.play_to("propose")
    page = page_of(planner, f"{office.url}?edit=e")
    fields = {"uid": "d", "rank": "1", "version": ranked_list(content(office)).version}
    assert [one.post(f"{office.url}/move", fields).status_code for one in (secretary, agency, governor)] == [403] * 3
    overridden = submit(planner, page, "//*[@data-results]//form", {"reason": "ช่วยผู้ประสบภัย <b>"})
    assert overridden.location.startswith(office.url)

    office.play_to("committee_resolution")
    assert secretary.post(f"{office.url}/move", fields).status_code == 303
    resolution = page_of(secretary, f"/tasks/{office.task('committee_resolution').id}")
    page = page_of(planner, office.url)
    office.play_to("sign_submission")
    assert move(planner, page, "a", "1", headers=JSON).json["code"] == "ranking_sealed"
    assert not page_of(planner, office.url).xpath("//*[@data-move]")
    assert layout(page_of(agency, office.url)) == ""
    assert agency.get(f"{office.url}/sealed").status_code == 404
    task = page_of(governor, f"/tasks/{office.task('sign_submission').id}?detail=all")
    assert task.xpath("//tbody/@data-ranked") == list("dabcemn")
    assert task.xpath("//*[@data-severity='warning'][not(ancestor::details)]/*[@data-rules-overridden]")
    for summary in (resolution, task):
        assert "2 โครงการ รวม 2,000,000 บาท" in summary.xpath("string(//*[@data-facts]//*[@data-ministry-total])")

    office.play_to("record_letter")
    page = page_of(agency, office.url)
    assert page.xpath("//tbody/@data-ranked") == list("dabce")
    assert page.xpath("//*[@data-rule]/span/text()") == ["ช่วยผู้ประสบภัย <b>"]
    assert len(office.rows(FileRead, FileRead.person_id == "agency")) == 1

    office.receive(decided("central_team", "return", reason="ให้จัดลำดับใหม่"))
    move(planner, page_of(planner, office.url), "a", "1")
    assert order(office) == "adbce"
    assert page_of(agency, office.url).xpath("//tbody/@data-ranked") == list("dabce")


@pytest.mark.both_databases
def test_the_list_of_a_cycle_pages_filters_exports_and_hides_other_units(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False, serves="TH")) as office:
        url = submit_cycle(office, {"TH-55": 4, "TH-54": 8, "TH-90": 48})
        office.employ("nesdc", "nesdc@TH")
        office.employ("cluster", "cluster_office@NU2")
        nation = office.browser("nesdc")

        def count(browser, query=""):
            return int(page_of(browser, f"{url}?{query}").xpath("//@data-projects")[0])

        assert [count(office.browser(who)) for who in ("nesdc", "cluster", "planner", "agency")] == [60, 12, 4, 1]
        assert count(office.browser("planner"), "area=TH-90") == 0
        expected = {"area=NU2": 12, "part=1": 3, "outcome=Y2": 15, "outcome=unscreened": 15, "q=(8) เกษตร": 2, "q=_": 0}
        assert {query: count(nation, query) for query in expected} == expected
        page = page_of(nation, f"{url}?page=2")
        assert len(page.xpath("//main//tbody/tr")) == 10
        assert page.xpath("//main//dd/text()") == ["29,999,999.70", "30,000,000", "30,000,000.30", "30,000,000"]
        with office.engine.unit_of_work() as uow:
            plan_key = uow.session.scalars(select(Document.plan_key).filter_by(unit="TH-54")).one()
            project = Project(alignments=(Alignment(tree="strategy", node="ด้านที่ 1"),))
            money = tuple(Money(year=2029, satang=MILLION, source=source) for source in ("", "งบจังหวัด"))
            items = Item(uid="p1", body=project), Item(uid="a1", parent="p1", body=Activity(money=money))
            submit_content(uow, plan_key, items)
        lines = nation.get(f"{url}?format=csv").text.splitlines()
        assert len(lines) == 61
        assert lines[1].split(",")[5:8] == ["2000000.00", "1999999.98", "0.00"]
        assert lines[1].endswith(",1,2572,จังหวัด,งบจังหวัด,,ด้านที่ 1 ความมั่นคง,,,2000000.00,2000000.00,,")
        assert lines[4].split(",")[5:8] == ["2000000.00", "", ""]
        assert nation.get(f"{url}?format=xlsx").data.startswith(b"PK")


def test_a_move_to_the_same_rank_is_not_confirmed_as_a_move(office):
    browser = office.browser("planner")

    assert tone(browser, move(browser, page_of(browser, office.url), "a", "1")) == "due"


def test_a_total_below_the_advised_minimum_is_not_also_called_too_high(sqlite_url, tmp_path):
    with closing(ActionOffice(sqlite_url, tmp_path)) as office:
        add_projects(office, {"a": 310 * MILLION})  # The envelope is 300 million.
        page = page_of(office.browser("planner"), f"/action-plans/{office.document_id}/ranking")
    assert page.xpath("//*[@data-envelope-warning]")
    assert "โครงการสำรอง" in page.xpath("string(//*[@data-excess])")
