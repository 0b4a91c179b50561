"""`saanphaen deploy` keeps what an office has customised and offers the shipped changes as a draft."""

from __future__ import annotations

import json
from contextlib import closing

import pytest
from lxml import html

from saanphaen.engine import SYSTEM, Actor, DiagramSteps
from saanphaen.workflows import install
from saanphaen.workflows.deadlines.due_dates.escalation_defaults import DEFAULT, SHIPPED_POLICIES
from saanphaen.workflows.deadlines.due_dates.escalation_policy_changes import save_escalation_policy
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import read_escalation_policies
from saanphaen.workflows.notifications.templates import newest_wording, save_wording
from saanphaen.workflows.plans.documents import form_versions
from saanphaen.workflows.plans.documents.models import Template
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.processes import definitions
from saanphaen.workflows.processes.shipped import commands
from saanphaen.workflows.simulation.test_runs.outcomes import DraftTestOutcome
from saanphaen.workflows.simulation.test_runs.scenarios import save_scenario, scenarios_of
from saanphaen.workflows.simulation.test_runs.script import Script
from tests.support.administration.installation import Machine
from tests.support.processes.customising import approve, days_of, drafts_of, in_force, plan, ship, with_renamed_task
from tests.support.processes.drafts import send
from tests.support.processes.statutory_step import FIRST, SECOND

TABLE = b"""<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="d" name="d" namespace="office">
<decision id="limit" name="limit"><decisionTable><input><inputExpression><text>title</text></inputExpression></input>
<output name="limit"/><rule><inputEntry><text>-</text></inputEntry><outputEntry><text>5</text></outputEntry></rule>
</decisionTable></decision></definitions>"""


@pytest.fixture
def engine(product):
    return product.engine


@pytest.fixture
def upgrade(engine, command, monkeypatch):
    """Ship a first release, and return a function that ships another and runs the command."""

    def run(files):
        ship(monkeypatch, files)
        answer = command("deploy")
        assert answer.exit_code == 0, answer.output
        return answer.stdout

    run(plan())
    return run


def customise(engine, files):
    with engine.unit_of_work(Actor(FIRST)) as uow:
        draft = uow.drafts.begin_from(uow.deployments.latest("plan").id, title="ร่าง")
        uow.drafts.save(draft.id, files, revision=draft.revision)
    approve(engine, draft.id)


def roll_back(engine, version):
    with engine.unit_of_work(Actor(FIRST)) as uow:
        draft = uow.proposals.roll_back(uow.deployments.find(process_id="plan")[-version].id, title="ย้อน", note="ย้อน")
    approve(engine, draft.id)


def approve_newest(engine):
    approve(engine, drafts_of(engine)[0].id)
    return days_of(in_force(engine))


def test_an_unchanged_process_follows_every_release(engine, upgrade):
    for version, days in enumerate((6, 5, 7), start=2):
        assert f"plan version {version}: deployed" in upgrade(plan(sign=days))
    assert drafts_of(engine) == []


@pytest.mark.parametrize("by_file", [False, True])
def test_each_release_is_offered_once_and_merged_from_the_previous_one(engine, upgrade, command, tmp_path, by_file):
    if by_file:
        for name, content in plan(write=9).items():
            (tmp_path / name).write_bytes(content)
        assert command("deploy", *(str(tmp_path / name) for name in plan())).exit_code == 0
    else:
        customise(engine, plan(write=9))
    before = len(drafts_of(engine))

    assert "plan version 2: kept" in upgrade(plan())
    assert len(drafts_of(engine)) == before
    assert upgrade(plan(sign=6)) == upgrade(plan(sign=6))
    assert (len(drafts_of(engine)), in_force(engine)) == (before + 1, plan(write=9))
    assert approve_newest(engine) == [9, 5, 6]
    assert "no new changes" in upgrade(plan(sign=6))

    customise(engine, plan(write=9, check=8, sign=6))
    assert "conflicts" not in upgrade(plan(sign=7))
    assert approve_newest(engine) == [9, 8, 7]


