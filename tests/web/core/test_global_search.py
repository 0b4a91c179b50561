"""The search finds in the demo what each role may read, and nothing else."""

import datetime as dt
from functools import cache
from urllib.parse import urlencode

import pytest
from lxml import html
from sqlalchemy import select, update

from saanphaen.engine import Actor
from saanphaen.web.administration.privacy.anonymisation import anonymise
from saanphaen.web.administration.privacy.person import named_subject
from saanphaen.web.core.help import guide
from saanphaen.web.core.search.excerpts import Highlighter
from saanphaen.web.core.search.sources import GROUPS
from saanphaen.workflows.core.search.indexing import build_index_row, insert_entries
from saanphaen.workflows.core.search.models import SearchEntry
from saanphaen.workflows.core.search.sources import IndexableEntry
from saanphaen.workflows.core.search.terms import SearchTerms
from saanphaen.workflows.install import search_indexer
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.roles import ROLES
from saanphaen.workflows.participation.committees.models import Meeting
from saanphaen.workflows.plans.models import Consultation, Document, Opinion
from saanphaen.workflows.plans.search.content import ReadableContent
from saanphaen.workflows.simulation.demo.english import translate_text
from saanphaen.workflows.simulation.replay.people import agency_position
from tests.support.simulation.demo import demo_app
from tests.support.web import new_browser

PLANNER = "province_strategy@TH-52"
NEIGHBOUR = "province_strategy@TH-51"
ADMIN = "system_admin@TH"
QUERIES = {
    "pages": "holidays",
    "projects": "lampang",
    "plans": "lampang",
    "offices": "lampang",
    "figures": "lampang",
    "letters": "letter",
    "meetings": "lampang",
    "agreements": "lampang",
    "tasks": "ลำปาง",
    "opinions": "lamphun",
    "processes": "provincial",
    "cases": "ลำปาง",
    "help": "password",
}


class Site:
    def __init__(self, app):
        self.app = app
        self.engine = app.extensions["saanphaen"].engine
        self.browser = cache(self._sign_in)
        with self.engine.reading() as read:
            holdings = read.session.scalars(select(PositionAppointment).where(PositionAppointment.valid_to.is_(None)))
            self.holders = {holding.position: holding.person_id for holding in holdings}

    def _sign_in(self, position):
        browser = new_browser(self.app)
        assert browser.post("/demo/switch", {"person": self.holders[position], "capacity": position}).status_code == 303
        return browser

    def position_of(self, role):
        positions = (position for position in self.holders if position.startswith(f"{role}@"))
        return max(positions, key=lambda position: "TH-52" in position)

    def page(self, position, query, group=""):
        answer = self.browser(position).get(f"/search?{urlencode({'q': query, 'group': group, 'part': 'results'})}")
        assert answer.status_code == 200
        return html.document_fromstring(answer.text)

    def links(self, position, query, group=""):
        return self.page(position, query, group).xpath("//a[@data-result]/@href")

    def opens(self, position, url):
        answer = self.browser(position).get(url.partition("#")[0])
        return answer.status_code < 400

    def add_opinion(self, text, **columns):
        with self.engine.unit_of_work() as uow:
            round_id = uow.session.scalar(select(Consultation.id).join(Document).where(Document.unit == "TH-52"))
            values = {"sector": "civil", "speaker": "", "on_what": "", "reason": "", "channel": "meeting"} | columns
            uow.session.add(Opinion(consultation_id=round_id, text=text, given_at=uow.now, **values))
        search_indexer(self.engine, translate_text).run_due()

    def is_indexed(self, word):
        with self.engine.reading() as read:
            return bool(read.session.scalar(select(SearchEntry.id).where(SearchEntry.words.contains(word))))


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with demo_app(tmp_path_factory) as app:
        yield Site(app)


def by_page(site, links):
    """Keep one link for each endpoint, plan and file."""
    routes = site.app.url_map.bind("")
    samples = {}
    for link in links:
        endpoint, values = routes.match(link.partition("?")[0].partition("#")[0])
        samples[endpoint, values.get("cycle"), values.get("unit", "")[:5], values.get("file_id")] = link
    return samples.values()


