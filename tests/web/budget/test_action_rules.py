"""Decision tables check an action plan at every save, can be overridden, and change only when they are adopted."""

from __future__ import annotations

from contextlib import closing
from dataclasses import replace

import orjson
import pytest
from lxml import html

from saanphaen.engine import DeploymentRejected, NotAuthorized
from saanphaen.workflows.budget.action_plans.rules import overrides, table_upgrade
from saanphaen.workflows.budget.action_plans.rules.checks import RulesBlock, edition_checks
from saanphaen.workflows.budget.action_plans.rules.envelope import envelope_range
from saanphaen.workflows.plans.content.objects.annual_values import Evidence
from saanphaen.workflows.plans.content.objects.rule_facts import Facts, Works
from saanphaen.workflows.plans.content.queries import content_file, load_working_copy
from saanphaen.workflows.plans.content.storage.sealing import read_content_bytes
from saanphaen.workflows.plans.content.storage.working_copy import derive_uid, edit_working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.processes import definitions
from saanphaen.workflows.processes.shipped.commands import upgrade
from tests.support.budget.action_plans import ActionOffice
from tests.support.pages.flashed import DONE_THEN_NOT, tones_of_two_tabs

HANDOUTS = Facts(works=Works.OTHER, handouts=True)
STRICTER = ("saanphaen-eligibility.dmn", b"&lt; 500000", b"&lt; 9000000")


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path)) as opened:
        yield opened


def change(office, uid, satang=None, **request):
    with office.engine.unit_of_work(office.actor("planner")) as uow, edit_working_copy(uow, office.key) as copy:
        project, activity = copy.find(uid).body, copy.find(derive_uid(uid)).body
        copy.change(uid, replace(project, request=replace(project.request, **request)))
        if satang:
            copy.change(derive_uid(uid), replace(activity, money=(replace(activity.money[0], satang=satang),)))
    return check(office, uid)


def check(office, uid):
    with office.engine.reading() as read:
        document = get_document(read.session, office.key)
        return edition_checks(read.session, document, load_working_copy(read.session, document)).get(uid)


def override(office, uid, by="planner"):
    found = check(office, uid)
    with office.engine.unit_of_work(office.actor(by)) as uow:
        overrides.override_rule(uow, office.key, uid, found.results[0].key, amount=found.amount, reason="ช่วยผู้ประสบภัย")


def edited(*edits):
    files = definitions.bundle("action-plan")
    return files | {name: files[name].replace(old, new) for name, old, new in edits}


def deploy_and_adopt(office, *edits):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        with uow.as_system():
            version = uow.deployments.deploy(edited(*edits)).definitions[0].version
        table_upgrade.adopt_tables(uow, get_document(uow.session, office.key).cycle_id, version)


def recorded(office):
    with office.engine.reading() as read:
        file = content_file(read, office.key)[1]
        return file.sha256, orjson.loads(read_content_bytes(read.session, file))["checks"]


def submit(browser, address, action, fields):
    form = html.fromstring(browser.get(address).text).xpath("//form[contains(@action, $end)]", end=action)[0]
    return browser.post(form.action, dict(form.form_values()) | fields)


def test_results_follow_facts_amounts_and_evidence(office):
    uid = office.add_project()
    assert change(office, uid, facts=Facts()).status == "unanswered"
    assert change(office, uid, facts=Facts(works=Works.TRAINING)).status == "blocked"
    assert change(office, uid, facts=Facts(works=Works.TRAINING, priority_purpose=True)).status == "passed"
    assert change(office, uid, 499_999_99).status == "warning"
    assert len(recorded(office)[1]["projects"][uid]["results"]) == 1
    found = change(office, uid, 500_000_00, facts=Facts(works=Works.EQUIPMENT), evidence=(Evidence(topic="price"),))
    assert [(one.kind, one.supplied) for one in found.evidence] == [("price", True), ("owner", False)]
    assert len(found.results) == 1
    assert change(office, uid, ministry="กระทรวงคมนาคม") is None


def test_an_override_lapses_with_the_relevant_facts_or_a_higher_amount(office):
    office.play_to("propose")
    uid = office.add_project()
    change(office, uid, facts=Facts(works=Works.TRAINING))
    with pytest.raises(NotAuthorized):
        override(office, uid, by="agency")
    override(office, uid)
    assert change(office, uid, 4_000_000_00, flagship=True).status == "overridden"
    assert change(office, uid, 5_000_000_01).status == "blocked"
    override(office, uid)
    deploy_and_adopt(office, STRICTER)
    assert check(office, uid).status == "overridden"
    assert change(office, uid, facts=Facts(works=Works.STUDY)).status == "blocked"


