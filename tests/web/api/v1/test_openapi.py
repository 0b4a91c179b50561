"""The committed OpenAPI description is true for every operation."""

import json
from decimal import Decimal
from pathlib import Path

import pytest
from hypothesis import HealthCheck, Phase, given, seed, settings
from lxml import html

from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import YearValue
from saanphaen.workflows.plans.content.storage.working_copy import derive_uid, edit_working_copy
from tests.support.api.client import ALL, send_submission

SPEC = json.loads((Path(__file__).parents[4] / "docs/api/openapi.json").read_text("utf-8"))
OPERATIONS = [(method, path) for path, item in SPEC["paths"].items() for method in item if method != "parameters"]


@pytest.fixture
def client(office):
    return office.api.client("TH-55")


@pytest.fixture
def examples(office, client):
    """The path's ids, the query and the body of a request that finds data, for each operation."""
    project = office.add_project()
    with office.engine.unit_of_work(office.actor("planner")) as uow, edit_working_copy(uow, office.key) as copy:
        indicator = Indicator(name="พื้นที่รับน้ำ", values=(YearValue(year=2028, target=Decimal(5)),))
        copy.add(Item(uid=derive_uid("indicator"), parent=project, body=indicator))
    office.play_to("sign_submission")
    office.confirm(int(send_submission(client, office.progress()).json["id"]), by="planner")
    ids = {"plan_id": office.document_id, "number": 1, "year_id": office.year.id, "measure_id": office.rice}
    ids["submission_id"] = send_submission(client, office.values(), "second").json["id"]
    bodies = {"/api/v1/submissions/values": office.values(), "/api/v1/submissions/progress": office.progress()}
    return {
        (method, path): (
            {name: str(value) for name, value in ids.items() if name in path},
            {"cycle": office.cycle} if path == "/api/v1/projects" else {},
            bodies.get(path),
        )
        for method, path in OPERATIONS
    }


def test_the_committed_description_and_the_page_match_the_code(office):
    visitor = office.app.test_client()
    assert visitor.get("/api/v1/openapi.json").json == SPEC, (
        "Run: python -m saanphaen.web.api.v1 > docs/api/openapi.json"
    )
    response = visitor.get("/api/v1/docs")
    page = html.fromstring(response.text)
    assert {f"{method.upper()} {path}" for method, path in OPERATIONS} <= set(page.xpath("//h3/text()"))
    assert {link[1:] for link in page.xpath("//a/@href") if link[0] == "#"} <= set(page.xpath("//@id"))
    assert "unsafe" not in response.headers["Content-Security-Policy"]
    assert not page.xpath("//script | //style | //@style | //@href[contains(., '//')]")


def test_every_operation_needs_a_token_its_scope_and_the_right_unit(office, client, examples):
    neighbour = office.api.client("TH-52")
    for (method, path), (ids, query, body) in examples.items():
        request = {"method": method, "query_string": query, "json": body, "headers": {"Idempotency-Key": path}}
        url, other_scopes = path.format(**ids), set(ALL) - {"submit" if "submissions" in path else "plans"}
        assert office.app.test_client().open(url, **request).status_code == 401, path
        assert office.api.client("TH-55", other_scopes).open(url, **request).status_code == 403, path
        foreign, own = neighbour.open(url, **request), client.open(url, **request)
        assert foreign.status_code == 404 if ids or body else foreign.json["items"] == [], path
        assert own.status_code in {200, 202}, own.text
        assert own.json.get("items") != [], path


@pytest.mark.both_databases
@pytest.mark.slow
def test_generated_requests_get_the_documented_responses(office, client, examples, monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)  # Schemathesis writes a cache.
    import schemathesis

    schema = schemathesis.openapi.from_wsgi("/api/v1/openapi.json", office.app)
    schemathesis.checks.load_all_checks()
    names = ["not_a_server_error", "content_type_conformance", "response_schema_conformance", "negative_data_rejection"]
    options = {
        "headers": {"Authorization": client.environ_base["HTTP_AUTHORIZATION"]},
        "checks": schemathesis.checks.CHECKS.get_by_names(names),
    }
    schema.config.generation.update(with_security_parameters=False)

    def generate(cases):
        @seed(2570)
        @settings(max_examples=8, phases=[Phase.generate], suppress_health_check=list(HealthCheck))
        @given(cases)
        def check(case):
            case.call_and_validate(**options)

        check()

    for (method, path), (ids, query, body) in examples.items():
        operation = schema[path][method]
        sent = {"body": body, "headers": {"Idempotency-Key": path}} if body else {}
        assert operation.Case(path_parameters=ids, query=query, **sent).call_and_validate(**options).status_code < 300
        generate(operation.as_strategy() | operation.as_strategy(path_parameters=ids))
        generate(operation.as_strategy(generation_mode=schemathesis.GenerationMode.NEGATIVE))
