"""A diagram as the desktop Camunda Modeler writes it for Camunda 8, with every kind of setting that its panel has."""

from __future__ import annotations

from typing import Final

DIAGRAM: Final = """<?xml version="1.0" encoding="UTF-8"?>
<bpmn:definitions xmlns:bpmn="http://www.omg.org/spec/BPMN/20100524/MODEL" \
xmlns:bpmndi="http://www.omg.org/spec/BPMN/20100524/DI" xmlns:dc="http://www.omg.org/spec/DD/20100524/DC" \
xmlns:di="http://www.omg.org/spec/DD/20100524/DI" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" \
xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" xmlns:modeler="http://camunda.org/schema/modeler/1.0" \
xmlns:color="http://www.omg.org/spec/BPMN/non-normative/color/1.0" xmlns:bioc="http://bpmn.io/schema/bpmn/biocolor/1.0" \
id="Definitions_1" targetNamespace="http://bpmn.io/schema/bpmn" exporter="Camunda Modeler" exporterVersion="5.30.0" \
modeler:executionPlatform="Camunda Cloud" modeler:executionPlatformVersion="8.6.0">
  <bpmn:process id="budget" name="คำของบประมาณ" isExecutable="true">
    <bpmn:extensionElements>
      <zeebe:versionTag value="1.4" />
    </bpmn:extensionElements>
    <bpmn:startEvent id="StartEvent_1" name="มีคำขอ">
      <bpmn:outgoing>Flow_1</bpmn:outgoing>
    </bpmn:startEvent>
    <bpmn:sequenceFlow id="Flow_1" sourceRef="StartEvent_1" targetRef="Activity_check" />
    <bpmn:userTask id="Activity_check" name="ตรวจคำขอ" zeebe:modelerTemplate="budget.check" zeebe:modelerTemplateVersion="3">
      <bpmn:documentation>ดูยอดรวมก่อน</bpmn:documentation>
      <bpmn:extensionElements>
        <zeebe:userTask />
        <zeebe:formDefinition formId="check" />
        <zeebe:assignmentDefinition candidateGroups="=&#34;province_strategy@&#34; + unit" />
        <zeebe:taskSchedule dueDate="=now() + duration(&#34;P5D&#34;)" followUpDate="=now() + duration(&#34;P3D&#34;)" />
        <zeebe:priorityDefinition priority="70" />
        <zeebe:ioMapping>
          <zeebe:input source="=amount * 2" target="doubled" />
          <zeebe:output source="=outcome" target="verdict" />
        </zeebe:ioMapping>
        <zeebe:properties>
          <zeebe:property name="owner" value="กลุ่มงานยุทธศาสตร์" />
        </zeebe:properties>
      </bpmn:extensionElements>
      <bpmn:incoming>Flow_1</bpmn:incoming>
      <bpmn:outgoing>Flow_2</bpmn:outgoing>
    </bpmn:userTask>
    <bpmn:exclusiveGateway id="Gateway_1" name="เห็นชอบหรือไม่" default="Flow_no">
      <bpmn:incoming>Flow_2</bpmn:incoming>
      <bpmn:outgoing>Flow_yes</bpmn:outgoing>
      <bpmn:outgoing>Flow_no</bpmn:outgoing>
    </bpmn:exclusiveGateway>
    <bpmn:sequenceFlow id="Flow_2" sourceRef="Activity_check" targetRef="Gateway_1" />
    <bpmn:sequenceFlow id="Flow_yes" name="เห็นชอบ" sourceRef="Gateway_1" targetRef="Activity_sum">
      <bpmn:conditionExpression xsi:type="bpmn:tFormalExpression">=verdict = "approve"</bpmn:conditionExpression>
    </bpmn:sequenceFlow>
    <bpmn:sequenceFlow id="Flow_no" sourceRef="Gateway_1" targetRef="Event_no" />
    <bpmn:scriptTask id="Activity_sum" name="รวมยอด">
      <bpmn:extensionElements>
        <zeebe:script expression="=amount + doubled_before" resultVariable="total" />
        <zeebe:ioMapping>
          <zeebe:input source="=amount" target="doubled_before" />
        </zeebe:ioMapping>
      </bpmn:extensionElements>
      <bpmn:incoming>Flow_yes</bpmn:incoming>
      <bpmn:outgoing>Flow_3</bpmn:outgoing>
      <bpmn:multiInstanceLoopCharacteristics isSequential="true">
        <bpmn:extensionElements>
          <zeebe:loopCharacteristics inputCollection="=[1, 2]" inputElement="part" outputCollection="totals" \
outputElement="=total" />
        </bpmn:extensionElements>
      </bpmn:multiInstanceLoopCharacteristics>
    </bpmn:scriptTask>
    <bpmn:sequenceFlow id="Flow_3" sourceRef="Activity_sum" targetRef="Event_wait" />
    <bpmn:intermediateCatchEvent id="Event_wait" name="รอหนึ่งวัน">
      <bpmn:incoming>Flow_3</bpmn:incoming>
      <bpmn:outgoing>Flow_4</bpmn:outgoing>
      <bpmn:timerEventDefinition id="TimerEventDefinition_1">
        <bpmn:timeDuration xsi:type="bpmn:tFormalExpression">P1D</bpmn:timeDuration>
      </bpmn:timerEventDefinition>
    </bpmn:intermediateCatchEvent>
    <bpmn:sequenceFlow id="Flow_4" sourceRef="Event_wait" targetRef="Event_yes" />
    <bpmn:endEvent id="Event_yes" name="ได้รับงบประมาณ">
      <bpmn:incoming>Flow_4</bpmn:incoming>
    </bpmn:endEvent>
    <bpmn:endEvent id="Event_no">
      <bpmn:incoming>Flow_no</bpmn:incoming>
    </bpmn:endEvent>
    <bpmn:textAnnotation id="TextAnnotation_1">
      <bpmn:text>ตามระเบียบข้อ 12</bpmn:text>
    </bpmn:textAnnotation>
    <bpmn:association id="Association_1" associationDirection="None" sourceRef="Activity_check" \
targetRef="TextAnnotation_1" />
    <bpmn:group id="Group_1" categoryValueRef="CategoryValue_1" />
  </bpmn:process>
  <bpmn:category id="Category_1">
    <bpmn:categoryValue id="CategoryValue_1" value="ช่วงพิจารณา" />
  </bpmn:category>
  <bpmn:message id="Message_1" name="budget-changed">
    <bpmn:extensionElements>
      <zeebe:subscription correlationKey="=request_id" />
    </bpmn:extensionElements>
  </bpmn:message>
  <bpmndi:BPMNDiagram id="BPMNDiagram_1">
    <bpmndi:BPMNPlane id="BPMNPlane_1" bpmnElement="budget">
      <bpmndi:BPMNShape id="StartEvent_1_di" bpmnElement="StartEvent_1">
        <dc:Bounds x="182" y="162" width="36" height="36" />
        <bpmndi:BPMNLabel>
          <dc:Bounds x="183" y="205" width="35" height="14" />
        </bpmndi:BPMNLabel>
      </bpmndi:BPMNShape>
      <bpmndi:BPMNShape id="Activity_check_di" bpmnElement="Activity_check" bioc:stroke="#205022" bioc:fill="#c8e6c9" \
color:background-color="#c8e6c9" color:border-color="#205022">
        <dc:Bounds x="270" y="140" width="100" height="80" />
        <bpmndi:BPMNLabel />
      </bpmndi:BPMNShape>
      <bpmndi:BPMNShape id="Gateway_1_di" bpmnElement="Gateway_1" isMarkerVisible="true">
        <dc:Bounds x="425" y="155" width="50" height="50" />
        <bpmndi:BPMNLabel>
          <dc:Bounds x="410" y="131" width="81" height="14" />
        </bpmndi:BPMNLabel>
      </bpmndi:BPMNShape>
      <bpmndi:BPMNShape id="Activity_sum_di" bpmnElement="Activity_sum">
        <dc:Bounds x="540" y="140" width="100" height="80" />
        <bpmndi:BPMNLabel />
      </bpmndi:BPMNShape>
      <bpmndi:BPMNShape id="Event_wait_di" bpmnElement="Event_wait">
        <dc:Bounds x="702" y="162" width="36" height="36" />
        <bpmndi:BPMNLabel>
          <dc:Bounds x="692" y="205" width="57" height="14" />
        </bpmndi:BPMNLabel>
      </bpmndi:BPMNShape>
      <bpmndi:BPMNShape id="Event_yes_di" bpmnElement="Event_yes">
        <dc:Bounds x="802" y="162" width="36" height="36" />
        <bpmndi:BPMNLabel>
          <dc:Bounds x="777" y="205" width="87" height="14" />
        </bpmndi:BPMNLabel>
      </bpmndi:BPMNShape>
      <bpmndi:BPMNShape id="Event_no_di" bpmnElement="Event_no">
        <dc:Bounds x="572" y="272" width="36" height="36" />
      </bpmndi:BPMNShape>
      <bpmndi:BPMNShape id="TextAnnotation_1_di" bpmnElement="TextAnnotation_1">
        <dc:Bounds x="400" y="60" width="130" height="30" />
        <bpmndi:BPMNLabel />
      </bpmndi:BPMNShape>
      <bpmndi:BPMNShape id="Group_1_di" bpmnElement="Group_1">
        <dc:Bounds x="240" y="40" width="320" height="210" />
        <bpmndi:BPMNLabel>
          <dc:Bounds x="370" y="47" width="61" height="14" />
        </bpmndi:BPMNLabel>
      </bpmndi:BPMNShape>
      <bpmndi:BPMNEdge id="Flow_1_di" bpmnElement="Flow_1">
        <di:waypoint x="218" y="180" />
        <di:waypoint x="270" y="180" />
      </bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge id="Flow_2_di" bpmnElement="Flow_2">
        <di:waypoint x="370" y="180" />
        <di:waypoint x="425" y="180" />
      </bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge id="Flow_yes_di" bpmnElement="Flow_yes">
        <di:waypoint x="475" y="180" />
        <di:waypoint x="540" y="180" />
        <bpmndi:BPMNLabel>
          <dc:Bounds x="488" y="162" width="40" height="14" />
        </bpmndi:BPMNLabel>
      </bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge id="Flow_no_di" bpmnElement="Flow_no">
        <di:waypoint x="450" y="205" />
        <di:waypoint x="450" y="290" />
        <di:waypoint x="572" y="290" />
      </bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge id="Flow_3_di" bpmnElement="Flow_3">
        <di:waypoint x="640" y="180" />
        <di:waypoint x="702" y="180" />
      </bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge id="Flow_4_di" bpmnElement="Flow_4">
        <di:waypoint x="738" y="180" />
        <di:waypoint x="802" y="180" />
      </bpmndi:BPMNEdge>
      <bpmndi:BPMNEdge id="Association_1_di" bpmnElement="Association_1">
        <di:waypoint x="355" y="140" />
        <di:waypoint x="415" y="90" />
      </bpmndi:BPMNEdge>
    </bpmndi:BPMNPlane>
  </bpmndi:BPMNDiagram>
</bpmn:definitions>
"""
"""Runs by itself with `amount` and `unit`; its one task has the form `check`."""
FORM: Final = (
    '{"type": "default", "id": "check", "components": [{"type": "radio", "key": "outcome", "label": "ผล",'
    ' "values": [{"label": "เห็นชอบ", "value": "approve"}, {"label": "ไม่เห็นชอบ", "value": "reject"}]}],'
    ' "exporter": {"name": "Camunda Modeler", "version": "5.30.0"}, "schemaVersion": 17}'
)
