"""A small process with a legally required step."""

from __future__ import annotations

import json
from typing import Any

from saanphaen.engine import with_layout
from tests.support.engine.bpmn import process
from tests.support.web import DECIDE_FORM, GOVERNOR

FIRST = "demo-th-system-admin"
SECOND = "demo-th-second-admin"
"""The administrators of the demo."""
LAW = "พ.ร.ฎ. พ.ศ. 2565 มาตรา 14"


def files_of(plan: Any, *, drawn: bool = False) -> dict[str, bytes]:
    """Return the files of a process, with a form that has no outcome field."""
    return {
        "plan.bpmn": with_layout(plan.xml()) if drawn else plan.xml(),
        "decide.form": json.dumps({**DECIDE_FORM, "components": DECIDE_FORM["components"][:1]}).encode(),
    }


def statutory_process_files(*, resolution: bool = True, groups: str = GOVERNOR) -> dict[str, bytes]:
    """Return a process with a legally required resolution and a signature, or only the signature."""
    plan = process("plan", "จัดทำแผน").start()
    if resolution:
        plan.user_task("resolve", name="มติ", groups=GOVERNOR, form="decide")
    files = files_of(plan.user_task("sign", name="ลงนาม", groups=groups, form="decide").end())
    mark = f'id="resolve" xmlns:law="https://saanphaen.org/schema/1.0" law:requiredBy="{LAW}"'
    return {**files, "plan.bpmn": files["plan.bpmn"].replace(b'id="resolve"', mark.encode())}