def test_a_blocking_result_stops_the_resolution_and_a_sealed_edition_keeps_its_results(office):
    uid = office.add_project()
    change(office, uid, facts=HANDOUTS)
    office.play_to("committee_resolution")
    assert (
        "data-rules-blocked" in office.browser("secretary").get(f"/tasks/{office.task('committee_resolution').id}").text
    )
    with pytest.raises(RulesBlock):
        office.complete("committee_resolution")
    override(office, uid, by="secretary")
    office.complete("committee_resolution")  # far below the envelope, which only warns
    sealed = recorded(office), check(office, uid)

    deploy_and_adopt(office, STRICTER, ("saanphaen-envelope.dmn", b">200<", b">300<"))

    assert (recorded(office), check(office, uid)) == sealed
    assert sealed[1].results[0].override.by == "secretary"
    with office.engine.reading() as read:
        assert envelope_range(read.session, get_document(read.session, office.key), 100).maximum == 200
    office.complete("sign_submission")


def test_a_rule_that_fails_for_one_amount_keeps_the_save_and_blocks(office):
    deploy_and_adopt(
        office, ("saanphaen-eligibility.dmn", b"amount / 100", b'if amount = 777777700 then "x" else amount')
    )
    uid = office.add_project(satang=777777700)
    assert "ตรวจโครงการนี้ไม่ได้" in office.browser("planner").get(f"/action-plans/{office.document_id}/checks").text
    assert check(office, uid).status == "blocked"
    override(office, uid)
    assert check(office, uid).status == "overridden"


def test_a_planner_answers_many_projects_and_overrides_one(office):
    first, second, answered = (office.add_project(name) for name in ("ก", "ข", "ค"))
    change(office, first, facts=Facts())
    change(office, second, facts=Facts())
    planner, page = office.browser("planner"), f"/action-plans/{office.document_id}/checks"
    answers = {"projects": [first, second, answered], "handouts": "1"}
    refused = submit(planner, page, "/checks", answers)
    assert (refused.status_code, len(html.fromstring(refused.text).xpath("//main//input[@checked]"))) == (422, 3)
    submit(planner, page, "/checks", answers | {"works": "other"})
    assert [check(office, one).status for one in (first, second, answered)] == ["blocked", "blocked", "passed"]

    for reason in (" ", "ย" * 5001):
        refused = submit(planner, page, "/overrides", {"reason": reason})
        (field,) = html.fromstring(refused.text).xpath("//main//textarea[@aria-invalid]")
        assert (refused.status_code, field.value.strip()) == (422, reason.strip())
    assert tones_of_two_tabs(planner, page, "reason", {"reason": "<b>มติ</b>"}, containing="/overrides") == DONE_THEN_NOT
    assert "&lt;b&gt;มติ" in planner.get(f"{page}?status=overridden").text
    assert tones_of_two_tabs(planner, f"{page}?status=overridden", "withdraw", {"withdraw": "1"}) == DONE_THEN_NOT
    assert check(office, first).status == "blocked"


def test_a_table_edited_in_the_grid_applies_once_it_is_adopted(office):
    uid, admin, planner = office.add_project(), office.browser("admin"), office.browser("planner")
    office.add_project("โครงการใหญ่", 20_000_000_00)
    with office.engine.reading() as read:
        version = read.deployments.latest("action-plan")
    draft = admin.post("/processes/drafts", {"definition": version.id}).location.removesuffix("/edit")
    assert admin.post(f"{draft}/decisions/remove", {"name": "saanphaen-eligibility.dmn"}).status_code == 422
    submit(
        admin,
        f"{draft}/decision?decision=saanphaen-eligibility",
        "/decision",
        {"cell:small_project:in_amount": "< 9,000,000"},
    )
    with office.engine.unit_of_work() as uow:
        uow.deployments.deploy(uow.drafts.files(uow.drafts.find()[0].id))
    before, page = recorded(office), f"/action-plans/{office.document_id}/criteria"
    assert check(office, uid).status == "passed"
    assert planner.get(page).text.count("data-provisional") == 5

    preview = html.fromstring(planner.get(f"{page}?version=newer").text)
    assert preview.xpath("//*[@data-preview]//@data-check") == ["passed", "warning"]
    assert office.browser("governor").post(page, {"version": 2}).status_code == 403
    assert planner.post(page, {"version": 1}).status_code == 422
    assert tones_of_two_tabs(planner, f"{page}?version=newer", "version", containing="/criteria") == DONE_THEN_NOT

    assert (check(office, uid).status, recorded(office)[1]["version"]) == ("warning", 2)
    assert recorded(office)[0] != before[0]


@pytest.mark.both_databases
def test_an_upgrade_keeps_a_customised_table(office):
    wider = ("saanphaen-envelope.dmn", b">200<", b">300<")
    with office.engine.unit_of_work() as uow:
        uow.deployments.deploy(edited(STRICTER))
        kept = upgrade(uow, "action-plan", edited(wider))
        assert (uow.drafts.files(kept.draft.id), kept.conflicts) == (edited(STRICTER, wider), ())
        both = upgrade(uow, "action-plan", edited(("saanphaen-eligibility.dmn", b"500000", b"600000")))
        assert both.conflicts == ("saanphaen-eligibility.dmn",)


def test_a_changed_table_is_refused_without_its_process(office):
    name = STRICTER[0]

    with pytest.raises(DeploymentRejected) as refusal:
        office.engine.deploy({name: edited(STRICTER)[name]})

    assert [problem.rule for problem in refusal.value.problems] == ["decision_without_process"]
    assert not office.engine.deploy({name: edited()[name]}).created