@pytest.mark.parametrize(("keep", "days"), [("newer", [9, 8, 6]), ("own", [7, 8, 6]), ("whole", [7, 5, 6])])
def test_a_conflict_is_shown_and_needs_a_choice_and_two_people(product, engine, upgrade, keep, days):
    customise(engine, plan(write=9, check=8))
    assert "Resolve the conflicts that the page lists first.\n" in upgrade(plan(write=7, sign=6))
    first, second = (product.browser(one, "system_admin@TH") for one in (FIRST, SECOND))
    draft = drafts_of(engine)[0].id

    page = html.fromstring(first.get(f"/processes/drafts/{draft}").text)
    assert page.xpath("//*[@data-update]")
    assert "ยกร่าง" in page.xpath("string(//*[@data-same])")
    assert "ตรวจวงเงิน" in page.get_element_by_id("overtaken").text_content()
    assert send(first, draft, "propose", **{"v:note": "ปรับ"}) == 303
    assert (send(second, draft, "approve"), send(first, draft, "merge")) == (422, 422)
    assert send(first, draft, "merge", keep=keep, undo="1") == 303
    assert send(first, draft, "propose", **{"v:note": "ปรับ"}) == 303
    assert (send(first, draft, "approve"), send(second, draft, "approve")) == (422, 303)
    assert days_of(in_force(engine)) == days

    said = upgrade(plan(write=7, sign=4))
    assert "conflicts" not in said
    assert (": deployed" in said) == (keep == "whole")


def test_a_rollback_restores_the_base_of_its_version(engine, upgrade):
    customise(engine, plan(write=9))
    upgrade(plan(sign=6))
    approve_newest(engine)
    roll_back(engine, 2)

    assert "later rolled back" in upgrade(plan(sign=6))
    assert in_force(engine) == plan(write=9)
    upgrade(plan(check=7, sign=6))
    assert approve_newest(engine) == [9, 7, 6]


def test_a_rollback_to_an_older_release_stays_in_force(engine, upgrade):
    upgrade(plan(sign=6))
    roll_back(engine, 1)

    assert "plan version 3: kept" in upgrade(plan(sign=6))
    assert approve_newest(engine) == [5, 5, 6]
    assert "plan version 5: deployed" in upgrade(plan(sign=7))


def test_an_office_that_rolled_back_its_changes_follows_releases_again(engine, upgrade):
    customise(engine, plan(write=9))
    roll_back(engine, 1)
    assert "plan version 4: deployed" in upgrade(plan(sign=6))


def test_a_file_made_from_an_older_release_is_offered_the_changes_since(engine, upgrade):
    upgrade(plan(sign=6))
    engine.deploy(plan(write=9))
    upgrade(plan(sign=6))
    assert approve_newest(engine) == [9, 5, 6]


def test_a_version_that_already_has_the_changes_gets_no_draft(engine, upgrade):
    engine.deploy(plan(write=9, sign=6))
    assert "no new changes" in upgrade(plan(sign=6))
    assert drafts_of(engine) == []


def test_a_version_of_unknown_origin_conflicts_as_a_whole(product, command, monkeypatch):
    product.engine.deploy(plan(write=9))
    ship(monkeypatch, plan())

    assert "Resolve the conflicts" in command("deploy").stdout
    assert "data-same" in product.browser(FIRST, "system_admin@TH").get("/processes/drafts/1").text


def test_a_newer_release_discards_only_untouched_drafts(engine, upgrade):
    engine.deploy(plan(write=9))
    upgrade(plan(sign=6))
    edited = drafts_of(engine)[0]
    with engine.unit_of_work(Actor(FIRST)) as uow:
        uow.drafts.save(edited.id, plan(write=10, sign=6), revision=edited.revision)
    upgrade(plan(sign=7))
    upgrade(plan(sign=8))
    drafts = drafts_of(engine)
    assert [one.state for one in drafts] == ["editing", "discarded", "editing"]

    with engine.unit_of_work(Actor(FIRST)) as uow:
        uow.drafts.discard(drafts[0].id, revision=drafts[0].revision)
    assert "was discarded" in upgrade(plan(sign=8))
    assert len(drafts_of(engine)) == 3


@pytest.mark.parametrize(
    "own",
    [{"note.form": plan(fields=("own",))["note.form"]}, {"limit.dmn": TABLE}, {"overdue.th.txt": b"Late\n\n{{task}}"}],
    ids=["form", "decision table", "message text"],
)
def test_a_file_beside_the_diagram_is_a_customisation(engine, upgrade, own):
    customise(engine, own)
    upgrade(plan(sign=6))
    assert in_force(engine) == plan() | own
    approve_newest(engine)
    assert in_force(engine) == plan(sign=6) | own


