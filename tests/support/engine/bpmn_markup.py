"""The elements that stand inside a node of a diagram written for a test: mappings, markers, definitions of events."""

from __future__ import annotations

from xml.sax.saxutils import escape, quoteattr


def tag_of(name: str, attributes: dict[str, str | None]) -> list[str]:
    set_attributes = {key: value for key, value in attributes.items() if value is not None}
    if not set_attributes:
        return []
    return [f"<zeebe:{name} {' '.join(f'{key}={quoteattr(value)}' for key, value in set_attributes.items())}/>"]


def mapping(inputs: dict[str, str] | None, outputs: dict[str, str] | None) -> list[str]:
    lines = [
        f"<zeebe:{tag} source={quoteattr(source)} target={quoteattr(target)}/>"
        for tag, pairs in (("input", inputs), ("output", outputs))
        for target, source in (pairs or {}).items()
    ]
    return [f"<zeebe:ioMapping>{''.join(lines)}</zeebe:ioMapping>"] if lines else []


def loop_marker(many: dict[str, str]) -> list[str]:
    """The loop marker: `loop` is the condition, `most` the maximum, `before` tests before the first run."""
    attributes = (' testBefore="true"' if many.get("before") else "") + (
        f' loopMaximum="{many["most"]}"' if "most" in many else ""
    )
    test = f"<bpmn:loopCondition>{escape(many['loop'])}</bpmn:loopCondition>" if "loop" in many else ""
    return [f"<bpmn:standardLoopCharacteristics{attributes}>{test}</bpmn:standardLoopCharacteristics>"]


def loop_characteristics(each: str | None, many: dict[str, str]) -> list[str]:
    """Multi-instance: `each` is the collection; `item`, `collect`, `result`, `sequential`, `until` say the rest."""
    if "loop" in many or "most" in many:
        return loop_marker(many)
    if each is None:
        return []
    loop = {
        "inputCollection": each,
        "inputElement": many.get("item"),
        "outputCollection": many.get("collect"),
        "outputElement": many.get("result"),
    }
    until = many.get("until")
    condition = (
        f'<bpmn:completionCondition xsi:type="bpmn:tFormalExpression">{escape(until)}</bpmn:completionCondition>'
        if until
        else ""
    )
    sequential = ' isSequential="true"' if many.get("sequential") else ""
    sequential += many.get("behavior", "")  # attributes as they are written
    condition = many.get("complex", "") + condition  # elements as they are written
    extensions = f"<bpmn:extensionElements>{''.join(tag_of('loopCharacteristics', loop))}</bpmn:extensionElements>"
    tag = "multiInstanceLoopCharacteristics"
    return [f"<bpmn:{tag}{sequential}>{extensions}{condition}</bpmn:{tag}>"]


def event_within(event: dict[str, str]) -> list[str]:
    """An event that refers to nothing outside its scope."""
    if "condition" in event:
        body = f'<bpmn:condition xsi:type="bpmn:tFormalExpression">{escape(event["condition"])}</bpmn:condition>'
        return [f"<bpmn:conditionalEventDefinition>{body}</bpmn:conditionalEventDefinition>"]
    if "link" in event:
        return [f"<bpmn:linkEventDefinition name={quoteattr(event['link'])}/>"]
    if "compensate" in event:
        activity = f' activityRef="{event["compensate"]}"' if event["compensate"] else ""
        waits = ' waitForCompletion="false"' if event.get("waits") == "no" else ""
        return [f"<bpmn:compensateEventDefinition{activity}{waits}/>"]
    return [f"<bpmn:{kind}EventDefinition/>" for kind in ("terminate", "cancel") if kind in event]


def flow(key: str, source: str, target: str, condition: str | None) -> str:
    body = (
        f'<bpmn:conditionExpression xsi:type="bpmn:tFormalExpression">{escape(condition)}</bpmn:conditionExpression>'
        if condition
        else ""
    )
    return f'<bpmn:sequenceFlow id="{key}" sourceRef="{source}" targetRef="{target}">{body}</bpmn:sequenceFlow>'
