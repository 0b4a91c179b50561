"""Every shipped process is deployed and listed from the start, and only its feature starts it."""

from __future__ import annotations

from contextlib import closing
from pathlib import Path

from lxml import html

from saanphaen.engine import Deployment
from saanphaen.web.processes.text.choices import load_picker_choices
from saanphaen.web.processes.versions import views
from saanphaen.workflows import install
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES, PROCESSES_BY_AREA, SHIPPED
from saanphaen.workflows.processes import definitions
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.shipped.commands import upgrade_all
from tests.support.administration.installation import Machine
from tests.support.engine.bpmn import process
from tests.support.processes.customising import drafts_of, in_force, with_renamed_task, without_contracts

ADMIN = "system_admin@TH"


def deployed(engine):
    with engine.reading() as read:
        return {version.key: version.version for version in read.deployments.find(latest_only=True)}


def browser_of(product, office=ADMIN):
    actor = product.holder(office).actor
    return product.browser(actor.id, actor.capacity)


def deploy_own(engine, process_id):
    engine.deploy(process(process_id).start().end().file())


def listed(page):
    groups = html.fromstring(page).find_class("process-group")
    return {group.get("id"): [key.text for key in group.find_class("process-key")] for group in groups}


def test_each_diagram_is_in_one_area():
    folder = Path(definitions.__file__).parent
    diagrams = sorted(file.stem for file in (*folder.glob("*.bpmn"), *folder.glob("parts/*.bpmn")))

    assert sorted(key for keys in PROCESSES_BY_AREA.values() for key in keys) == sorted(SHIPPED) == diagrams
    assert all(f"{key}.bpmn" in bundle(key) for key in SHIPPED)


def test_a_new_installation_has_every_process(tmp_path):
    machine = Machine(tmp_path, f"sqlite:///{tmp_path / 'office.db'}")

    assert f"Built-in processes: {len(SHIPPED)} deployed" in machine.begin().stdout

    with closing(install.open_engine(machine.url)) as engine:
        assert deployed(engine) == dict.fromkeys(SHIPPED, 1)


def test_an_upgrade_adds_the_missing_processes_and_keeps_those_of_the_office(sqlite_url, monkeypatch):
    with closing(install.open_engine(sqlite_url)) as engine:
        with monkeypatch.context() as earlier_release:
            earlier_release.setattr(
                "saanphaen.workflows.processes.shipped.commands.SHIPPED", (*PLANNING_CYCLE_PROCESSES, "plan-part")
            )
            without_contracts(earlier_release)
            upgrade_all(engine)
            deploy_own(engine, "partnership")
        engine.deploy(with_renamed_task(bundle("plan-part"), "plan-part", "ของจังหวัด"))
        own = {key: in_force(engine, key) for key in ("plan-part", "partnership")}

        results = upgrade_all(engine)

        assert deployed(engine) == dict.fromkeys(SHIPPED, 1) | {"plan-part": 2}
        assert {result.definition.key for result in results if not isinstance(result, Deployment)} == set(own)
        assert {key: in_force(engine, key) for key in own} == own
        assert [draft.process_id for draft in drafts_of(engine)] == ["partnership"]
        assert install.deploy_missing(engine) == 0


def test_the_list_is_grouped_by_area_and_continues_with_own_processes(product, monkeypatch):
    monkeypatch.setattr(views, "CUSTOM_PROCESSES_PER_PAGE", 1)
    for process_id in ("own-a", "own-b", "own-c"):
        deploy_own(product.engine, process_id)
    admin = browser_of(product)

    first = admin.get("/processes").text
    (link,) = html.fromstring(first).xpath("//a[@rel='next']/@href")

    by_area = [(area, list(keys)) for area, keys in PROCESSES_BY_AREA.items()]
    assert list(listed(first).items()) == [*by_area, ("own", ["own-c"])]
    assert by_area[0][1][0] == "provincial-plan"
    assert listed(admin.get(link).text) == {"own": ["own-b"]}


def test_the_list_links_to_earlier_versions_that_are_still_in_use(product):
    product.open_cycle(["TH-52"])
    with product.engine.reading() as read:
        earlier = read.deployments.latest("provincial-plan").id
    product.engine.deploy(with_renamed_task(bundle("provincial-plan"), "provincial-plan", "ของจังหวัด"))

    page = html.fromstring(browser_of(product).get("/processes").text)

    assert page.xpath(f"//a[@href='/processes/{earlier}']/text()") == ["ยังใช้รุ่นที่ 1 อยู่ 1 เรื่อง"]


def test_nobody_starts_a_shipped_process_by_hand(product):
    for office in (ADMIN, "nesdc@TH", "province_strategy@TH-52"):
        browser = browser_of(product, office)
        for process_id in SHIPPED:
            assert browser.get(f"/start?process={process_id}").status_code == 404
            form = {"process": process_id, "unit": "TH-52", "subject": "ทดลอง"}
            assert browser.post("/start", form).status_code == 422

    assert not product.engine.instances()


def test_the_editor_offers_no_call_to_a_process_of_a_feature(product):
    deploy_own(product.engine, "own")

    with product.app.test_request_context(), product.engine.reading() as read:
        offered = load_picker_choices(read, bundle("consultation"))["processes"]

    assert {choice["value"] for choice in offered} == {*PLANNING_CYCLE_PROCESSES, "own"}
