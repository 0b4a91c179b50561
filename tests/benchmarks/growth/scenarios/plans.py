"""The pages and bulk actions of a plan with many projects."""

import json
from types import SimpleNamespace

from saanphaen.workflows import install
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.editions.lifecycle import get_document, last_edition
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.states import CycleKind, DocumentState, EditionState
from saanphaen.workflows.simulation.replay.people import office_holder
from tests.benchmarks.growth.scenarios.plan_imports import (
    MAX_PROJECTS,
    PLAN,
    PLAN_KEY,
    PLANNER,
    import_projects,
    invented_projects,
)
from tests.support.api.client import Api
from tests.support.plans.submitted_content import submit_content


def _full_plan(trial):
    """Return the planner of a plan that has just imported its projects, and those projects."""
    planner = trial.visitor(PLANNER)
    projects = invented_projects(trial, trial.size(150, limit=MAX_PROJECTS))
    import_projects(trial, planner, projects)
    return planner, projects


def _submit_draft(uow):
    content = get_working_content(uow.session, get_document(uow.session, PLAN_KEY))
    submit_content(uow, PLAN_KEY, content.items.values())


def complete_as_holder(trial, task, values, **options):
    actor = office_holder(trial.engine, task.candidate_groups[0], trial.engine.clock.now()).actor
    trial.engine.complete(task.id, values, actor, **options)


def measure_page(trial, visitor, action, url):
    with trial.measure(action):
        page = visitor.get(url)
    assert page.status == 200, page.text[:500]
    return page


def grow_grid(trial):
    planner, projects = _full_plan(trial)
    measure_page(trial, planner, "Open the list of projects", f"{PLAN}/projects")
    grid = measure_page(trial, planner, "Open the grid", f"{PLAN}/projects?view=grid")
    form = grid.form("cell:")
    cell = next(name for name in reversed(form.values) if name.startswith("cell:") and name.endswith("2028"))
    with trial.measure("Save a cell of the grid"):
        grid = planner.send(form, {cell: "1,234,500"})
    assert grid.form("cell:").values[cell] == ["1,234,500"]
    form = grid.form("percent")
    with trial.measure("Preview a cut of all budgets"):
        preview = planner.send(form, {"change": "cut", "percent": "10"})
    second_page = planner.send(preview.form("token"), {"rows": "2"})
    form = second_page.form("token")
    assert "page 2 of" in second_page.text
    assert form.values["token"] == preview.form("token").values["token"]
    with trial.measure("Cut all budgets"):
        grid = planner.send(form)
    assert grid.form("cell:").values[cell] == ["1,111,050"]
    changes = measure_page(trial, planner, "Open the changes page", f"{PLAN}/content/changes")
    form = changes.form("first")
    with trial.measure("Undo a cut of all budgets"):
        changes = planner.send(form)
    assert "The change is undone." in changes.text
    measure_page(trial, planner, "Open the plan's checks", f"{PLAN}/findings")
    with trial.measure("Export the projects as a workbook"):
        assert planner.get(f"{PLAN}/export").data.startswith(b"PK")
    with trial.measure("Show a plan's content and checks", through="command"):
        assert projects[-1][0] in trial.command("content", "show", PLAN_KEY, "--json")


def grow_comparison(trial):
    planner, projects = _full_plan(trial)
    with trial.engine.unit_of_work() as uow:
        _submit_draft(uow)
    import_projects(trial, planner, projects)
    page = measure_page(trial, planner, "Compare editions whose amounts all differ", f"{PLAN}/compare")
    assert "/content/compare" in page.url
    with trial.measure("Compare editions whose amounts all differ", through="command"):
        assert projects[-1][0] in trial.command("content", "diff", f"{PLAN_KEY}@1", PLAN_KEY, "--json")


def grow_api(trial):
    """The API reads the projects of sealed editions, and has no operation that writes them."""
    _planner, projects = _full_plan(trial)
    with trial.engine.unit_of_work() as uow:
        _submit_draft(uow)
        document = get_document(uow.session, PLAN_KEY)
        edition = f"/plans/{document.id}/editions/{last_edition(uow.session, document).number}"
    headers = {"Authorization": f"Bearer {Api(SimpleNamespace(engine=trial.engine)).token('TH-58')}"}
    client = trial.visitor()

    def read(action, path):
        with trial.measure(action, through="API"):
            answer = client.get(f"/api/v1{path}", headers=headers)
        assert answer.status == 200, answer.data[:300]
        return json.loads(answer.data)

    first = read("Read the first page of an edition's projects", f"{edition}/projects?limit=50")
    second = read("Read the next page of an edition's projects", f"{edition}/projects?limit=50&after={first['next']}")
    assert {project["name"] for project in second["items"]} <= {name for name, _office in projects}
    assert len({project["uid"] for project in (*first["items"], *second["items"])}) == 100
    assert read("Search a plan's projects", "/projects?cycle=FY2571-NEW&unit=TH-58&q=ฝาย")["items"]


def grow_next_year(trial):
    planner, projects = _full_plan(trial)
    with trial.engine.unit_of_work() as uow:
        _submit_draft(uow)
        document = get_document(uow.session, PLAN_KEY)
        document.state = DocumentState.ANNOUNCED
        last_edition(uow.session, document).state = EditionState.DECIDED
    with trial.engine.unit_of_work() as uow:
        units = install.units_for_cycle(uow.session, ["TH-58"], uow.now)
        period = {"fiscal_year": 2572, "plan_from": 2571, "plan_to": 2575}
        commands.open_cycle(uow, NewCycle(kind=CycleKind.REVISION, units=units, announced=True, **period))
    (task,) = trial.engine.tasks(business_key="FY2572-REV")
    today = trial.engine.clock.now().date()
    circular = {"document_number": "นร 1112/ว 1", "document_date": today, "basis": "มติ ก.น.บ."}
    complete_as_holder(trial, task, circular | {"calendar": usual_calendar(today)})
    form = planner.get("/plans/FY2572-REV/TH-58/content").form("from")
    with trial.measure("Copy a plan into the next year"):
        planner.send(form, {"from": "last_year"})
    with trial.engine.reading() as read:
        copied = get_working_content(read.session, get_document(read.session, "FY2572-REV/TH-58"))
    assert len(copied.every(Project)) > len(projects)


def grow_ranking(trial):
    planner = trial.visitor("demo-th52-planner")
    projects = invented_projects(trial, trial.size(75))
    import_projects(trial, planner, projects, "/plans/FY2571-ACT/TH-52")
    with trial.engine.reading() as read:
        document_id = get_document(read.session, "FY2571-ACT/TH-52").id
    page = measure_page(trial, planner, "Open the ranked list", f"/action-plans/{document_id}/ranking")
    form = planner.get(f"{page.url}?page=99").forms("rank")[-1]
    with trial.measure("Move a project to the first rank"):
        page = planner.send(form, {"rank": "1"})
    assert " to 1. " in page.text, page.text[:500]
