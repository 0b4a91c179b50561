"""The engine tutorial's diagram also meets the server's rules."""

from io import BytesIO

from tests.support.api.client import api
from tests.support.environment.manual import blocks

__all__ = ["api"]


def test_the_diagram_deploys_and_offers_its_first_task_to_the_planners(api):
    (xml,) = (block.content for block in blocks("docs/engine/tutorial.md") if block.info == "xml")

    deployed = api.client().post("/v2/deployments", data={"resources": (BytesIO(xml.encode()), "approval.bpmn")})
    assert deployed.status_code == 200, deployed.text
    started = api.client("TH-52").post("/v2/process-instances", json={"processDefinitionId": "approval"})
    assert started.status_code == 200, started.text

    (task,) = api.engine.tasks(element_id="draft")
    assert list(task.candidate_groups) == ["province_strategy@TH-52"]
