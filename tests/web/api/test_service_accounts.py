"""Service accounts are created, authenticated, limited and ended."""

import json
import os
import subprocess
import sys
from contextlib import closing
from dataclasses import replace
from http.client import HTTPConnection
from pathlib import Path

import pytest
from sqlalchemy import select

from saanphaen.engine import Actor, NotAuthorized
from saanphaen.web import create_app
from saanphaen.web.api.common import authentication
from saanphaen.web.api.common.limits import MAX_BODY
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.workflows.administration.service_accounts.commands import AddServiceAccount, add_as_operator, revoke
from saanphaen.workflows.administration.service_accounts.models import ServiceAccount
from tests.support.api.api_models import OWN
from tests.support.api.client import Api, api, credentials
from tests.support.command import Command
from tests.support.engine import camunda_modeler
from tests.support.imports.import_cases import ADMIN, SECOND
from tests.support.pages.flashed import assert_confirms_once
from tests.support.product import Product
from tests.support.servers.request_scheduling import house

__all__ = ["api", "house"]

ADD = ("service-accounts", "add", "records", "--unit", "TH", "--scopes", "read,start,jobs,messages,operate,deploy")


def status(api, token):
    return api.product.app.test_client().get("/v2/topology", headers={"Authorization": f"Bearer {token}"}).status_code


def exchange(api, token, grant="client_credentials"):
    form = {"grant_type": grant, "client_id": "records", "client_secret": token, "audience": "ignored"}
    return api.product.app.test_client().post("/oauth/token", data=form)


@pytest.mark.both_databases
def test_the_operators_account_is_audited_and_revoked(api, database_url, tmp_path):
    command = Command(database_url, tmp_path)
    # A separate process has not imported the pages, so it shows whether the command depends on them.
    arguments = [Path(sys.executable).with_name("saanphaen"), *ADD, "--json"]
    token = json.loads(subprocess.check_output(arguments, env=os.environ | command.environment))["token"]
    temporary = exchange(api, token).json["access_token"]
    assert status(api, token) == status(api, temporary) == 200
    with api.engine.reading() as read:
        assert token not in repr(tuple(read.session.execute(select(ServiceAccount.__table__)).one()))
    assert "'records' already exists" in command(*ADD).stderr
    assert command("service-accounts", "revoke", "records").exit_code == 0
    assert status(api, token) == status(api, temporary) == 401
    assert exchange(api, token).json["error"] == "invalid_client"
    (listed,) = json.loads(command("service-accounts", "list", "--json").stdout)
    assert (listed["state"], "token" in listed) == ("revoked", False)
    audit = api.product.browser(api.product.holder("auditor@TH").actor.id).get("/audit/authority").text
    assert "เพิ่มบัญชีเชื่อมต่อระบบ" in audit
    assert "ยกเลิกบัญชีเชื่อมต่อระบบ" in audit
    for option, remedy in (("--unit", "TH-52"), ("--scopes", "plans, submit"), ("--job-types", "not built in")):
        refused = command(*ADD, option, "plan.submit")
        assert refused.exit_code
        assert remedy in refused.stderr
    for unit in ("TH", OWN):
        added = command(*ADD[:2], unit, *ADD[3:], "--unit", unit, "--json")
        assert (added.exit_code, json.loads(added.stdout)["unit"]) == (0, unit)
        assert ("cannot deploy" in added.stderr) == (unit == OWN)
    assert "SAANPHAEN_API=1" in command(*ADD).stderr


def test_the_operators_token_runs_a_modeler_diagram_through_the_sdk(sdk, configuration, database_url, tmp_path):
    token = json.loads(Command(database_url, tmp_path)(*ADD, "--json").stdout)["token"]
    resources = {tmp_path / "budget.bpmn": camunda_modeler.DIAGRAM, tmp_path / "check.form": camunda_modeler.FORM}
    for path, text in resources.items():
        path.write_text(text, "utf-8")
    basic = {"CAMUNDA_BASIC_AUTH_PASSWORD": token}
    with sdk.CamundaClient(configuration=configuration | basic) as client:
        for _again in range(2):
            assert client.deploy_resources_from_files(list(resources)).processes[0].process_definition_version == 1
        body = {"processDefinitionId": "budget", "variables": {"unit": OWN, "amount": 5}}
        key = client.create_process_instance(data=sdk.ProcessCreationById.from_dict(body)).process_instance_key
        assert [task.name for task in client.search_user_tasks().items] == ["ตรวจคำขอ"]
        client.cancel_process_instance(key, data=None)
        assert client.get_process_instance(key).state == "TERMINATED"


def test_a_token_ends_with_its_last_day_and_an_access_token_after_an_hour(api):
    with api.engine.unit_of_work() as uow:
        _account, token = add_as_operator(
            uow, AddServiceAccount("x", OWN, ("read",), "x", api.product.day()), operator="x"
        )
    temporary = exchange(api, token).json["access_token"]
    api.product.clock.advance(hours=1)
    assert (status(api, token), status(api, temporary)) == (200, 401)
    api.product.clock.advance(hours=13, minutes=59)  # 23:59 in Bangkok
    assert exchange(api, token).json["expires_in"] == 60
    api.product.clock.advance(minutes=1)
    assert status(api, token) == 401


