"""What passes between plans: offers to a cluster, sealed files, and the national totals."""

from contextlib import ExitStack, closing

from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.content.offers.sending import MAX_OFFERS, offer_projects
from saanphaen.workflows.plans.content.similarity.duplicate_search import DuplicateSearchRunner
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from tests.benchmarks import national_totals
from tests.benchmarks.growth.scenarios.plan_imports import PLAN, PLAN_KEY, PLANNER, import_projects, invented_projects
from tests.benchmarks.growth.scenarios.plans import complete_as_holder, measure_page
from tests.benchmarks.stores import postgres_store, sqlite_store
from tests.support.plans.exchange import Installation, connect
from tests.support.plans.paper_records import LoneOffice
from tests.support.product import NESDC, Product

_CLUSTER_KEY = "FY2571-NEW/NU1"
_CLUSTER = f"/plans/{_CLUSTER_KEY}"
_NOTE = "ลดไฟป่าข้ามจังหวัด"


def _ticked(page):
    return page.root.xpath("//input[@type='checkbox'][@name='uid']/@value")


def _empty_databases(trial):
    """Return a source of empty databases of the trial's kind, for the scenarios that need other installations."""
    url = str(trial.settings.database_url)
    return sqlite_store() if url.startswith("sqlite") else postgres_store(url)


def grow_offers(trial):
    """A page has at most 50 projects to tick, so the other offers are only there to be read."""
    planner, cluster = trial.visitor(PLANNER), trial.visitor("demo-nu1-office")
    count = trial.size(30, limit=MAX_OFFERS - 60)
    import_projects(trial, planner, invented_projects(trial, 5 * count))
    import_projects(trial, cluster, invented_projects(trial, count), _CLUSTER)
    with trial.engine.unit_of_work() as uow:
        projects = get_working_content(uow.session, get_document(uow.session, PLAN_KEY)).every(Project)
        offer_projects(uow, PLAN_KEY, [project.uid for project in projects[-count:]], note=_NOTE)
    page = measure_page(trial, planner, "Open a province's offers", f"{PLAN}/offers")
    form, uids = page.form("note"), _ticked(page)
    with trial.measure("Offer a page of projects to the cluster"):
        page = planner.send(form, {"uid": uids, "note": _NOTE})
    assert f"as an addendum: {len(uids)}" in page.text, page.text[:500]
    while tasks := trial.engine.tasks(business_key=_CLUSTER_KEY, element_id="settle_addendum"):
        complete_as_holder(trial, tasks[0], {"outcome": "accept"}, outcome="accept")
    page = measure_page(trial, cluster, "Open the cluster's offers", f"{_CLUSTER}/offers")
    token = page.form("outcome").values["csrf_token"]
    cluster.request("POST", f"{_CLUSTER}/offers/duplicates", data={"csrf_token": token}, headers={"HX-Request": "1"})
    with trial.measure("Search for duplicate projects", through="worker"):
        assert DuplicateSearchRunner(trial.engine).run_due_searches() == 1
    page = cluster.get(f"{_CLUSTER}/offers")
    form, uids = page.form("outcome"), _ticked(page)
    with trial.measure("Accept a page of offers"):
        page = cluster.send(form, {"uid": uids, "outcome": "taken", "reason": "ตามมติ"})
    assert f"Proposals answered: {len(uids)}" in page.text, page.text[:500]


def grow_sealed_files(trial):
    with ExitStack() as stack:
        databases = stack.enter_context(_empty_databases(trial))
        cluster, province = (
            Installation(stack.enter_context(closing(LoneOffice(databases.database(), trial.folder / unit, unit))))
            for unit in ("NU1", "TH-52")
        )
        connect(cluster, province)
        projects = invented_projects(trial, trial.size(30, limit=MAX_OFFERS))
        with province.office.engine.unit_of_work() as uow, edit_working_copy(uow, province.office.key) as copy:
            for number, (name, _office) in enumerate(projects):
                money = (Money(year=2028, satang=trial.random.randrange(10**7, 10**9)),)
                copy.add(Item(uid=f"p{number}", body=Project(name=name)))
                copy.add(Item(uid=f"a{number}", parent=f"p{number}", body=Activity(name=name, money=money)))
        province.do(offer_projects, [f"p{number}" for number in range(len(projects))], note=_NOTE)
        with trial.measure("Create a sealed file of offers"):
            province.order("offers:NU1:0")
        with trial.measure("Print a sealed file of offers", through="worker"):
            province.run_worker()
        pdf = province.planner.get(f"{province.url}/exchange/file?serial=1").data
        with trial.measure("Preview a sealed file and ask for its confirmation"):
            _preview, request = cluster.request_import(pdf)
        with trial.measure("Import a sealed file of offers"):
            cluster.confirm(request)
        assert len(cluster.office.rows(Offer)) == len(projects)


def grow_national_totals(trial):
    with (
        _empty_databases(trial) as databases,
        closing(Product(databases.database(), trial.folder / "nation")) as nation,
    ):
        national_totals.build(nation, ("TH-50", "TH-51", "TH-52", "TH-58", "NU1"), trial.size(150))
        browser = nation.browser(nation.holder(NESDC).actor.id)
        with trial.measure("Open the national totals"):
            assert "project-totals" in browser.get("/projects").text
        with trial.measure("Export the national totals"):
            assert browser.get("/projects?format=xlsx").data.startswith(b"PK")
