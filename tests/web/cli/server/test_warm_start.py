"""A new web process finds its templates compiled and its guide indexed, and never uses outdated ones."""

from __future__ import annotations

import re
import shutil
from contextlib import closing
from functools import wraps

import pytest
from jinja2 import DictLoader, Environment, pass_context
from sqlalchemy import select

from saanphaen.engine import sqlite3
from saanphaen.web.cli.prebuild import prebuild
from saanphaen.web.cli.serve.warm_up import warm_up
from saanphaen.web.core.composition import PREFETCH_HEADER, reading
from saanphaen.web.core.help import guide
from saanphaen.web.core.runtime.compiled_templates import CompiledTemplates, compile_templates
from saanphaen.web.plans.attachments.integrity_alerts import report_broken_seal
from saanphaen.web.simulation.demo.people import PLANNER
from saanphaen.workflows.plans.models import Document, PlanFile
from tests.support.environment.captured_logs import capture_logs
from tests.support.simulation.demo import demo_app
from tests.support.web import new_browser

PLAN = "FY2571-NEW/TH-52"


@pytest.fixture(scope="module")
def app(tmp_path_factory):
    with demo_app(tmp_path_factory) as app:
        yield app


@pytest.fixture
def planner(app):
    browser = new_browser(app)
    browser.post("/demo/switch", {"person": PLANNER, "language": "th"})
    return browser


@pytest.fixture
def compiled(monkeypatch):
    """The names of the templates that any environment compiles from now on."""
    names, compile_source = [], Environment.compile

    def noting(self, source, name=None, *more, **options):
        names.append(name)
        return compile_source(self, source, name, *more, **options)

    monkeypatch.setattr(Environment, "compile", noting)
    return names


@pytest.fixture
def data_version(app):
    """A function whose result changes whenever anything is committed to the database."""
    with closing(sqlite3.connect(app.extensions["saanphaen"].settings.data_dir / "demo.db")) as observer:
        yield lambda: observer.execute("PRAGMA data_version").fetchone()


def first_task(browser):
    return re.search(r'href="([^"]+)" data-task-link', browser.get("/tasks").text)[1]


def test_the_first_task_page_compiles_no_template_and_parses_no_guide(app, planner, compiled, monkeypatch):
    prebuild()  # it has nothing to do after `make setup`
    task = first_task(planner)
    monkeypatch.setattr(app.jinja_env, "bytecode_cache", CompiledTemplates())
    monkeypatch.setattr(guide, "read_page", lambda path: pytest.fail(f"{path} was parsed"))
    app.jinja_env.cache.clear()
    guide._read_pages.cache_clear()
    compiled.clear()

    assert planner.client.get(task).status_code == 200
    assert len(app.jinja_env.cache) > 20
    assert compiled == []


def test_warming_up_loads_the_task_page_and_changes_nothing(app, data_version):
    before = data_version()
    app.jinja_env.cache.clear()

    with capture_logs() as logged:
        warm_up(app)

    assert {"tasks/task.html", "base.html"} <= {template.name for template in app.jinja_env.cache.values()}
    assert (data_version(), logged) == (before, [])


def test_a_page_that_fails_does_not_keep_the_server_from_starting(app, monkeypatch):
    monkeypatch.setitem(app.view_functions, "tasks.show", lambda **_: 1 / 0)

    with capture_logs() as logged:
        warm_up(app)

    assert {line["event"] for line in logged} == {"warm_up_skipped"}


def test_a_prefetch_gets_a_task_but_no_page_that_records_a_read(app, planner, data_version):
    with app.extensions["saanphaen"].engine.reading() as read:
        of_lampang = select(PlanFile.id).join(Document, PlanFile.document_id == Document.id)
        file_id = read.session.scalar(of_lampang.where(Document.plan_key == PLAN, PlanFile.role == "content"))
    prefetch, task, edition = {PREFETCH_HEADER: "1"}, first_task(planner), f"/plans/{PLAN}/files/{file_id}/content"
    before = data_version()

    assert planner.client.get(task, headers=prefetch).status_code == 200
    refused = planner.get(edition, headers=prefetch)
    assert (refused.status_code, refused.data, data_version()) == (204, b"", before)
    assert planner.get(edition).status_code == 200
    assert data_version() != before


def test_a_prefetch_that_meets_a_broken_seal_leaves_the_alarm_to_the_click(app, planner, data_version, monkeypatch):
    task, show = first_task(planner), app.view_functions["tasks.show"]

    @wraps(show)
    def with_broken_seal(**arguments):
        with reading() as read:
            report_broken_seal(read.session.scalar(select(PlanFile).where(PlanFile.role == "content")))
        return show(**arguments)

    monkeypatch.setitem(app.view_functions, "tasks.show", with_broken_seal)
    before = data_version()

    refused = planner.client.get(task, headers={PREFETCH_HEADER: "1"})
    assert (refused.status_code, refused.data, data_version()) == (204, b"", before)
    assert planner.client.get(task).status_code == 200
    assert data_version() != before


def test_a_template_is_compiled_again_when_it_or_a_filter_changes(tmp_path, compiled):
    def environment(source, shout):
        made = Environment(loader=DictLoader({"page": source}), bytecode_cache=CompiledTemplates(tmp_path))
        made.filters["shout"] = shout
        return made

    compile_templates(environment("{{ word|shout }}", str.upper), tmp_path)
    stored = {path: path.read_bytes() for path in tmp_path.iterdir()}
    compiled.clear()

    assert environment("{{ word|shout }}", str.upper).get_template("page").render(word="a") == "A"
    assert compiled == []
    assert environment("{{ word|shout }}!", str.upper).get_template("page").render(word="a") == "A!"
    with_context = pass_context(lambda context, word: word + context["mark"])
    assert environment("{{ word|shout }}", with_context).get_template("page").render(word="a", mark="?") == "a?"
    assert {path: path.read_bytes() for path in tmp_path.iterdir()} == stored


def test_the_index_holds_the_parsed_pages_until_one_of_them_changes(tmp_path, monkeypatch):
    folder = tmp_path / "pages" / "th"
    folder.mkdir(parents=True)
    for path in sorted((guide.PAGES / "th").glob("*.md"))[:5]:
        changed = shutil.copy(path, folder)
    monkeypatch.setattr(guide, "PAGES", folder.parent)
    monkeypatch.setattr(guide, "INDEXES", tmp_path / "index")
    parsed = guide.load_pages("th")

    guide.write_index()
    with monkeypatch.context() as patch:
        patch.delattr(guide, "read_page")
        indexed = guide.load_pages("th")
    assert indexed == parsed
    assert all(hasattr(page.body, "__html__") for page in indexed)

    with open(changed, "a", encoding="utf-8") as file:  # noqa: PTH123
        file.write("\nข้อความใหม่\n")
    assert "ข้อความใหม่" in guide.load_pages("th")[-1].body