@pytest.mark.parametrize("group", GROUPS)
def test_every_role_can_open_what_it_finds(site, group):
    found = {}
    for position in (*map(site.position_of, ROLES), NEIGHBOUR):
        found[position] = by_page(site, site.links(position, QUERIES[group], group))
        assert [link for link in found[position] if not site.opens(position, link)] == [], position
    assert any(found.values())


@pytest.mark.parametrize("group", ["figures", "meetings", "agreements", "cases", "pages"])
def test_a_role_that_does_not_find_a_record_cannot_open_it(site, group):
    link = site.links(ADMIN, QUERIES[group], group)[0]
    for position in (*map(site.position_of, ROLES), NEIGHBOUR):
        assert link in site.links(position, QUERIES[group], group) or not site.opens(position, link), position


def test_a_draft_is_found_by_its_unit_and_in_part_by_an_assigned_office(site):
    def drafts(position):
        return {link for link in site.links(position, "แม่ฮ่องสอน เกษตร", "plans") if "/TH-58/content/" in link}

    assigned = drafts(agency_position("TH-58"))
    assert set() < assigned < drafts("province_strategy@TH-58")
    assert all(site.opens(agency_position("TH-58"), link) for link in assigned)
    assert not any(map(drafts, (ADMIN, PLANNER, "nesdc@TH", "local_government@TH-58-PAO")))


def test_a_partner_finds_the_invitation_but_not_the_minutes(site):
    partner = agency_position("TH-51")

    assert site.links(partner, "ลพ ๐๐๑๗.๒/ว๘๑๒", "letters")
    assert site.links(NEIGHBOUR, "รายงานการประชุม", "letters")
    assert site.links(partner, "รายงานการประชุม", "letters") == []


def test_people_of_another_province_are_not_found(site):
    def finds(position):
        return bool(site.page(position, "ผู้ว่าราชการจังหวัดลำปาง", "offices").xpath("//*[@data-result]"))

    assert [finds(position) for position in (PLANNER, ADMIN, NEIGHBOUR)] == [True, True, False]


def test_masked_words_are_neither_found_nor_counted_nor_shown(site):
    partner = agency_position("TH-52")
    search_indexer(site.engine, translate_text).run_due()  # A backlog would add a notice to the page.
    before = site.page(partner, "ดอยงาม").text_content()
    site.add_opinion("นายบุญเหลือ ดอยงาม ขอกังหันลม โทร 0812345678", speaker="นายบุญเหลือ ดอยงาม")

    shown = site.page(partner, "กังหันลม").text_content()
    assert "ขอกังหันลม" in shown
    assert "ดอยงาม" not in shown
    assert "5678" not in shown
    assert site.page(partner, "ดอยงาม").text_content() == before
    assert site.links(PLANNER, "ดอยงาม")
    assert not site.is_indexed("0812345678")


def test_only_the_unit_and_auditors_find_a_held_opinion(site):
    site.add_opinion("กระเช้าลอยฟ้า", state="held")
    site.add_opinion("เรือดำน้ำ", channel="site")
    positions = list(map(site.position_of, ROLES))

    finders = {position for position in positions if site.links(position, "กระเช้าลอยฟ้า", "opinions")}

    assert finders == {position for position in positions if position.endswith("@TH-52")} | {"auditor@TH"}
    assert site.links(agency_position("TH-52"), "เรือดำน้ำ") == []
    (link,) = site.links(PLANNER, "เรือดำน้ำ")
    assert site.browser(PLANNER).get(link).text.count("data-opinion=") == 1


def test_withdrawal_and_anonymisation_remove_entries_at_once(site):
    site.add_opinion("หอดูดาว")
    site.add_opinion("Somsak Invented wants a zipline")
    assert (site.is_indexed("หอดูดาว"), site.is_indexed("somsak")) == (True, True)

    with site.engine.unit_of_work(Actor(site.holders[ADMIN], capacity=ADMIN)) as uow:
        uow.session.execute(update(Opinion).filter_by(text="หอดูดาว").values(state="withdrawn"))
        anonymise(uow, named_subject("Somsak Invented"), reason="on request")

    assert (site.is_indexed("หอดูดาว"), site.is_indexed("somsak")) == (False, False)
    search_indexer(site.engine, translate_text).run_due()
    assert [site.is_indexed(word) for word in ("หอดูดาว", "somsak", "zipline")] == [False, False, True]


