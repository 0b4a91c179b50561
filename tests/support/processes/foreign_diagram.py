"""A diagram with what other tools write and bpmn-js alone would misread."""

from __future__ import annotations

from saanphaen.engine import with_layout

# IDs in Thai or with a leading digit, references with a prefix and to an imported type, the XML
# boolean "1", a line break from Windows, and a character outside the basic plane.
FOREIGN_SOURCE = """<?xml version="1.0" encoding="UTF-8"?>
<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"
    xmlns:tns="urn:trip" xmlns:xsd="http://www.w3.org/2001/XMLSchema" id="1d" targetNamespace="urn:trip">
  <signal id="ยกเลิก" name="cancelled" structureRef="xsd:string"/>
  <process id="ไปราชการ" name="ขอไปราชการ" isExecutable="1">
    <dataObject id="วงเงิน" name="amount" isCollection="false"/>
    <startEvent id="เริ่ม"/>
    <userTask id="ตรวจสอบ" name="ตรวจสอบ">
      <documentation>&#128663;</documentation>
      <extensionElements>
        <zeebe:userTask/>
        <zeebe:assignmentDefinition candidateGroups='="governor@" + unit'/>
      </extensionElements>
    </userTask>
    <boundaryEvent id="7f3a-11" attachedToRef="tns:ตรวจสอบ" cancelActivity="1">
      <timerEventDefinition id="ครบกำหนด"><timeDuration>P5D</timeDuration></timerEventDefinition>
    </boundaryEvent>
    <exclusiveGateway id="ทางแยก" name="วงเงิน&#13;&#10;เท่าใด" default="ปกติ">
      <incoming>f2</incoming><outgoing>เกินวงเงิน</outgoing><outgoing>f4</outgoing><outgoing>ปกติ</outgoing>
    </exclusiveGateway>
    <endEvent id="จบ"/>
    <endEvent id="cancel"><signalEventDefinition signalRef="tns:ยกเลิก"/></endEvent>
    <sequenceFlow id="f1" sourceRef="เริ่ม" targetRef="ตรวจสอบ"/>
    <sequenceFlow id="f2" sourceRef="ตรวจสอบ" targetRef="ทางแยก"/>
    <sequenceFlow id="เกินวงเงิน" sourceRef="ทางแยก" targetRef="cancel">
      <conditionExpression>= amount &gt; 9</conditionExpression>
    </sequenceFlow>
    <sequenceFlow id="f4" sourceRef="ทางแยก" targetRef="จบ">
      <conditionExpression>= amount &gt; 5</conditionExpression>
    </sequenceFlow>
    <sequenceFlow id="ปกติ" sourceRef="ทางแยก" targetRef="จบ"/>
    <sequenceFlow id="f5" sourceRef="7f3a-11" targetRef="cancel"/>
  </process>
</definitions>
"""
FOREIGN_DIAGRAM = with_layout(FOREIGN_SOURCE.encode())
