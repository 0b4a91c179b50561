"""A token cannot choose who gets a task in an instance that a person started."""

from tests.support.api.api_models import DESK, OWN, files, post, search, start
from tests.support.api.client import api
from tests.support.api.jobs import ANSWER, FORM, activate, deploy, own, report
from tests.support.engine.bpmn import bundle, process
from tests.support.engine.unchecked import deploy_unchecked

__all__ = ["api"]

GOVERNOR = f"governor@{OWN}"
INITIAL = {"unit": OWN, "who": GOVERNOR, "amount": True}  # The number 1 must not pass for this amount.
CHOICE = {"who": DESK}


def signed(builder, groups="=who", **options):
    return bundle(builder.user_task("sign", groups=groups, form="check", **options).end()) | FORM


def test_no_command_changes_the_variable_that_names_the_signer(api):
    client = api.client(OWN)
    steps = own().service_task("file", "external.file").user_task("check", groups=DESK, form="check")
    steps.catch("paid", message="paid", key_='="a"').catch("closed", signal="closed").catch("told", signal="told")
    deploy_unchecked(api.engine, signed(steps))
    deploy(api.client(), own("relay").throw("tell", signal="told", inputs={"who": "=who"}).end())
    instance = api.engine.start("own", INITIAL)
    post(client, "messages/publication", name="paid", correlationKey="a", timeToLive=9000, variables=CHOICE | {"n": 1})
    (job,) = activate(client)
    refusal = client.put(f"/v2/element-instances/{job['processInstanceKey']}/variables", json={"variables": CHOICE})
    assert (refusal.status_code, refusal.json["code"]) == (403, "decided_by_others")
    assert "'who'" in refusal.json["detail"]
    assert report(client, job, "completion", variables=CHOICE) == 403
    assert report(client, job, "error", errorCode="FULL", variables=CHOICE) == 403
    assert report(client, job, "completion", variables=job["variables"] | {"number": 7}) == 204
    (task,) = search(client, "user-tasks")
    post(client, f"user-tasks/{task['userTaskKey']}/completion", 403, variables=ANSWER | CHOICE)
    post(client, f"user-tasks/{task['userTaskKey']}/completion", 204, variables=ANSWER)
    post(client, "signals/broadcast", signalName="closed", variables=CHOICE)
    start(client, "relay", variables=CHOICE)
    (task,) = search(client, "user-tasks", elementId="sign")
    assert task["candidateGroups"] == [GOVERNOR]
    assert api.engine.variables(instance.id).items() >= {"n": 1, "number": 7}.items()
    received = [entry for entry in api.engine.history(instance.id) if entry.kind.endswith("_received")]
    assert [entry.details["ignored"] for entry in received] == [["who"]] * 3

    start(client, "own", variables=INITIAL)
    assert report(client, activate(client)[0], "completion", variables=CHOICE) == 204


def test_a_variable_that_leads_to_the_signer_is_protected_too(api):
    def filing(name="own", **options):
        return own(name).service_task("file", "external.file", **options)

    client = api.client(OWN)
    api.engine.deploy(signed(own("signing")))
    api.engine.deploy(signed(process("listening").start(signal="filed")))
    api.engine.deploy(bundle(filing("child").end()))
    api.engine.deploy(bundle(own("receiver").catch("hear", signal="sent").end()))
    api.engine.deploy(signed(own("caller").call("call", "receiver", outputs={"who": "=amount"})))
    by_size = f'=if size = "large" then "{GOVERNOR}" else "{DESK}"'
    for resources in (
        signed(filing(outputs={"who": "=amount"})),
        signed(filing().script("copy", "=amount", "case.signer"), "=case.signer"),
        bundle(filing().throw("tell", signal="sent").end()),
        signed(filing(), "=signers[loopCounter]", each="=amount"),
        signed(filing(), each="=amount", item="who"),
        signed(filing().decide("weigh", "size", "size"), by_size) | {"size.dmn": files()["size.dmn"]},
        signed(own().call("call", "child", outputs={"who": "=amount"})),
        bundle(filing().call("call", "signing", inputs={"who": "=amount"}).end()),
        bundle(filing().throw("tell", signal="filed", inputs={"who": "=amount"}).end()),
    ):
        api.engine.deploy(resources)
        api.engine.start("own", INITIAL)
        (job,) = activate(client)
        assert "'amount'" in post(client, f"jobs/{job['jobKey']}/completion", 403, variables={"amount": 1})["detail"]
        assert report(client, job, "completion", variables={"number": 7}) == 204


def test_a_result_that_would_erase_the_signer_waits_for_an_administrator(api):
    client = api.client(OWN)
    api.engine.deploy(signed(own().service_task("file", "external.file", outputs={"who": "=approver"})))
    instance = api.engine.start("own", INITIAL)
    (job,) = activate(client)
    assert "administrator must set" in post(client, f"jobs/{job['jobKey']}/completion", 403)["detail"]
    api.engine.set_variables(instance.id, {"approver": DESK})
    assert report(client, job, "completion", variables={"approver": DESK}) == 204
    assert search(client, "user-tasks")[0]["candidateGroups"] == [DESK]