def test_only_real_credentials_are_accepted(api):
    token, client = api.token(), api.product.app.test_client()
    assert client.get("/v2/topology", auth=credentials(token)).status_code == 200
    assert client.post("/oauth/token", data={"grant_type": "client_credentials"}, auth=credentials(token)).json["scope"]
    assert exchange(api, token, "password").json["error"] == "unsupported_grant_type"
    temporary = exchange(api, token).json["access_token"]
    assert exchange(api, temporary).status_code == 401
    for header in ("Bearer", "Bearer é", "Bearer a=b", "Basic !", token, f"Bearer {token}0", f"Bearer x{temporary}"):
        assert client.get("/v2/topology", headers={"Authorization": header}).status_code == 401


def test_a_replaced_secret_key_opens_no_access_token_and_the_service_token_stays(api, monkeypatch):
    token, product = api.token(), api.product
    temporary = exchange(api, token).json["access_token"]
    settings = product.app.extensions["saanphaen"].settings
    replaced = replace(settings, secret_key="n" * 40, previous_key=settings.secret_key)
    monkeypatch.setattr(product, "app", create_app(replaced, engine=product.engine, people=OrganizationDirectory()))

    assert (status(api, temporary), status(api, token)) == (401, 200)


def test_the_page_needs_two_people_and_only_the_requester_gets_the_token(api):
    first, second = api.product.browser(ADMIN), api.product.browser(SECOND)
    form = {"v:name": "e-Office", "v:responsible": "x", "v:unit": OWN, "v:scopes": "jobs"}
    form |= {"v:last_day:day": "30", "v:last_day:month": "12", "v:last_day:year": "2570"}
    refused = first.post("/service-accounts/new", {**form, "v:job_types": "plan.submit"})
    assert (refused.status_code, "e-Office" in refused.text) == (422, True)
    assert "send-letter" in refused.text
    first.post("/service-accounts/new", form)
    assert first.post("/approvals/1/approved").status_code == 403
    assert "e-Office" not in first.get("/service-accounts").text
    assert second.post("/approvals/1/approved").status_code == 303
    with api.engine.reading() as read:
        number = read.session.scalars(select(ServiceAccount.id)).one()
    assert second.post(f"/service-accounts/{number}/token").status_code == 403
    shown = first.post(f"/service-accounts/{number}/token")
    assert ("spn_" in shown.text, "no-store" in shown.headers["Cache-Control"]) == (True, True)
    assert first.post(f"/service-accounts/{number}/token").status_code == 303
    with pytest.raises(NotAuthorized), api.engine.unit_of_work(Actor(f"service:{number}")) as uow:
        revoke(uow, number)
    first.get("/service-accounts")
    assert_confirms_once(first, "/service-accounts", "/revoke")


def test_bad_and_large_bodies_are_problems(api):
    client = api.client()
    values = (b"NaN", b'"\\u0000"', b'"\\ud800"', b"9" * 5000, b"1e999999999", b"[" * 70 + b"]" * 70, b"[" * 99_999)
    wrapped = (b'{"name": "x", "variables": {"x": %b}}' % value for value in values)
    for body in (b"{", b"[]", b"\xff", *wrapped, b" " * (MAX_BODY + 1)):
        response = client.post("/v2/messages/publication", data=body, content_type="application/json")
        assert response.status_code == (413 if len(body) > MAX_BODY else 400), body[:60]
        assert response.mimetype == "application/problem+json"
        assert response.json.keys() == {"type", "title", "status", "detail", "instance", "code"}


@pytest.mark.usefixtures("configuration")
def test_the_server_itself_refuses_a_large_stream_with_a_problem(house):
    with closing(HTTPConnection(*house.door.getsockname())) as connection:
        connection.request("POST", "/v2/deployments", iter([b" " * (MAX_BODY + 500_000)]))
        response = connection.getresponse()
        assert (response.status, json.load(response)["code"]) == (413, "request_too_large")


def test_each_account_has_its_own_rate_limit(sqlite_url, tmp_path, monkeypatch):
    monkeypatch.setattr(authentication, "MAX_FAILURES", 1)
    with closing(Product(sqlite_url, tmp_path, api_rate_limit=2)) as demo:
        api = Api(demo)
        assert [status(api, "wrong") for _ in range(2)] == [401, 429]
        client = api.client()
        assert [client.get("/v2/topology").status_code for _ in range(3)] == [200, 200, 429]
        assert status(api, api.token()) == 200
        demo.clock.advance(seconds=int(client.get("/v2/topology").headers["Retry-After"]))
        assert client.get("/v2/topology").status_code == 200


def test_the_api_is_off_by_default(api, tmp_path):
    for setting, expected in (({}, 404), ({"SAANPHAEN_API": "1"}, 401)):
        environment = {"SAANPHAEN_SECRET_KEY": "k" * 40, "SAANPHAEN_DATA_DIR": str(tmp_path), **setting}
        app = create_app(Settings.from_env(environment), engine=api.engine, people=OrganizationDirectory())
        assert {app.test_client().get(path).status_code for path in ("/v2/topology", "/api/v1/plans")} == {expected}
