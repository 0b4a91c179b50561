"""The nodes and flows of a diagram written for a test, and their file: a cursor walks from node to node."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Self
from xml.sax.saxutils import escape, quoteattr

from tests.support.engine.bpmn_markup import event_within, flow

_HEAD = (
    '<?xml version="1.0" encoding="UTF-8"?>\n'
    '<bpmn:definitions xmlns:bpmn="http://www.omg.org/spec/BPMN/20100524/MODEL"'
    ' xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"'
    ' xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"'
    ' xmlns:saanphaen="https://saanphaen.org/schema/1.0"'
    ' id="defs" targetNamespace="http://example.org/test">\n'
)


@dataclass
class Node:
    id: str
    tag: str
    attributes: dict[str, str] = field(default_factory=dict)
    extensions: list[str] = field(default_factory=list)
    inner: list[str] = field(default_factory=list)
    default: str | None = None


class Outline:
    """The nodes and flows of a process or sub-process, in the order in which they were added."""

    def __init__(self, key: str, name: str | None = None, root: Outline | None = None) -> None:
        self.key = key
        self.name = name
        self.extensions: list[str] = []
        self._nodes: dict[str, Node] = {}
        self._flows: list[tuple[str, str, str, str | None]] = []
        self._cursor: str | None = None
        self._condition: str | None = None
        self._is_default = False
        self._root = root or self
        self._roots: dict[str, str] = {}
        self._held: list[str] = []
        self._associations: list[tuple[str, str]] = []

    # -- walking ----------------------------------------------------------------------------------------------------

    def at(self, node: str) -> Self:
        """Go on from a node that is there."""
        self._cursor = node
        return self

    @property
    def cursor(self) -> str:
        """The node from which the next flow leads."""
        assert self._cursor is not None
        return self._cursor

    def to(self, node: str) -> Self:
        """Draw a flow from the cursor to a node that is there or will be."""
        self._connect(node)
        self._cursor = node
        return self

    def apart(self) -> Self:
        """Leave the next node unconnected."""
        self._cursor = None
        return self

    def flow_if(self, condition: str) -> Self:
        """The next flow has a condition."""
        self._condition = condition
        return self

    def otherwise(self) -> Self:
        """The next flow is the default one."""
        self._is_default = True
        return self

    # -- writing ----------------------------------------------------------------------------------------------------

    def xml(self) -> bytes:
        """Return the file."""
        return file_of([self])

    def file(self) -> dict[str, bytes]:
        """Return the file under its key's name, as `deploy` takes it."""
        return {f"{self.key}.bpmn": self.xml()}

    def content(self) -> str:
        """Return the nodes and flows."""
        associations = "".join(
            f'<bpmn:association id="{source}_with_{target}" sourceRef="{source}" targetRef="{target}"/>'
            for source, target in self._associations
        )
        nodes = "".join(map(self._write_node, self._nodes.values()))
        raw_elements = "".join(self._held)
        return raw_elements + nodes + "".join(flow(*line) for line in self._flows) + associations

    def write(self) -> str:
        """Return the process element."""
        extensions = f"<bpmn:extensionElements>{''.join(self.extensions)}</bpmn:extensionElements>"
        name = f" name={quoteattr(self.name)}" if self.name else ""
        return (
            f'<bpmn:process id={quoteattr(self.key)}{name} isExecutable="true">'
            f"{extensions if self.extensions else ''}{self.content()}</bpmn:process>\n"
        )

    def root(self, xml: str) -> Self:
        """Add a root element as it is written."""
        self._root._roots[xml] = xml
        return self

    def holds(self, xml: str, node: str | None = None) -> Self:
        """Add an element as it is written: to a node, else to the process or sub-process itself."""
        (self._nodes[node].inner if node is not None else self._held).append(xml)
        return self

    def set(self, node: str, **attributes: str) -> Self:
        """Set attributes of a node."""
        self._nodes[node].attributes.update(attributes)
        return self

    @property
    def roots(self) -> str:
        """Messages, signals, errors and escalations."""
        return "".join(self._roots.values())

    def _place(self, node: Node, *, connect: bool = True) -> Self:
        assert node.id not in self._nodes, f"there is a {node.id!r} already"
        self._nodes[node.id] = node
        if connect and self._cursor is not None:
            self._connect(node.id)
        self._cursor = node.id
        return self

    def _connect(self, target: str) -> None:
        assert self._cursor is not None
        key = f"{self._cursor}_to_{target}_{len(self._flows)}"
        self._flows.append((key, self._cursor, target, self._condition))
        if self._is_default:
            self._nodes[self._cursor].default = key
        self._condition = None
        self._is_default = False

    def _write_node(self, node: Node) -> str:
        attributes = dict(node.attributes)
        if node.default:
            attributes["default"] = node.default
        text = "".join(f" {name}={quoteattr(value)}" for name, value in attributes.items())
        extensions = f"<bpmn:extensionElements>{''.join(node.extensions)}</bpmn:extensionElements>"
        inside = (extensions if node.extensions else "") + "".join(node.inner)
        return f"<bpmn:{node.tag} id={quoteattr(node.id)}{text}>{inside}</bpmn:{node.tag}>"

    def _event(self, event: dict[str, str]) -> list[str]:
        for name, tag in (("timer", "timeDuration"), ("date", "timeDate"), ("cycle", "timeCycle")):
            if name in event:
                body = f'<bpmn:{tag} xsi:type="bpmn:tFormalExpression">{escape(event[name])}</bpmn:{tag}>'
                return [f"<bpmn:timerEventDefinition>{body}</bpmn:timerEventDefinition>"]
        if "message" in event:
            reference = self._message(event["message"], event.get("key_"))
            return [f'<bpmn:messageEventDefinition messageRef="{reference}"/>']
        for kind, attribute in (("signal", "name"), ("error", "errorCode"), ("escalation", "escalationCode")):
            if kind in event:
                reference = self._root_element(kind, attribute, event[kind]) if event[kind] else ""
                link = f' {kind}Ref="{reference}"' if reference else ""
                return [f"<bpmn:{kind}EventDefinition{link}/>"]
        return event_within(event)

    def _message(self, name: str, key: str | None) -> str:
        extensions = ""
        if key is not None:
            extensions = (
                "<bpmn:extensionElements>"
                f"<zeebe:subscription correlationKey={quoteattr(key)}/></bpmn:extensionElements>"
            )
        return self._add_root(f"message:{name}:{key}", "message", f"name={quoteattr(name)}", extensions)

    def _root_element(self, kind: str, attribute: str, value: str) -> str:
        named = "" if attribute == "name" else f'name="{kind}" '
        return self._add_root(f"{kind}:{value}", kind, f"{named}{attribute}={quoteattr(value)}")

    def _add_root(self, name: str, tag: str, attributes: str, inside: str = "") -> str:
        roots = self._root._roots
        if name not in roots:
            roots[name] = f'<bpmn:{tag} id="root_{len(roots)}" {attributes}>{inside}</bpmn:{tag}>'
        return f"root_{list(roots).index(name)}"


def file_of(builders: Sequence[Outline]) -> bytes:
    """Write the processes of one file."""
    assert len(builders) == 1 or not any(b.roots for b in builders[1:]), "roots of one file come from one builder"
    return (
        _HEAD + "".join(b.roots for b in builders) + "".join(b.write() for b in builders) + "</bpmn:definitions>"
    ).encode()