def test_markup_in_a_record_is_shown_as_text(site):
    site.add_opinion("<b>kayak</b>")

    page = site.page(PLANNER, "kayak")

    assert page.xpath("//b") == []
    assert page.xpath("//mark")[0].text == "kayak"


@pytest.mark.parametrize("query", ["holiday", "วันหยุด", '"วันหยุด"', ";yosp6f", "้นสรกฟั", "วัน\u200bหยุด*"])
def test_a_page_is_found_in_either_language_and_keyboard_layout(site, query):
    assert "/holidays" in site.links(ADMIN, query)


@pytest.mark.parametrize(
    ("query", "message"),
    [
        ("", "ค้นหาแผน"),
        ("ก", "อย่างน้อย 2 ตัวอักษร"),
        ('%"_', "อย่างน้อย 2 ตัวอักษร"),
        ("ปร", "3 ตัวอักษรขึ้นไป"),
        ("ยาว" * 100, "เฉพาะส่วนต้น"),
        ("9" * 40, "ไม่พบ"),
        ("' OR 1=1 --", "ไม่พบ"),
        ("qq\x00qq", "ไม่พบ"),
    ],
)
def test_an_odd_search_gets_a_message(site, query, message):
    assert message in site.page(ADMIN, query).xpath("string(//*[@data-summary])")


@pytest.mark.parametrize(
    ("position", "query", "endpoint"),
    [
        (ADMIN, "backup status", "operations.health"),
        (ADMIN, "add a user", "staffing.new_member"),
        (ADMIN, "SMTP", "deliveries.index"),
        (ADMIN, "Kongphop", "staffing.person"),
        (PLANNER, "หัวหนังสือ", "documents.letterhead"),
        (PLANNER, "merge offices", "stakeholders.merge"),
        (PLANNER, "chapter editor", "writing.index"),
        (PLANNER, "out of office", "staffing.away"),
        (PLANNER, "late projects", "budget.projects"),
        (PLANNER, "Population", "data.measure"),
        (PLANNER, "GPP", "data.measure"),
        (PLANNER, "MOU", "partnerships.show"),
        (PLANNER, "2028 plan", "plans.plan"),
        (NEIGHBOUR, "ประชุมรับฟัง", "invitations.show"),
        (PLANNER, "the data catalogue", "data.index"),
        (PLANNER, "action plan", "ranking.show"),
        (PLANNER, "minutes", "committees.show"),
        (PLANNER, "รายงานการประชุม", "committees.show"),
        (PLANNER, "from request to allotment", "budget.overview"),
        (PLANNER, "number plates", "budget.projects"),
        ("governor@TH-52", "budget", "monitoring.summary"),
        ("governor@TH-52", "โครงการสำรอง", "budget.projects"),
        ("governor@TH-52", "งานเกินกำหนด", "deadlines.index"),
        (ADMIN, "roles and positions", "processes.roles"),
        (ADMIN, "legal review", "processes.draft"),
        (ADMIN, "กระบวนการรับฟังความคิดเห็น", "processes.version"),
        ("nesdc@TH", "project results", "monitoring.index"),
        ("nesdc@TH", "cluster plans", "plans.index"),
        (PLANNER, "project results", "evaluation.year"),
        (ADMIN, "tweak outgoing mail settings", "deliveries.index"),
        (ADMIN, "อยากตั้งค่าอีเมล", "deliveries.index"),
        ("nesdc@TH", "Lampang budget request", "budget.overview"),
        (ADMIN, "erase name", "privacy.index"),
        (PLANNER, "leftover money", "budget.projects"),
        (ADMIN, "locked out", "users.index"),
        (PLANNER, "record project visit", "budget.projects"),
        (PLANNER, "move money between projects", "project_changes.new"),
        ("nesdc@TH", "policy criteria", "action_rules.tables"),
    ],
)
def test_everyday_words_lead_to_their_page(site, position, query, endpoint):
    routes = site.app.url_map.bind("")
    paths = (link.partition("?")[0].partition("#")[0] for link in site.links(position, query))

    assert endpoint in {routes.match(path)[0] for path in paths}


