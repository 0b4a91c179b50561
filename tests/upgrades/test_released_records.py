"""A release's year end, offers, comments, sealed letters and exchange files are whole after an upgrade."""

from contextlib import ExitStack, closing

import pytest

from saanphaen.workflows.install import deploy_definitions
from saanphaen.workflows.plans.seals.certificates import read_certificate
from saanphaen.workflows.plans.seals.errors import DocumentAltered
from saanphaen.workflows.plans.seals.register import add_certificate
from saanphaen.workflows.plans.seals.verification import check_file
from tests.support.plans.paper_records import LoneOffice
from tests.upgrades import records
from tests.upgrades.build import RELEASES
from tests.upgrades.conftest import MANIFESTS, on_both_databases, versions_with

WITH_RECORDS = versions_with("records")
WITH_CONVERSATIONS = [version for version in WITH_RECORDS if "conversations" in MANIFESTS[version]["records"]]
_FIRST_REVISION_WITH_AMOUNTS = "20270105_2150"  # Earlier exchange files do not state what their sender requests.


@pytest.fixture
def open_office(released, tmp_path):
    """Return a function that upgrades `province` or `cluster`, and opens it at the moment of the release."""
    with ExitStack() as stack:

        def open_upgraded(name):
            moment = released.manifest["records"]["moment"]
            office = stack.enter_context(records.open_installation(name, released.load(name), tmp_path / name, moment))
            deploy_definitions(office.engine)
            return office

        yield open_upgraded


def assert_sound(office):
    assert office.engine.incidents() == []
    assert office.engine.verify_audit().verified


@on_both_databases(WITH_RECORDS)
def test_a_year_end_keeps_its_amounts_and_its_carry_over_expires(released, open_office):
    expected = released.manifest["records"]
    province = open_office("province")
    assert records.year_end(province) == expected["year_end"]

    records.record_year_end(province)
    assert records.year_end(province) == expected["year_end"], "Recording the same list again moves no money."

    records.expire_carry_over(province)
    # The expiry replaces the stored lapses with a decision, so only the earlier entries stay the same.
    expired = records.year_end(province)
    entries = expected["year_end"]["entries"]
    assert expired["entries"][: len(entries)] == entries
    assert expired | {"entries": []} == expected["results"]["expired"] | {"entries": []}
    assert_sound(province)


@on_both_databases(WITH_RECORDS)
@pytest.mark.parametrize("name", records.UNITS)
def test_offers_keep_their_answers_and_exchange_files_import(released, open_office, name):
    expected = released.manifest["records"]
    office = open_office(name)
    assert records.project_offers(office) == expected[name]["offers"]
    assert records.projects(office) == expected[name]["projects"]
    assert records.support_offers(office) == (expected["support_offers"] if name == "province" else [])

    planner = office.browser("planner")
    for file, path in expected[name]["downloads"].items():
        pdf = records.download(planner, path)
        assert pdf == released.sealed_file(file), file
        assert records.seal(office, pdf) == expected["seals"][file]

    files = [released.sealed_file(file) for file in expected[name]["to_import"]]
    assert records.import_files(office, files) == expected["results"]["imported"][name]
    if name == "cluster":
        plan = expected["results"]["cluster_plan"]
        tasks = plan["tasks"]
        if released.manifest["revision"] < _FIRST_REVISION_WITH_AMOUNTS:  # The cluster gets a task to send a new file.
            tasks = [*(task for task in tasks if task != "settle_proposals"), "settle_proposals"]
        assert records.continue_cluster_plan(office) == plan | {"tasks": sorted(tasks)}
    assert_sound(office)


@on_both_databases(WITH_RECORDS)
def test_comments_are_kept_and_an_earlier_edit_can_be_undone(released, open_office):
    expected = released.manifest["records"]
    cluster = open_office("cluster")
    assert records.comments(open_office("province")) == expected["province"]["comments"]
    assert records.comments(cluster) == expected["cluster"]["comments"]

    records.undo_edit(cluster, expected["edit"])

    assert records.projects(cluster) == expected["results"]["undone"] != expected["cluster"]["projects"]


@on_both_databases(WITH_CONVERSATIONS)
def test_conversations_contracts_and_withdrawals_are_kept(released, open_office):
    expected = released.manifest["records"]
    province = open_office("province")

    assert records.conversations(province) == expected["conversations"]
    assert records.contracts(province) == expected["contracts"]
    assert records.withdrawals(province) == expected["withdrawals"]


@pytest.mark.parametrize("version", WITH_RECORDS)
def test_another_office_verifies_the_sealed_files_even_after_the_certificates_expire(version, sqlite_url, tmp_path):
    sealed = RELEASES / version / "sealed" / "sqlite"
    expected = MANIFESTS[version]["records"]
    files = {name: (sealed / name).read_bytes() for name in expected["seals"]}
    with closing(LoneOffice(sqlite_url, tmp_path, "TH-54", kind=None)) as office:
        office.clock.set(expected["moment"])
        with office.engine.unit_of_work() as uow:
            for unit in records.UNITS.values():
                add_certificate(uow, unit, read_certificate((sealed / f"{unit}.crt").read_bytes(), uow.now))
        assert {name: records.seal(office, pdf) for name, pdf in files.items()} == expected["seals"]

        office.clock.advance(days=20 * 365)
        assert {name: records.seal(office, pdf) for name, pdf in files.items()} == expected["seals"]

        altered = files["submission.pdf"].replace(b"%PDF-1.", b"%PDF-2.", 1)
        with office.engine.reading() as read:
            _document, refusal = check_file(read.session, altered, read.now)
        assert isinstance(refusal, DocumentAltered)
