"""A small plan with a step that the law asks for."""

from __future__ import annotations

import json
from typing import Any

from engine import with_layout
from tests.support.engine.bpmn import process
from tests.support.web import DECIDE_FORM, GOVERNOR

FIRST, SECOND = "demo-th-system-admin", "demo-th-second-admin"
"""The administrators of the demo."""
LAW = "พ.ร.ฎ. พ.ศ. 2565 มาตรา 14"


def files_of(plan: Any, *, drawn: bool = False) -> dict[str, bytes]:
    """Return a plan that is built with its form, which has no outcome that would need a way."""
    return {
        "plan.bpmn": with_layout(plan.xml()) if drawn else plan.xml(),
        "decide.form": json.dumps({**DECIDE_FORM, "components": DECIDE_FORM["components"][:1]}).encode(),
    }


def lawful(*, resolution: bool = True, groups: str = GOVERNOR) -> dict[str, bytes]:
    """Return a resolution, which is marked, and a signature; or the signature alone."""
    plan = process("plan", "จัดทำแผน").start()
    if resolution:
        plan.user_task("resolve", name="มติ", groups=GOVERNOR, form="decide")
    files = files_of(plan.user_task("sign", name="ลงนาม", groups=groups, form="decide").end())
    mark = f'id="resolve" xmlns:law="https://saanphaen.org/schema/1.0" law:requiredBy="{LAW}"'
    return {**files, "plan.bpmn": files["plan.bpmn"].replace(b'id="resolve"', mark.encode())}