@pytest.mark.parametrize("role", ["province_strategy", "governor", "cluster_office", "cluster_head", "system_admin"])
def test_every_offered_page_opens(site, role, monkeypatch):
    position = site.position_of(role)
    with monkeypatch.context() as patch:
        patch.setattr(SearchTerms, "match", lambda *_: True)
        patch.setattr("saanphaen.web.core.search.views._PAGE_SIZE", 200)
        links = site.links(position, "everything", "pages")

    assert len(links) > 30
    assert [link for link in links if not site.opens(position, link)] == []


@pytest.mark.parametrize(
    ("query", "ending"),
    [
        ("import people Excel", "/people/import"),
        ("import staff list", "/people/import"),
        ("calendar phone", "#feed"),
        ("invited never signed in", "?show=invited"),
        ("plans sent back", "?tab=returns"),
        ("rework", "?tab=returns"),
    ],
)
def test_a_view_or_form_is_a_result_of_its_own(site, query, ending):
    assert any(link.endswith(ending) for link in site.links(ADMIN, query))


@pytest.mark.parametrize(
    ("position", "query", "wanted"),
    [
        (ADMIN, "rollback", "/help/change-process"),
        (ADMIN, "rolback", "/help/change-process"),  # codespell:ignore
        (ADMIN, "add approval step", "/help/change-process"),
        (PLANNER, "withdraw request", "/help/taking-back"),
        (PLANNER, "how do I change the language?", "#language"),
        (PLANNER, "คืนเงินเหลือจ่ายยังไง", "?for=leftover"),
    ],
)
def test_everyday_words_have_their_answer_among_the_first_three_results(site, position, query, wanted):
    assert any(link.endswith(wanted) for link in site.links(position, query)[:3])


@pytest.mark.parametrize("query", ["Who is the governor?", "ใครเป็นผู้ว่า", "ผู้ว่าราชการจังหวัดคือใครครับ"])
def test_a_question_about_a_position_finds_its_holder(site, query):
    results = site.page(PLANNER, query).xpath("//*[@data-result]")[:3]

    assert any("ผู้ว่าราชการจังหวัดลำปาง" in result.text_content().replace("รองผู้ว่า", "") for result in results)


@pytest.mark.parametrize(
    ("query", "form"),
    [
        ("Release leftover money", "/leftover"),
        ("Record a site visit", "/visits/new"),
        ("Record a contract", "/contracts/new"),
        ("Years and planned end", "/schedule"),
    ],
)
def test_an_action_on_a_project_leads_to_its_form(site, query, form):
    url = site.links(PLANNER, query)[0]

    def choices(position):
        return html.fromstring(site.browser(position).get(url).text).xpath("//ul[@class='places']//a/@href")

    first, *_others = choices(PLANNER)
    assert first.endswith(form)
    assert site.opens(PLANNER, first)
    assert choices("auditor@TH") == []
    assert (url in site.links("governor@TH-52", query)) == (form == "/visits/new")


def test_the_closest_pages_are_offered_beside_records(site):
    site.add_opinion("zeppelin calendar subscription")

    assert site.links(PLANNER, "zeppelin calendar subscription", "opinions")
    assert any(link.endswith("#feed") for link in site.links(PLANNER, "zeppelin calendar subscription"))


def test_the_national_staff_page_leads_to_the_import_of_a_province(site):
    assert 'href="/people/import"' in site.browser(ADMIN).get("/offices/TH").text
    assert 'href="/people/import/TH-52"' in site.browser(ADMIN).get("/people/import").text


def test_the_title_of_a_help_page_leads_to_it_first(site):
    assert site.links(PLANNER, "Find anything")[0] == "/help/search"


def test_only_administrators_find_process_drafts(site):
    for position in (PLANNER, "auditor@TH"):
        assert [link for link in site.links(position, "legal review", "processes") if "/drafts/" in link] == []


def test_help_names_the_same_existing_pages_in_both_languages(site):
    for slug, page in guide.pages("en").items():
        assert page.endpoints == guide.pages("th")[slug].endpoints <= site.app.view_functions.keys(), slug


@pytest.mark.parametrize("group", ["tasks", "plans"])
def test_a_year_is_found_in_either_era(site, group):
    found = set(site.links(PLANNER, "2571", group))

    assert found
    assert found <= set(site.links(PLANNER, "2028", group))


@pytest.mark.parametrize("url", ["/tasks", "/plans"])
def test_a_list_is_searched_by_a_common_era_year(site, url):
    def text(query):
        return html.fromstring(site.browser(PLANNER).get(f"{url}?q={query}").text).text_content()

    assert text("2028").count("2571") > text("2098").count("2571")


