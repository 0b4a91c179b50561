"""Versions of the shipped processes with a legal review or with a fault, and plans that run on them."""

from __future__ import annotations

import re

from tests.acceptance.story import Story
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.product import Product

PLAN = "provincial-plan"
UNIT = "TH-52"
ADMIN = "system_admin@TH"
PLANNER = "province_strategy@TH-52"
REVIEW = """<bpmn:userTask id="new" name="ตรวจสอบข้อกฎหมาย"><bpmn:extensionElements><zeebe:userTask />
<zeebe:assignmentDefinition candidateGroups="province_strategy@TH-52" /><zeebe:formDefinition formId="plan-analysis" />
</bpmn:extensionElements></bpmn:userTask>"""
JOIN = '<bpmn:parallelGateway id="new" name="รวมเส้นทาง" />'
MERGE = '<bpmn:exclusiveGateway id="new" name="รวมเส้นทาง" />'


def deploy_with(engine, element: str, *, before: str, key: str = PLAN, condition: str = "", bypass: str = "") -> None:
    """Deploy the shipped process with the element `new` on every flow into a step."""
    with engine.reading() as read:
        first = read.deployments.find(process_id=key)[-1]
        files = read.deployments.files(first.id)
    xml = re.sub(r"<bpmn:(incoming|outgoing)>.*?</bpmn:\1>", "", files[first.file].decode())
    guard = condition and f"<bpmn:conditionExpression>{condition}</bpmn:conditionExpression>"
    element += f'<bpmn:sequenceFlow id="on" sourceRef="new" targetRef="{before}">{guard}</bpmn:sequenceFlow>'
    if bypass:
        element += f"""<bpmn:exclusiveGateway id="if" default="in" /><bpmn:sequenceFlow id="in" sourceRef="if"
        targetRef="new" /><bpmn:sequenceFlow id="by" sourceRef="if" targetRef="{before}">
        <bpmn:conditionExpression>{bypass}</bpmn:conditionExpression></bpmn:sequenceFlow>"""
    xml = xml.replace(f'targetRef="{before}"', f'targetRef="{"if" if bypass else "new"}"')
    deploy_unchecked(
        engine, {**files, first.file: xml.replace("</bpmn:process>", f"{element}</bpmn:process>").encode()}
    )


class ProductStory(Story):
    """A new plan of Lampang in the whole product, in which the holders of the positions act."""

    def __init__(self, product: Product) -> None:
        super().__init__(product.engine, product.clock, product.files)
        self.product = product
        self.cycle = product.open_cycle([UNIT, "NU1"])

    def actor(self, task):
        return self.product.holder(task.candidate_groups[0]).actor

    def to_consultation(self) -> None:
        self.do("work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"}, unit=UNIT)
        self.do("close_collection", unit=UNIT, comment="ปิดรับ")
        self.do("analysis", {"summary": "วิเคราะห์"}, unit=UNIT)
        self.do("survey", {"respondents": 10, "summary": "สรุป"}, unit=UNIT)
        self.do("draft", {"edition": self.upload(UNIT)}, unit=UNIT)
