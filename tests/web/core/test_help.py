"""The user guide is open to everybody, complete in both languages and consistent with the interface."""

import re
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from urllib.parse import urljoin

import pytest
from lxml import etree, html

from saanphaen.web.core.help import guide
from saanphaen.web.core.help.task_guides import guide_url
from saanphaen.web.core.http.preferences import LANGUAGES
from saanphaen.web.release.translations import catalogue_files, read_catalogue
from saanphaen.workflows.organization.roles import ROLES
from saanphaen.workflows.organization.translations.catalogue import SHIPPED_CATALOGUE
from saanphaen.workflows.organization.translations.sources import source_texts
from tests.support.web import PASSWORD, Office, new_browser

ROOT = guide.PAGES.parents[3]
DEFINITIONS = ROOT / "workflows" / "processes" / "definitions"
PLANNERS = ["province_strategy", "cluster_office"]
OFFICES = ["agency", "district_office", "local_government"]
ROLES_BY_VARIABLE = {
    "secretariat": PLANNERS,
    "convener": ["governor", "cluster_head"],
    "signer": ["governor", "cluster_head"],
    "committee_secretary": ["province_committee", "cluster_committee"],
    "organisers": ["province_committee", "cluster_committee"],  # planners only stand in for them
    "recorders": PLANNERS,
    "committee_position": ["province_committee", "cluster_committee"],
    "regional_position": ["regional_subcommittee"],
    "national_position": ["policy_committee"],
    "requester": OFFICES,
    "position": OFFICES,
    "participant": [*OFFICES, "civil_society", "business"],
}


def shipped_tasks():
    for path in (*DEFINITIONS.glob("*.bpmn"), *DEFINITIONS.glob("parts/*.bpmn")):
        for task in etree.parse(path).iterfind(".//{*}userTask[@name]"):
            first_word = re.search(r"\w+", task.xpath(".//@candidateGroups")[0])[0]
            yield task.get("name"), ROLES_BY_VARIABLE.get(first_word, [first_word])


def labels(page):
    return [" ".join(text.split()) for text in html.fromstring(page.body).xpath("//strong/text()")]


def listed(response):
    return html.fromstring(response.text).xpath("//ul[@class='places']//a/@href")


def visitor(office, language):
    browser = new_browser(office.app)
    browser.post("/preferences/language", {"language": language})
    return browser


@pytest.mark.parametrize("language", LANGUAGES)
def test_a_visitor_reads_every_page_and_its_links_resolve(office, language):
    browser = visitor(office, language)
    files = {f"/help/{path.stem}": path for path in (guide.PAGES / language).iterdir()}

    assert 'href="/help"' in browser.get("/sign-in").text
    assert sorted(listed(browser.get("/help"))) == sorted(files)
    for url, path in files.items():
        (article,) = html.fromstring(browser.get(url).text).xpath("//article")
        assert f"\n# {article.xpath('string(//h1)')}\n" in path.read_text("utf-8")
        assert {urljoin(url, link) for link in article.xpath(".//a/@href")} <= files.keys(), url
        assert not re.search(r"\*|\]\(", article.text_content()), f"{url} shows Markdown syntax"


def test_both_languages_have_the_same_pages_steps_and_links():
    def outline(page):
        return page.slug, page.section, page.roles, page.tasks, re.findall("<img|<[^>]+>", page.body)

    assert list(map(outline, guide.pages("th").values())) == list(map(outline, guide.pages("en").values()))


@pytest.mark.parametrize("language", LANGUAGES)
def test_the_manuals_contents_link_to_every_page_by_its_title(language):
    contents = (ROOT / "docs" / "user-guide" / f"{language}.md").read_text("utf-8")
    links = re.findall(rf"\[(.+)\]\(../../web/core/help/pages/{language}/(.+)\.md\)", contents)

    assert set(links) >= {(page.title, page.slug) for page in guide.pages(language).values()}


@pytest.mark.parametrize("language", LANGUAGES)
def test_pictures_are_small_described_and_in_the_readers_language(office, language):
    files = sorted((ROOT / "web" / "static" / "help" / language).iterdir())
    pages = guide.pages(language)

    assert len(files) >= 10
    assert {file.stem for file in files} == {slug for slug, page in pages.items() if "<img" in page.body}
    for file in files:
        (picture,) = html.fromstring(pages[file.stem].body).iter("img")
        assert picture.get("alt")
        with office.app.test_client().get(urljoin(f"/help/{file.stem}", picture.get("src"))) as response:
            assert response.data == file.read_bytes()
            assert len(response.data) < 100_000
            assert not response.cache_control.max_age


def test_every_role_has_one_page_that_links_to_its_tasks():
    pages = [(role, page) for page in guide.pages("th").values() if page.section == "roles" for role in page.roles]
    named = {(role, label) for role, page in pages for label in html.fromstring(page.body).xpath("//a/strong/text()")}
    tasks = {(role, name) for name, roles in shipped_tasks() for role in roles}

    assert sorted(role for role, _page in pages) == sorted(ROLES)
    assert len(tasks) > 50
    assert tasks - named == set()


