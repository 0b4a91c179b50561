"""Small processes, a form and a decision for the tests of `/v2`."""

from __future__ import annotations

import json
from collections.abc import Mapping
from io import BytesIO
from typing import Any

from flask.testing import FlaskClient

from tests.support.engine.bpmn import bundle, process

OWN = "TH-52"
OTHER = "TH-50"
DESK = f"province_strategy@{OWN}"
THAI_ID = "แผนพัฒนา"
FORM = {
    "id": "review-form",
    "type": "default",
    "components": [
        {"type": "number", "key": "amount", "label": "Amount", "validate": {"required": True, "min": 1}},
        {"type": "datetime", "subtype": "date", "key": "day", "dateLabel": "Day"},
        {"type": "checkbox", "key": "urgent", "label": "Urgent"},
        {"type": "textfield", "key": "unit", "label": "Unit", "readonly": True},
        {
            "type": "dynamiclist",
            "path": "lines",
            "label": "Lines",
            "components": [{"type": "number", "key": "count", "label": "Count", "validate": {"max": 9}}],
        },
    ],
}
# Both rules match 100. The formula hides that overlap from validation, so that an evaluation can fail.
_DECISION = b"""<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="sizes" name="Sizes" namespace="s">
<decision id="size" name="Size"><decisionTable id="table">
<input label="Amount"><inputExpression typeRef="number"><text>amount</text></inputExpression></input>
<output name="size" typeRef="string"/>
<rule id="small"><inputEntry><text>&lt;= 100</text></inputEntry><outputEntry><text>"small"</text></outputEntry></rule>
<rule id="large"><inputEntry><text>&gt;= max(amount, 100)</text></inputEntry>
<outputEntry><text>"large"</text></outputEntry></rule>
</decisionTable></decision></definitions>"""


def files() -> dict[str, bytes]:
    """Return the files to deploy."""
    processes = {
        "review": process("review")
        .start()
        .user_task("check", name="Check", groups='="province_strategy@" + unit', form="review-form")
        .end(),
        "archive": process("archive").start().service_task("store", "external.store").end(),
        "parent": process("parent").start().call("child", "archive").end(),
        "payment": process("payment")
        .start()
        .catch("paid", message="paid", key_="=order")
        .catch("closed", signal="closed")
        .end(),
        "intake": process("intake").start(message="arrived").end(),
        "double": process(THAI_ID, version_tag="first").start().script("double", "=amount * 2", "twice").end(),
    }
    resources = {"review.form": json.dumps(FORM).encode(), "size.dmn": _DECISION}
    for name, builder in processes.items():
        resources |= bundle(builder, name=f"{name}.bpmn")
    return resources


def upload(client: FlaskClient, resources: Mapping[str, bytes], **fields: str) -> Any:
    """Send a deployment, and return the response."""
    return client.post(
        "/v2/deployments", data={"resources": [(BytesIO(data), name) for name, data in resources.items()], **fields}
    )


def post(client: FlaskClient, path: str, status: int = 200, **body: object) -> Any:
    """Send a request, check its status, and return its JSON."""
    response = client.post(f"/v2/{path}", json=body)
    assert response.status_code == status, (path, body, response.text)
    assert (response.mimetype == "application/problem+json") == (status >= 400)
    return response.json


def start(client: FlaskClient, process_id: str, **options: object) -> str:
    """Start an instance, and return its key."""
    body: dict[str, Any] = {"processDefinitionId": process_id, "variables": {"unit": OWN, "order": "A1"}, **options}
    return str(post(client, "process-instances", **body)["processInstanceKey"])


def search(client: FlaskClient, records: str, **conditions: object) -> list[Any]:
    """Return the first page of a search."""
    return list(post(client, f"{records}/search", filter=conditions)["items"])