def test_a_form_gets_the_fields_of_both_sides(engine, upgrade):
    customise(engine, plan(fields=("own", "title")))
    upgrade(plan(fields=("title", "new")))
    approve_newest(engine)
    assert [one["key"] for one in json.loads(in_force(engine)["note.form"])["components"]] == ["own", "title", "new"]


def test_a_form_that_is_no_longer_shipped_stays_for_the_step_that_uses_it(engine, upgrade):
    def with_second_form(step):
        diagram = DiagramSteps(plan()["plan.bpmn"])
        for one in step:
            diagram.assign(one, "form", "second")
        return plan() | {"plan.bpmn": diagram.written(), "second.form": b'{"id": "second", "components": []}'}

    upgrade(with_second_form(["sign"]))
    customise(engine, with_second_form(["sign", "write"]))
    upgrade(plan())
    approve_newest(engine)
    assert "second.form" in in_force(engine)


def test_the_draft_inherits_the_scenarios_of_the_office(engine, upgrade):
    customise(engine, plan(write=9))
    with engine.unit_of_work() as uow:
        trial = Script(begins=uow.now), DraftTestOutcome(path=(), dues=(), ended=None)
        save_scenario(uow.session, uow.drafts.find()[0].id, "ปกติ", *trial, files_hash="", person_id=FIRST, now=uow.now)
    upgrade(plan(sign=6))
    with engine.reading() as read:
        update, _own = read.drafts.find()
        assert [one.name for one in scenarios_of(read.session, update.id)] == ["ปกติ"]


def test_a_process_of_a_feature_is_upgraded_unless_customised(engine, command):
    older = {key: with_renamed_task(definitions.bundle(key), key, "ชื่อเดิม") for key in ("plan-part", "opinion-answers")}
    with engine.unit_of_work() as uow:
        for key, files in older.items():
            commands.upgrade(uow, key, files)
    engine.deploy(with_renamed_task(older["plan-part"], "plan-part", "ของจังหวัด"))

    said = command("deploy").stdout
    assert "opinion-answers version 3: deployed" in said
    assert "plan-part version 3: kept" in said


def test_no_other_entry_point_replaces_a_customised_version(tmp_path):
    machine = Machine(tmp_path, f"sqlite:///{tmp_path / 'office.db'}")
    assert "stays in force" not in machine.begin().stdout
    own = with_renamed_task(definitions.bundle("consultation"), "consultation", "ของจังหวัด")
    with closing(install.open_engine(machine.url)) as engine:
        engine.deploy(own)

    assert "consultation: the office's version 2 stays in force" in machine.begin().stdout
    assert machine("db", "upgrade").exit_code == 0
    with closing(install.open_engine(machine.url, migrate=True, deploy=True)) as engine:
        assert (in_force(engine, "consultation"), drafts_of(engine)) == (own, [])


def test_message_texts_policies_and_print_templates_survive_an_upgrade(engine, command, monkeypatch):
    escalation_levels = SHIPPED_POLICIES[DEFAULT].levels[:1]
    with engine.unit_of_work() as uow:
        by = {"actor": SYSTEM, "reason": "own", "now": uow.now}
        save_wording(uow.session, "overdue", "th", subject="own", body="own text", after=0, **by)
        save_escalation_policy(uow.session, DEFAULT, "own", escalation_levels, **by)
        style = DocumentStyle()
        look = {"digits": style.digits, "money": style.money, "font": style.font, "layout": "own layout", "source": ""}
        uow.session.add(Template(unit="", from_year=2560, note="", actor=FIRST, capacity="", at=uow.now, **look))
    monkeypatch.setattr(form_versions, "shipped_layout", lambda: "new layout")
    monkeypatch.setattr(form_versions, "shipped_letters", lambda: "new letters")

    assert command("db", "upgrade").exit_code == command("deploy").exit_code == 0

    with engine.reading() as read:
        assert newest_wording(read.session, "overdue", "th").body == "own text"
        assert read_escalation_policies(read.session).policies_by_name[DEFAULT].levels == escalation_levels
        (style,) = (form_versions.load_style(read.session, one) for one in form_versions.list_versions(read.session))
    assert (style.layout, style.letters) == ("own layout", "new letters")
