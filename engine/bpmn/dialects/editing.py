"""Writing settings anew: what another tool says of an element, in the extension elements that the reader knows."""

from __future__ import annotations

from collections.abc import Container, Mapping
from typing import Final

from lxml import etree

from engine.bpmn import rules
from engine.bpmn.juel import is_juel, quoted, to_feel
from engine.bpmn.parse_context import ParseContext, expression, is_marked, text_of
from engine.bpmn.vocabulary import EXTENSION_ELEMENTS, bpmn, local, namespace, reference, zeebe

_ONE_OF: Final[Mapping[str, tuple[str, ...]]] = {
    "taskDefinition": ("calledDecision", "script"),
    "calledDecision": ("taskDefinition", "script"),
    "script": ("taskDefinition", "calledDecision"),
    "formDefinition": ("formDefinition",),
}
"""What an element does is said in one of these; a form is named once."""
_XSI_TYPE: Final = "{http://www.w3.org/2001/XMLSchema-instance}type"
_SAY_NOTHING: Final = frozenset({"id", "name", "type", "evaluatesToTypeRef"})  # attributes of a role's expression


class Foreign:
    """One BPMN element with what the given namespaces say of it; what nobody takes stays, and is told by the gate."""

    def __init__(self, xml: etree._Element, spaces: Container[str], context: ParseContext) -> None:
        self.xml = xml
        self.context = context
        self._spaces = spaces
        self._names: dict[str, str] = {}
        self.doubled: list[str] = []  # attributes of one name for several engines of the family
        for name in map(str, xml.attrib):
            if name.startswith("{") and namespace(name) in spaces and self._names.setdefault(local(name), name) != name:
                self.doubled.append(name)

    @property
    def element_id(self) -> str | None:
        """The id of the element, else of the nearest one around it."""
        around = (xml.get("id") for xml in (self.xml, *self.xml.iterancestors()))
        return next((found for found in around if found), None)

    def says(self, name: str) -> bool:
        """Tell whether an attribute is left to be taken."""
        return name in self._names

    def names(self) -> tuple[str, ...]:
        """Return the local names of attributes that are left."""
        return tuple(self._names)

    def peek(self, name: str) -> str | None:
        """Return an attribute and leave it."""
        return self.xml.get(self._names[name]) if name in self._names else None

    def take(self, name: str) -> str | None:
        """Return an attribute and remove it."""
        key = self._names.pop(name, None)
        return None if key is None else str(self.xml.attrib.pop(key))

    def is_set(self, name: str) -> bool:
        """Take an attribute that is true; any other value is left for the gate."""
        return self.peek(name) == "true" and self.take(name) is not None

    def children(self, name: str | None = None) -> list[etree._Element]:
        """Return the extension elements of these namespaces, or those of one name."""
        found = list(self.xml.iterfind(f"{EXTENSION_ELEMENTS}/*"))  # jBPM writes several holders
        return [
            child
            for child in found
            if namespace(str(child.tag)) in self._spaces and name in (None, local(str(child.tag)))
        ]

    def put(self, setting: str, **attributes: str | None) -> etree._Element:
        """Write attributes of a zeebe setting; what the file itself says there counts, and a difference is told.

        Of two other ways to say it, one that is there with another value is a contradiction.
        """
        own = self._own_instead_of(setting) if self.context.has_own_settings else None
        if own is not None and any(attributes.values()):
            self.says_otherwise(next(name for name, value in attributes.items() if value), own)
            return etree.Element(zeebe(setting))  # which nobody reads
        found = settle(self.xml, setting, self.context)
        for name, value in attributes.items():
            written = found.get(name)
            if value is None or (written is not None and same_text(written, value)):
                continue
            if written is not None and found not in self.context.made:
                self.says_otherwise(name, setting)
                continue
            if written is not None:
                self.context.report(rules.DOUBLED_SETTING, self.xml, self.element_id, setting=name)
            found.set(name, value)
        return found

    def _own_instead_of(self, setting: str) -> str | None:
        """Return the setting in which the file itself already says what would be said here in another way."""
        for name in _ONE_OF.get(setting, ()):
            found = self.xml.find(f"{EXTENSION_ELEMENTS}/{zeebe(name)}")
            if found is not None and found not in self.context.made:
                return name
        return None

    def map_input(self, source: str, target: str) -> None:
        """Write an input mapping."""
        _add(self.put("ioMapping"), "input", {"source": source, "target": target})

    def map_output(self, source: str, target: str) -> None:
        """Write an output mapping."""
        _add(self.put("ioMapping"), "output", {"source": source, "target": target})

    def note(self, name: str, value: str) -> None:
        """Keep a property that nothing is done with; one that the file itself has stays."""
        holder = self.put("properties")
        known = [each.get("value") for each in holder.iterchildren("*") if each.get("name") == name]
        if holder in self.context.made or not known:
            _add(holder, "property", {"name": name, "value": value})
        elif value not in known:
            self.says_otherwise(name, "properties")

    def says_otherwise(self, name: str, setting: str) -> None:
        """Tell that the element says something else to another engine."""
        self.context.report(rules.SAID_OTHERWISE, self.xml, self.element_id, name=name, setting=setting)

    def without_effect(self, name: str) -> None:
        """Tell that something of the file changes nothing here."""
        self.context.report(rules.WITHOUT_EFFECT, self.xml, self.element_id, name=name)


