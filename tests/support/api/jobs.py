"""Deploys small processes and works on their jobs through the HTTP API."""

from tests.support.api.api_models import upload
from tests.support.engine import camunda_modeler
from tests.support.engine.bpmn import bundle, process

ACTIVATION = "/v2/jobs/activation"
ASK = {"type": "external.file", "timeout": 60_000, "maxJobsToActivate": 10, "requestTimeout": -1}
FORM = {"check.form": camunda_modeler.FORM.encode()}
ANSWER = {"outcome": "approve"}


def start(api, tenant="TH-52", key="filing", **task):
    diagram = process(key).start().service_task("file", "external.file", **task).end()
    api.engine.deploy(bundle(diagram.boundary("file", "full", error="FULL").end("refused")))
    with api.engine.unit_of_work() as uow:
        return uow.instances.start(key, {"title": "แผน", "pages": 3}, tenant=tenant).id


def activate(client, **options):
    response = client.post(ACTIVATION, json=ASK | options)
    assert response.status_code == 200, response.text
    return response.json["jobs"]


def report(client, job, action, **body):
    return client.post(f"/v2/jobs/{job['jobKey']}/{action}", json=body).status_code


def own(name="own"):
    return process(name).start()


def deploy(client, builder):
    response = upload(client, bundle(builder))
    assert response.status_code == 200, response.text