def test_english_finds_the_same_opinions_as_thai(site):
    for columns in ({}, {"state": "held"}, {"channel": "site"}):
        site.add_opinion("สร้างแนวกันไฟป่าชุมชน", **columns)

    for position, count in ((PLANNER, 3), (agency_position("TH-52"), 1), (NEIGHBOUR, 0)):
        english = site.links(position, "lampang build community firebreaks", "opinions")
        assert english == site.links(position, "ลำปาง สร้างแนวกันไฟป่าชุมชน", "opinions")
        assert len(english) == count


def test_thai_without_spaces_finds_its_parts(site):
    site.add_opinion("ขอฝายที่อำเภอสันติสุข")

    assert len(site.links(PLANNER, "ฝายสันติสุข", "opinions")) == 1


def test_known_thai_words_are_split_without_a_search_for_typing_errors(site, monkeypatch):
    monkeypatch.delattr("saanphaen.web.core.search.spelling.similar_texts")

    assert site.links(PLANNER, "แผนลำปาง") == site.links(PLANNER, "แผน ลำปาง")


@pytest.mark.parametrize("query", ["ข้อมูลประชากร", "สถิติประชากร", "population data"])
def test_a_statistic_is_found_despite_a_word_for_data(site, query):
    assert site.links(PLANNER, "จำนวนประชากร", "figures")[0] in site.links(PLANNER, query)[:3]


def test_a_letter_is_found_by_the_name_on_its_page(site):
    assert "รายงานการประชุมปรึกษาหารือ" in site.page(NEIGHBOUR, "ประชุมปรึกษาหารือ", "letters").text_content()


def test_a_postponed_meeting_is_found_by_its_new_date(site):
    with site.engine.unit_of_work() as uow:
        uow.session.scalars(select(Meeting)).first().day = dt.date(2031, 6, 16)
    search_indexer(site.engine, translate_text).run_due()

    for query in ("16 มิถุนายน 2574", "16 มิ.ย. 74", "16 June 2031", "16/6/2574", "2031-06-16"):
        assert len(site.links(ADMIN, query, "meetings")) == 1, query


def test_a_plan_has_the_status_of_its_page(site):
    results = site.page(ADMIN, "FY2571-NEW", "plans").xpath("//a[@data-result][starts-with(@href, '/plans/')]")

    assert results
    for result in results:
        page = html.fromstring(site.browser(ADMIN).get(result.get("href")).text)
        assert result.find_class("chip")[0].text == page.xpath("normalize-space(//*[@data-plan-standing])")


def test_an_activity_named_like_its_project_is_listed_only_if_the_project_is_not(site):
    parts = (("project", "โครงการทางเดินไม้", ""), ("activity", "ทางเดินไม้", "ริมบึง"))
    entries = (
        IndexableEntry(record=0, category="draft_project", scope=0, kind=kind, title=title, text=text)
        for kind, title, text in parts
    )
    with site.engine.unit_of_work() as uow:
        insert_entries(uow.session, [build_index_row("draft", entry) for entry in entries])

        for query, kind in (("ทางเดินไม้", "project"), ("ริมบึง", "activity")):
            hits = ReadableContent([0], [], {}).find(uow.session, SearchTerms.parse(query), "project", limit=5)
            assert [hit.kind for hit in hits] == [kind]


def test_an_acronym_matches_only_as_a_whole_word(site):
    site.add_opinion("The amount for the mountain road")

    assert site.links(PLANNER, "MOU", "opinions") == []


@pytest.mark.parametrize(
    ("position", "typed", "meant"),
    [
        (PLANNER, "ceramcs", "ceramics"),
        (PLANNER, "Lampnag", "lampang"),
        (PLANNER, "เซรามิค", "เซรามิก"),
        (PLANNER, "ท่องเทียว ลำปาง", "ท่องเที่ยว ลำปาง"),
        (PLANNER, "งบประมาน", "งบประมาณ"),
        (PLANNER, "โครงการเซรามิค", "โครงการ เซรามิก"),
        (PLANNER, "แหล่งนำ", "แหล่งน้ำ"),
        (PLANNER, "ลำปางง", "ลำปาง"),
        (ADMIN, "holliday", "holiday"),  # codespell:ignore
        (ADMIN, "Kongpohp", "kongphop"),
    ],
)
def test_a_typing_error_finds_the_same_and_the_page_says_so(site, position, typed, meant):
    page = site.page(position, typed)

    assert f"“{meant}”" in page.xpath("string(//*[@data-summary])")
    assert page.xpath("//a[@data-result]/@href") == site.links(position, meant)