def same_text(one: str, other: str) -> bool:
    """Tell whether two texts mean the same, each in the signs of its engine."""
    if one == other:
        return True
    left, right = expression(one), expression(other)
    return (left.is_feel, left.text.strip()) == (right.is_feel, right.text.strip())


def settle(xml: etree._Element, setting: str, context: ParseContext) -> etree._Element:
    """Return the zeebe setting of an element, made where it is missing."""
    holder = xml.find(EXTENSION_ELEMENTS)
    if holder is None:
        holder = etree.Element(EXTENSION_ELEMENTS)
        holder.sourceline = xml.sourceline  # type: ignore[misc]  # its types do not know the setter
        xml.insert(0, holder)
    found = holder.find(zeebe(setting))
    if found is None:
        found = _add(holder, setting, {})
        context.made.add(found)
    return found


def declare(foreign: Foreign, kind: str, key: str, **said: str) -> etree._Element:
    """Name something beside the processes, where the reader looks for it."""
    root = foreign.xml.getroottree().getroot()
    made = etree.SubElement(root, bpmn(kind), id=key)
    for name, value in said.items():
        made.set(name, value)
    made.sourceline = foreign.xml.sourceline  # type: ignore[misc]  # its types do not know the setter
    return made


def as_source(text: str) -> str:
    """Return a text as the reader takes it: FEEL after `=`, or `${…}`, or meant as it stands."""
    return f"={quoted(text)}" if text.strip().startswith("=") and not is_marked(text) else text


def is_worked_out(text: str) -> bool:
    """Tell whether a text is an expression, in FEEL or in `${…}`."""
    return is_marked(text) or is_juel(text)


def as_feel(text: str) -> str:
    """Return the FEEL of a text that is worked out.

    Raises:
        Untranslatable: It is `${…}` that has no equal.
    """
    return text.strip()[1:].strip() if is_marked(text) else to_feel(text)


def as_variable(name: str) -> str:
    """Return the name of a variable as FEEL; what is an expression stays one."""
    return name if is_juel(name) or name.strip().startswith("=") else f"={name.strip()}"


def holds_only(xml: etree._Element, *names: str) -> bool:
    """Tell whether nothing but elements of these names is in an element, so that nothing is lost when it is taken."""
    return all(local(str(each.tag)) in names for each in xml.iterdescendants("*"))


def is_text(xml: etree._Element, *attributes: str) -> bool:
    """Tell whether an element is a text, or empty, and says nothing beside it but these attributes."""
    return len(xml) == 0 and {local(str(name)) for name in xml.attrib} <= {"id", "type", *attributes}


def parts_of_role(role: etree._Element) -> list[etree._Element]:
    """Return all that is in a resource role, but notes for people and holders of extensions."""
    return [each for each in role.iterdescendants("*") if each.tag not in (bpmn("documentation"), EXTENSION_ELEMENTS)]


def only_expression(role: etree._Element) -> str:
    """Return the text of the one expression by which a resource role names people; empty where there is more in it."""
    inner = parts_of_role(role)
    if [local(str(each.tag)) for each in inner[:1]] != ["resourceAssignmentExpression"] or len(inner) != 2:  # noqa: PLR2004
        return ""
    if not is_formal(inner[1]):
        return ""
    if any(local(str(name)) not in _SAY_NOTHING for each in (role, *inner) for name in each.attrib):
        return ""
    return text_of(inner[1])


def is_formal(xml: etree._Element) -> bool:
    """Tell whether an element is an expression to be worked out, in either spelling; others are words for people."""
    kind = reference(xml.get(_XSI_TYPE)) if xml.tag == bpmn("expression") else ""
    return xml.tag == bpmn("formalExpression") or kind == "tFormalExpression"


def drop(xml: etree._Element) -> None:
    """Remove an element that has been taken; an empty holder of extensions goes with it."""
    parent = xml.getparent()
    if parent is not None:
        parent.remove(xml)


def _add(parent: etree._Element, name: str, attributes: dict[str, str]) -> etree._Element:
    made = etree.SubElement(parent, zeebe(name), attributes)
    made.sourceline = parent.sourceline  # type: ignore[misc]  # as above
    return made
