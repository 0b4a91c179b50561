"""Collects unread XML and problems while a BPMN file is parsed, and reads typed attributes.

"Unread" XML is an element or attribute that the model cannot represent; validation rejects it unless it is harmless. A
dialect is one engine's set of XML extensions. This engine's own settings are the `zeebe:` extensions of Camunda 8.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, overload

from lxml import etree

from saanphaen.engine.bpmn import rules
from saanphaen.engine.bpmn.juel import Untranslatable, is_juel, to_feel
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.model import Expression, Unread
from saanphaen.engine.bpmn.vocabulary import EXTENSION_ELEMENTS, NODE_KINDS, SEQUENCE_FLOW, local, reference
from saanphaen.engine.problems import Problem, Rule

# The name characters of XML 1.0, without the colon. The first character has no extra restriction, because some modelers
# start IDs with a digit. Examples are `Task_1`, `1st-step` and `อนุมัติ` (approve).
_ID = re.compile(
    r"[-.0-9A-Z_a-z\u00B7\u00C0-\u00D6\u00D8-\u00F6\u00F8-\u037D\u037F-\u1FFF\u200C\u200D\u203F\u2040"
    r"\u2070-\u218F\u2C00-\u2FEF\u3001-\uD7FF\uF900-\uFDCF\uFDF0-\uFFFD\U00010000-\U000EFFFF]*"
)
_BOOLEANS = {"true": True, "1": True, "false": False, "0": False}


class ParseContext:
    """Collects findings while one file is read."""

    def __init__(self, file: str, limits: Limits) -> None:
        self.file = file
        self.limits = limits
        self.unread: list[Unread] = []
        self.problems: list[Problem] = []
        self.forms: dict[str, str] = {}  # embedded forms, by the IDs that their tasks refer to
        self.generated_settings: set[etree._Element] = set()  # created by dialect translation
        self.process = ""  # id of the process that is being read
        self.declares_feel = False  # the file declares FEEL as its expression language
        self.loops_use_variable_names = False  # the dialect's loops name variables instead of data items
        self.uses_camunda_8_rules = False  # the file is written for Camunda 8, which is stricter
        self.declares_camunda_8 = False  # the file names Camunda 8 as its platform
        self.has_zeebe_settings = False  # the file has zeebe: settings, possibly beside foreign ones
        self._ids: frozenset[str | None] | None = None

    def ids_in_file(self, xml: etree._Element) -> frozenset[str | None]:
        """Return all IDs in the file that contains an element."""
        if self._ids is None:
            self._ids = frozenset(node.get("id") for node in xml.getroottree().iter("*"))
        return self._ids

    def report(self, rule: Rule, xml: etree._Element, element_id: str | None, **facts: object) -> None:
        """Record a problem at an XML element."""
        problem = rule.problem(element_id=element_id, file=self.file, line=xml.sourceline, **facts)
        self.problems.append(problem)

    def report_dangling(self, xml: etree._Element, element_id: str | None, attribute: str, reference: str) -> None:
        """Record a reference that is empty or points to a missing ID."""
        rule = rules.DANGLING_REFERENCE if reference else rules.EMPTY_REFERENCE
        self.report(rule, xml, element_id, attribute=attribute, reference=reference)

    @contextmanager
    def descriptive_part(self, *, is_descriptive: bool = True) -> Iterator[None]:
        """Downgrade the problems recorded in this block, because they concern a part that is not executed.

        If `is_descriptive` is false, the part is more than a description, and its problems stay unchanged.
        """
        first = len(self.problems)
        yield
        if is_descriptive:
            self.problems[first:] = map(rules.downgrade_for_non_executed_part, self.problems[first:])

    def record_unread(self, xml: etree._Element, element_id: str | None) -> None:
        """Record an XML element that the model cannot represent. Extensions are recorded one by one."""
        if xml.tag == EXTENSION_ELEMENTS:
            for child in xml.iterchildren("*"):
                self.record_unread(child, element_id)
            return
        parent = xml.getparent()
        owner = "" if parent is None else str(parent.tag)
        inside = next(xml.iterdescendants(*NODE_KINDS, SEQUENCE_FLOW), None)
        unread = Unread(
            element_id,
            str(xml.tag),
            line=xml.sourceline,
            owner=owner,
            value=text_of(xml),
            process=self.process,
            inside="" if inside is None else local(str(inside.tag)),
        )
        self.unread.append(unread)

    def read_text_only(self, xml: etree._Element, element_id: str | None) -> str:
        """Return the text of a text-only element, recording any child elements as unread."""
        if len(xml):
            for child in xml.iterchildren("*"):
                self.record_unread(child, element_id)
        return text_of(xml)

    def documentation_text(self, xml: etree._Element, element_id: str | None) -> str:
        """Return the text of a documentation element. Markup is allowed, but a nested flow node is recorded."""
        if len(xml) and next(xml.iterdescendants(*NODE_KINDS, SEQUENCE_FLOW), None) is not None:
            self.record_unread(xml, element_id)
        return text_of(xml)


class Attributes:
    """Reads the attributes of one XML element. Each is taken once, and `close` records the rest as unread."""

    __slots__ = ("_context", "_left", "element_id", "xml")

    def __init__(self, xml: etree._Element, context: ParseContext, element_id: str | None = None) -> None:
        self.xml = xml
        self._context = context
        # The attributes that have not been taken yet.
        self._left = dict(xml.attrib.items())
        self.element_id = element_id

    def __iter__(self) -> Iterator[str]:
        return iter(tuple(self._left))

    def text(self, name: str) -> str | None:
        """Take an attribute as it is written."""
        return self._left.pop(name, None)

    def name(self, name: str) -> str | None:
        """Take a name or id, whose length is limited."""
        value = self._left.pop(name, None)
        if name == "id" and value is not None and not _ID.fullmatch(value):
            facts: dict[str, Any] = {"attribute": name, "expected": "letters, digits, -, _ and .", "value": value}
            self._report(rules.BAD_ATTRIBUTE, facts)
        limit = self._context.limits.max_name
        if value is not None and len(value) > limit:
            self._report(rules.NAME_TOO_LONG, {"attribute": name, "limit": limit, "size": len(value)})
        return value

    def reference(self, name: str) -> str | None:
        """Take a QName reference, or None if it is empty. The prefix is ignored, as all IDs are in one file."""
        value = self._left.pop(name, None)
        if value is None:
            return None
        if not value.strip():
            self._report(rules.WITHOUT_EFFECT, {"name": f'{name}=""'})
        return reference(value) or None

    def flag(self, name: str, *, default: bool) -> bool:
        """Take an XSD boolean."""
        value = self._left.pop(name, None)
        if value is None:
            return default
        parsed = _BOOLEANS.get(value.strip())
        if parsed is not None:
            return parsed
        self._report(rules.BAD_ATTRIBUTE, {"attribute": name, "expected": "true or false", "value": value})
        return default

    def choice(self, name: str, default: str, *others: str) -> str:
        """Take an attribute that must have one of the given values."""
        value = self._left.pop(name, None)
        if value is None or value in (default, *others):
            return value or default
        self._report(
            rules.BAD_ATTRIBUTE, {"attribute": name, "expected": " or ".join((default, *others)), "value": value}
        )
        return default

    @overload
    def whole_number(self, name: str, *, default: int) -> int: ...

    @overload
    def whole_number(self, name: str, *, default: None = None) -> int | None: ...

    def whole_number(self, name: str, *, default: int | None = None) -> int | None:
        """Take a positive integer."""
        value = self._left.pop(name, None)
        if value is None:
            return default
        text = value.strip()
        if text.isascii() and text.isdigit() and len(text) < 10 and int(text) > 0:  # noqa: PLR2004 - fits any count
            return int(text)
        self._report(rules.BAD_ATTRIBUTE, {"attribute": name, "expected": "a whole number from 1 on", "value": value})
        return default

    def expression(self, name: str) -> Expression | None:
        """Take an attribute that may hold FEEL; an empty one counts as absent."""
        value = self._left.pop(name, None)
        return expression(value) if value is not None and value.strip() else None

    def _report(self, rule: Rule, facts: dict[str, Any]) -> None:
        self._context.report(rule, self.xml, self.element_id or self.xml.get("id"), **facts)

    def close(self) -> None:
        """Record every attribute that was not taken as unread."""
        if not self._left:
            return
        parent = self.xml.getparent()
        owner = "" if parent is None else str(parent.tag)
        for name, value in self._left.items():
            self._context.unread.append(
                Unread(
                    element_id=self.element_id,
                    tag=str(self.xml.tag),
                    attribute=name,
                    line=self.xml.sourceline,
                    owner=owner,
                    value=value,
                    process=self._context.process,
                )
            )


def expression(text: str) -> Expression:
    """Parse a text as FEEL if it starts with `=` or is a translatable `${…}`, and otherwise as a literal."""
    stripped = text.strip()
    if stripped.startswith("="):
        return Expression(stripped[1:].strip(), is_feel=True)
    if is_juel(stripped):
        try:
            return Expression(to_feel(stripped), is_feel=True, written=stripped)
        except Untranslatable:  # validation translates it again to report the reason
            return Expression(text, is_feel=False)
    return Expression(text, is_feel=False)


def has_feel_prefix(text: str) -> bool:
    """Return whether a text is marked as FEEL: it starts with `=` and is not decoration like `== a ==`."""
    stripped = text.strip()
    return stripped.startswith("=") and stripped[1:2] not in ("", "=")


def text_of(xml: etree._Element) -> str:
    """Return the stripped text of an element and everything in it."""
    return "".join(xml.itertext()).strip()