def test_every_shipped_task_has_one_how_to_and_other_tasks_get_the_general_one(office):
    steps = [
        (process.get("id"), task.get("id"))
        for path in (*DEFINITIONS.glob("*.bpmn"), *DEFINITIONS.glob("parts/*.bpmn"))
        for process in etree.parse(path).iter("{*}process")
        for task in process.iterfind(".//{*}userTask[@id]")
    ]
    explained = [task for page in guide.pages("th").values() if "<ol>" in page.body for task in page.tasks]

    assert sorted(explained) == sorted(map("/".join, steps))
    with office.app.test_request_context():
        assert "/help/tasks" not in {guide_url(*step) for step in steps}
        assert guide_url("cluster-plan", "sign_submission") == "/help/sign"
        assert guide_url("provincial-plan", "legal_check") == guide_url("leave", "draft") == "/help/tasks"


def test_every_quoted_label_is_in_the_interface_with_that_translation():
    known = {(message.string, message.id) for path in catalogue_files() for message in read_catalogue(path)}
    known |= {(name, SHIPPED_CATALOGUE.find(name)) for name, _roles in shipped_tasks()}
    for path in DEFINITIONS.rglob("*.bpmn"):
        for expression in etree.parse(path).xpath("//@*[local-name() = 'taskName']"):
            known |= {(name, SHIPPED_CATALOGUE.find(name)) for name in re.findall(r'"([^"]*)"', expression)}
    forms = {path.name: path.read_bytes() for path in DEFINITIONS.rglob("*.form")}
    known |= {(text, SHIPPED_CATALOGUE.find(text)) for text in source_texts(forms)}
    quoted = [
        (slug, pair)
        for slug, page in guide.pages("th").items()
        for pair in zip(labels(page), labels(guide.pages("en")[slug]), strict=True)
    ]

    assert len(quoted) > 200
    assert [(slug, pair) for slug, pair in quoted if pair not in known] == []


def test_the_index_opens_on_the_users_own_role_and_folds_the_rest(office):
    page = html.fromstring(office.browser("admin").get("/help").text)

    assert page.xpath("//article/h2/text()") == [guide.pages("th")["role-administrator"].title]
    links = {urljoin("/help", link) for link in page.xpath("//article//a/@href")}
    assert "/help/accounts" in links
    assert links <= set(page.xpath("//main//details[not(@open)]//a/@href"))


def test_a_user_who_must_set_up_two_factor_authentication_can_read_how(sqlite_url):
    with closing(Office(sqlite_url)) as office:
        browser = office.browser()
        browser.post("/sign-in", {"login": "admin", "password": PASSWORD})
        response = browser.get("/help/two-factor")

        assert (browser.get("/").status_code, response.status_code) == (303, 200)
        assert 'class="rail"' not in response.text


@pytest.mark.parametrize(
    ("language", "query", "first"),
    [
        ("th", "ลืมรหัสผ่าน", "sign-in"),
        ("th", "นําเข้า โครงการ", "import-projects"),
        ("th", "จ.๑", "plan-book"),
        ("en", "HOLIDAY", "holidays"),
    ],
)
def test_search_puts_the_best_page_first(office, language, query, first):
    assert listed(visitor(office, language).get("/help", query_string={"q": query}))[0] == f"/help/{first}"


@pytest.mark.parametrize("query", ["แผน zzz", '"><b>bold', "ก" * 500], ids=["one word missing", "markup", "long"])
def test_a_search_without_results_says_so_and_keeps_the_query(office, query):
    response = office.browser().get("/help", query_string={"q": query})

    assert "ไม่พบคำนี้ในคู่มือ" in response.text
    assert html.fromstring(response.text).xpath("//main//input[@name='q']/@value") == [query[:100]]


def test_the_public_site_shows_the_citizens_page_without_a_cookie(office):
    response = office.browser().get("/p/help")

    assert "วิธีส่งความเห็น" in response.text
    assert "Set-Cookie" not in response.headers
    assert html.fromstring(response.text).xpath("//main//a") == []


@pytest.mark.parametrize(
    ("text", "missing"), [("# Title\n\nSummary.\n", "section"), ("---\nsection: roles\n---\n# Title\n", "summary")]
)
def test_a_malformed_file_is_named_with_what_it_lacks(tmp_path, text, missing):
    (tmp_path / "new.md").write_text(text)

    with pytest.raises(ValueError, match=f"new.md: .*{missing}"):
        guide.read_page(tmp_path / "new.md")


def test_simultaneous_first_requests_parse_each_page_once(monkeypatch, tmp_path):
    monkeypatch.setattr(guide, "INDEXES", tmp_path)
    parsed, read_page = [], guide.read_page
    monkeypatch.setattr(guide, "read_page", lambda path: parsed.append(path) or read_page(path))
    guide._read_pages.cache_clear()

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(guide.pages, ["th", "en", "th", "en"]))

    assert sorted(parsed) == sorted(guide.PAGES.glob("*/*.md"))