def test_a_correction_reveals_no_hidden_masked_or_erased_word(site):
    partner = agency_position("TH-52")
    site.add_opinion("Wanida Quillfeather wants a velodrome", speaker="Wanida Quillfeather")

    def corrects(position, typed, meant):
        return meant in site.page(position, typed).text_content().lower()

    readers = (PLANNER, partner, NEIGHBOUR)
    assert [corrects(reader, "velodorme", "velodrome") for reader in readers] == [True, True, False]
    assert [corrects(reader, "quilfeather", "quillfeather") for reader in readers] == [True, False, False]
    with site.engine.unit_of_work(Actor(site.holders[ADMIN], capacity=ADMIN)) as uow:
        anonymise(uow, named_subject("Wanida Quillfeather"), reason="on request")
    assert not corrects(PLANNER, "quilfeather", "quillfeather")


def test_a_project_appears_once_with_its_own_status_and_links_to_its_plans(site):
    page = site.page(PLANNER, "เซรามิก", "projects")
    titles = [title.text_content() for title in page.find_class("search-title")]
    copies = page.xpath("//a[@data-copy]/@href")
    funded = page.xpath("//a[@data-result][*[contains(@class, 'chip')]]")[0]
    own_page = html.fromstring(site.browser(PLANNER).get(funded.get("href")).text)

    assert titles.count("โครงการยกระดับเซรามิกลำปางด้วยเตาเผาประหยัดพลังงาน") == 1
    assert copies
    assert all(site.opens(PLANNER, link) for link in by_page(site, copies))
    assert funded.find_class("chip")[0].text == own_page.xpath("normalize-space(//*[@data-status])")


@pytest.mark.parametrize(
    ("query", "title"),
    [
        ("pottery kiln project", "เตาเผา"),
        ("ซ่อมถนนป่าเหมี้ยง", "บ้านป่าเหมี้ยง"),
        ("นักท่องเที่ยวมากี่คน", "จำนวนผู้เยี่ยมเยือน"),
        ("how many people are out of work", "อัตราการว่างงาน"),
        ("Lampang five year plan", "แผนพัฒนาจังหวัดลำปาง"),
        ("นัดวันประชุม", "กำหนดวันประชุม"),
    ],
)
def test_a_record_is_found_despite_extra_or_everyday_words(site, query, title):
    assert any(title in found.text_content() for found in site.page(PLANNER, query).find_class("search-title")[:3])


def test_a_search_is_shortened_only_to_readable_titles(site):
    def summary(position):
        return site.page(position, "wobbly hotspots").xpath("normalize-space(//*[@data-summary])")

    assert "“hotspot” " in summary(PLANNER)
    assert "“hotspot”" not in summary("local_government@TH-58-PAO")


def test_a_correction_does_not_begin_inside_a_word(site):
    assert "“นดวัน" not in site.page(PLANNER, "นวดวันประชุม").text_content()


def test_a_single_letter_is_marked_only_as_a_word():
    assert Highlighter(SearchTerms.parse("a I")).excerpt("Aid a plan", 50) == "Aid <mark>a</mark> plan"


def test_an_everyday_word_is_not_corrected_to_another_word(site):
    page = site.page(PLANNER, "เซ็นแผนยังไง")

    assert "เป็นแผน" not in page.xpath("string(//*[@data-summary])")
    assert any(link.startswith("/help/sign") for link in page.xpath("//a[@data-result]/@href")[:3])


@pytest.mark.parametrize("position", [ADMIN, PLANNER, "province_committee@TH-52"])
def test_a_person_links_to_a_page_that_names_them(site, position):
    person = site.page(position, "ผู้ว่าราชการจังหวัดลำปาง", "offices").xpath("//a[@data-result]")[0]

    assert person.find_class("search-title")[0].text_content() in site.browser(position).get(person.get("href")).text
