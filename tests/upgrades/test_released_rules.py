"""Steps from the dialog, contracts beside sheets and accepted offers are whole after an upgrade."""

import re
from contextlib import ExitStack, closing
from dataclasses import asdict

import pytest
from sqlalchemy import select

from saanphaen.web.conversions.changed_figures import COMPARED_AMOUNTS
from saanphaen.workflows.budget.contracts.commands import withdraw_contract_version
from saanphaen.workflows.budget.ledger.models import ContractVersion
from saanphaen.workflows.core.calendar.late_choice import FOLLOW_POLICY
from saanphaen.workflows.install import deploy_definitions
from saanphaen.workflows.notifications.models import Notification
from tests.support.processes.request_runs import complete, ending_of, start
from tests.support.product import Product
from tests.upgrades import dialog_steps, funding, spending
from tests.upgrades.cases import waits_at
from tests.upgrades.conftest import on_both_databases, versions_with
from tests.upgrades.office import UNIT, Office
from tests.upgrades.schema import upgrade_database

_WITH_REFUSALS = [
    version for version in versions_with("steps") if version != "2fb75b350"
]  # That dialog drew no refusals.
_WITH_EARLIER_MONEY_RULES = {"2fb75b350"}  # The upgrade converts their totals and accepted offers.
_CORRECTED_BAHT = {
    "2fb75b350": {
        "late-contract": {"committed": 3_900_000, "carried": 3_900_000, "lapsed": 100_000},
        "not-included": {"committed": 1_100_000},
        "let-again": {"committed": 12_400_000},
        "second-year": {"committed": 25_500_000},
        "revived": {"committed": 12_500_000},
        "recalled": {"returned": 315_300},
    }
}
"""The amounts that a release calculated wrongly, by activity."""


@pytest.fixture
def open_office(released, tmp_path):
    """Return a function that upgrades a database, and opens it at the moment of the release."""
    with ExitStack() as stack:

        def open_upgraded(name, office_class=Office):
            moment = released.manifest[name]["moment"]
            office = stack.enter_context(office_class.opened(released.load(name), tmp_path, moment))
            deploy_definitions(office.engine)
            office.engine.run_due()
            return office

        yield open_upgraded


@on_both_databases(versions_with("steps"))
def test_the_dialog_reads_its_earlier_steps_and_their_cases_finish(released, open_office):
    expected = released.manifest["steps"]
    office = open_office("steps", dialog_steps.StepsOffice)
    settings = {
        process: {step: {"if_late": asdict(FOLLOW_POLICY), **shown} for step, shown in steps.items()}
        for process, steps in expected["settings"].items()
    }  # Steps from before the row "If it is late" follow the escalation policy.

    assert dialog_steps.settings(office, settings) == settings
    assert {name: waits_at(office.engine, case) for name, case in expected["cases"].items()} == expected["waits_at"]
    assert dialog_steps.finish(office, expected["cases"]) == expected["results"]
    assert office.engine.incidents() == []


@on_both_databases(_WITH_REFUSALS)
def test_earlier_requests_are_refused_at_the_dialogs_ends_and_only_finish_at_an_unmarked_one(released, open_office):
    cases = released.manifest["steps"]["cases"]
    office = open_office("steps", dialog_steps.StepsOffice)
    refused = [cases["requested"], cases["one of two has approved"]]
    for case in refused:
        office.complete_as_candidate(office.engine.tasks(instance_id=case)[0], "reject", comment="ไม่มีงบประมาณ")

    dialog_steps.finish(office, cases)

    purchases = [instance.id for instance in office.engine.instances(process_id="purchase")]
    results = {case: ending_of(office.engine, case).result for case in purchases}
    assert results == dict.fromkeys(purchases, "finished") | dict.fromkeys(refused, "refused")


@pytest.mark.parametrize("release", _WITH_REFUSALS, indirect=True)
def test_a_request_on_an_earlier_diagram_shows_its_changes_and_its_refusal(released, tmp_path):
    moment = released.manifest["steps"]["moment"]
    url = released.load("steps")
    upgrade_database(url, moment)

    with closing(Product(url, tmp_path, morning=moment, prepared=True)) as product:
        request_id = start(product, "purchase", unit=UNIT)
        for amount, outcome in ((90_000, "return"), (80_000, "reject")):
            complete(product, request_id, "request", purpose="เครื่องสูบน้ำ", amount=amount)
            complete(product, request_id, product.engine.tasks(instance_id=request_id)[0].element_id, outcome)
        page = product.browser("planner").get(f"/requests/{request_id}").text

    assert re.search('data-request-state="refused".*data-changed.*80,000.*90,000', page, re.DOTALL)


@on_both_databases(versions_with("spending"))
def test_contracts_beside_sheets_keep_their_amounts_or_get_a_task(released, open_office):
    stored = released.manifest["spending"]["amounts"]
    corrected = _CORRECTED_BAHT.get(released.folder.name, {})
    changes = {uid: {name: baht * 100 for name, baht in amounts.items()} for uid, amounts in corrected.items()}
    office = open_office("spending")

    assert spending.amounts(office) == {uid: amounts | changes.get(uid, {}) for uid, amounts in stored.items()}

    listed = {
        change["name"]: (change["old"], change["new"])
        for task in office.engine.tasks(element_id="review_amounts")
        for change in office.engine.instance(task.instance_id).variables["changes"]
    }
    assert listed == {
        f"โครงการ {uid}": tuple(
            {name: amounts[name] or 0 for name in COMPARED_AMOUNTS} for amounts in (stored[uid], stored[uid] | changed)
        )
        for uid, changed in changes.items()
    }
    assert office.engine.incidents() == []

    if released.folder.name not in _WITH_EARLIER_MONEY_RULES:
        return
    # The office typed 750,000 beside this contract. Its total must not keep the contract after a withdrawal.
    with office.work() as uow:
        contract = uow.session.scalars(select(ContractVersion).filter_by(number="2/2570")).one()
        withdraw_contract_version(uow, contract.project_id, contract.id, "บันทึกผิด")
    assert spending.amounts(office)["other-commitments"]["committed"] == 0


@on_both_databases(versions_with("funding"))
def test_accepted_offers_keep_their_amounts_and_events(released, open_office):
    expected = released.manifest["funding"]
    office = open_office("funding")

    found = funding.describe(office)
    assert found["amounts"] == expected["amounts"]
    for name, stored in expected["proposals"].items():
        proposal = found["proposals"][name]
        added = {act for _side, act, *_rest in proposal["events"][len(stored["events"]) :]}
        assert (proposal["state"], proposal["events"][: len(stored["events"])]) == (stored["state"], stored["events"])
        assert added <= {"report"}
    disagreements = {name: proposal["disagreements"] for name, proposal in found["proposals"].items()}
    assert {name: kinds for name, kinds in disagreements.items() if kinds} == {
        **{name: ["funded_twice"] for name in ("requested twice", "explained", "with a ministry", "merged")},
        **{name: ["funded_by_nobody"] for name in ("raised", "declined")},
    }
    assert found["tasks"] == ["province_strategy@TH-55"]
    notices = [row.facts for row in office.rows(Notification) if "pickable" in row.facts]
    expected_notices = [True] if released.folder.name in _WITH_EARLIER_MONEY_RULES else []
    assert ['requested twice · marked · with a ministry"' in facts for facts in notices] == expected_notices
