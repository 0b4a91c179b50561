"""Helpers that rewrite another tool's settings as the extension elements that the BPMN reader knows.

The reader knows the settings of the Zeebe (Camunda 8) namespace and expressions in FEEL, which start with `=`. Java
engines write their expressions in JUEL, as `${…}`.
"""

from __future__ import annotations

from collections.abc import Container, Mapping
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn import rules
from saanphaen.engine.bpmn.juel import feel_string, is_juel, to_feel
from saanphaen.engine.bpmn.parse_context import ParseContext, expression, has_feel_prefix, text_of
from saanphaen.engine.bpmn.vocabulary import EXTENSION_ELEMENTS, PROCESS, bpmn, local, namespace, reference, zeebe

_EXCLUSIVE_SETTINGS: Final[Mapping[str, tuple[str, ...]]] = {
    "taskDefinition": ("calledDecision", "script"),
    "calledDecision": ("taskDefinition", "script"),
    "script": ("taskDefinition", "calledDecision"),
    "formDefinition": ("formDefinition",),
}
"""The settings that each setting conflicts with. An element has only one implementation and one form."""
_XSI_TYPE: Final = "{http://www.w3.org/2001/XMLSchema-instance}type"
_IGNORED_ROLE_ATTRIBUTES: Final = frozenset(
    {"id", "name", "type", "evaluatesToTypeRef"}
)  # attributes of a role's expression


class ForeignSettings:
    """The settings that one BPMN element has in the namespaces of another engine.

    A translator "takes" a setting by removing it from the tree. Validation reports the settings that remain.
    """

    def __init__(self, xml: etree._Element, namespaces: Container[str], context: ParseContext) -> None:
        self.xml = xml
        self.context = context
        self._namespaces = namespaces
        self._names: dict[str, str] = {}
        self.duplicate_attributes: list[str] = []  # attributes repeated for several engines of the family
        for name in map(str, xml.attrib):
            if (
                name.startswith("{")
                and namespace(name) in namespaces
                and self._names.setdefault(local(name), name) != name
            ):
                self.duplicate_attributes.append(name)

    @property
    def element_id(self) -> str | None:
        """The ID of the element, or else of its nearest ancestor that has one."""
        candidate_ids = (xml.get("id") for xml in (self.xml, *self.xml.iterancestors()))
        return next((candidate_id for candidate_id in candidate_ids if candidate_id), None)

    def has_attribute(self, name: str) -> bool:
        """Return whether an attribute is present and has not been taken yet."""
        return name in self._names

    def names(self) -> tuple[str, ...]:
        """Return the local names of the attributes that have not been taken yet."""
        return tuple(self._names)

    def peek(self, name: str) -> str | None:
        """Return an attribute without removing it."""
        return self.xml.get(self._names[name]) if name in self._names else None

    def take(self, name: str) -> str | None:
        """Return an attribute and remove it."""
        key = self._names.pop(name, None)
        return None if key is None else str(self.xml.attrib.pop(key))

    def take_if_true(self, name: str) -> bool:
        """Take an attribute if it is true, and return whether it was. Other values remain for validation."""
        return self.peek(name) == "true" and self.take(name) is not None

    def children(self, name: str | None = None) -> list[etree._Element]:
        """Return the extension elements in the foreign namespaces, optionally filtered by local name."""
        extensions = list(self.xml.iterfind(f"{EXTENSION_ELEMENTS}/*"))  # jBPM writes several containers
        return [
            child
            for child in extensions
            if namespace(str(child.tag)) in self._namespaces and name in (None, local(str(child.tag)))
        ]

    def put(self, setting: str, **attributes: str | None) -> etree._Element:
        """Write attributes of a Zeebe setting. The file's own values win, and differences are reported.

        If an earlier translation wrote a different value to the same attribute, that is reported as a contradiction.
        """
        conflicting_setting = self._find_conflicting_setting(setting) if self.context.has_zeebe_settings else None
        if conflicting_setting is not None and any(attributes.values()):
            self.report_conflict(next(name for name, value in attributes.items() if value), conflicting_setting)
            return etree.Element(zeebe(setting))  # detached from the tree, so changes to it are discarded
        setting_xml = ensure_setting(self.xml, setting, self.context)
        for name, value in attributes.items():
            existing_value = setting_xml.get(name)
            if value is None or (existing_value is not None and same_text(existing_value, value)):
                continue
            if existing_value is not None and setting_xml not in self.context.generated_settings:
                self.report_conflict(name, setting)
                continue
            if existing_value is not None:
                self.context.report(rules.DOUBLED_SETTING, self.xml, self.element_id, setting=name)
            setting_xml.set(name, value)
        return setting_xml

    def _find_conflicting_setting(self, setting: str) -> str | None:
        """Return the name of a setting in the original file that excludes the given setting."""
        for name in _EXCLUSIVE_SETTINGS.get(setting, ()):
            setting_xml = self.xml.find(f"{EXTENSION_ELEMENTS}/{zeebe(name)}")
            if setting_xml is not None and setting_xml not in self.context.generated_settings:
                return name
        return None

    def map_input(self, source: str, target: str) -> None:
        """Write an input mapping."""
        _add_zeebe_child(self.put("ioMapping"), "input", {"source": source, "target": target})

    def map_output(self, source: str, target: str) -> None:
        """Write an output mapping."""
        _add_zeebe_child(self.put("ioMapping"), "output", {"source": source, "target": target})

    def add_property(self, name: str, value: str) -> None:
        """Add a property that the engine only stores. A property in the original file takes precedence."""
        properties = self.put("properties")
        existing_values = [child.get("value") for child in properties.iterchildren("*") if child.get("name") == name]
        if properties in self.context.generated_settings or not existing_values:
            _add_zeebe_child(properties, "property", {"name": name, "value": value})
        elif value not in existing_values:
            self.report_conflict(name, "properties")

    def report_conflict(self, name: str, setting: str) -> None:
        """Report that the element's setting for another engine differs from its setting for this one."""
        self.context.report(rules.CONFLICTING_VENDOR_SETTING, self.xml, self.element_id, name=name, setting=setting)

    def report_lost_assignment(self, name: str) -> None:
        """Report that a setting restricts the task but cannot be evaluated. In a mere drawing, that is a warning."""
        is_drawing = any(process.get("isExecutable") in ("false", "0") for process in self.xml.iterancestors(PROCESS))
        with self.context.descriptive_part(is_descriptive=is_drawing):
            self.context.report(rules.LOST_ASSIGNMENT, self.xml, self.element_id, name=name)

    def report_no_effect(self, name: str) -> None:
        """Report that a setting has no effect in this engine."""
        self.context.report(rules.WITHOUT_EFFECT, self.xml, self.element_id, name=name)


def same_text(text: str, other_text: str) -> bool:
    """Return whether two texts mean the same, even if they use different expression syntax."""
    if text == other_text:
        return True
    left = expression(text)
    right = expression(other_text)
    return (left.is_feel, left.text.strip()) == (right.is_feel, right.text.strip())


def ensure_setting(xml: etree._Element, setting: str, context: ParseContext) -> etree._Element:
    """Return a Zeebe setting of an element, creating it if it is missing."""
    extensions = xml.find(EXTENSION_ELEMENTS)
    if extensions is None:
        extensions = etree.Element(EXTENSION_ELEMENTS)
        extensions.sourceline = xml.sourceline  # type: ignore[misc]  # the lxml stubs lack the setter
        xml.insert(0, extensions)
    setting_xml = extensions.find(zeebe(setting))
    if setting_xml is None:
        setting_xml = _add_zeebe_child(extensions, setting, {})
        context.generated_settings.add(setting_xml)
    return setting_xml


def declare(foreign: ForeignSettings, kind: str, key: str, **attributes: str) -> etree._Element:
    """Add a root-level declaration, such as a message or an error, where the reader looks for it."""
    root = foreign.xml.getroottree().getroot()
    declaration = etree.SubElement(root, bpmn(kind), id=key)
    for name, value in attributes.items():
        declaration.set(name, value)
    declaration.sourceline = foreign.xml.sourceline  # type: ignore[misc]  # the lxml stubs lack the setter
    return declaration


def as_setting_value(text: str) -> str:
    """Return a text in a form that the reader accepts: FEEL after `=`, `${…}`, or a literal."""
    return f"={feel_string(text)}" if text.strip().startswith("=") and not has_feel_prefix(text) else text


def is_expression_text(text: str) -> bool:
    """Return whether a text is an expression, in FEEL or in `${…}`."""
    return has_feel_prefix(text) or is_juel(text)


def as_feel(text: str) -> str:
    """Return an expression as FEEL source text.

    Raises:
        Untranslatable: The text is a `${…}` expression with no FEEL equivalent.
    """
    return text.strip()[1:].strip() if has_feel_prefix(text) else to_feel(text)


def as_variable(name: str) -> str:
    """Return a variable name as a FEEL expression. An expression is returned unchanged."""
    return name if is_juel(name) or name.strip().startswith("=") else f"={name.strip()}"


def has_no_children_except(xml: etree._Element, *names: str) -> bool:
    """Return whether all descendants have one of these names, so that translation loses nothing."""
    return all(local(str(descendant.tag)) in names for descendant in xml.iterdescendants("*"))


def is_text_only_element(xml: etree._Element, *attributes: str) -> bool:
    """Return whether an element has no children, and no attributes except these, `id` and `type`."""
    return len(xml) == 0 and {local(str(name)) for name in xml.attrib} <= {"id", "type", *attributes}


def parts_of_role(role: etree._Element) -> list[etree._Element]:
    """Return the descendants of a resource role, except documentation and extension containers."""
    return [part for part in role.iterdescendants("*") if part.tag not in (bpmn("documentation"), EXTENSION_ELEMENTS)]


def role_expression_text(role: etree._Element) -> str:
    """Return the text of a resource role's assignment expression, or "" if the role contains anything else."""
    parts = parts_of_role(role)
    # the wrapper and its expression
    if [local(str(part.tag)) for part in parts[:1]] != ["resourceAssignmentExpression"] or len(parts) != 2:  # noqa: PLR2004
        return ""
    if not is_formal(parts[1]):
        return ""
    if any(local(str(name)) not in _IGNORED_ROLE_ATTRIBUTES for part in (role, *parts) for name in part.attrib):
        return ""
    return text_of(parts[1])


def filled_inputs(task: etree._Element) -> dict[str, list[etree._Element]]:
    """Return the associations that give a task's data inputs a value, by the name of the input."""
    inputs = task.iterfind(f"{bpmn('ioSpecification')}/{bpmn('dataInput')}")
    names = {str(data_input.get("id")): str(data_input.get("name")) for data_input in inputs}
    filled: dict[str, list[etree._Element]] = {}
    for association in task.iterchildren(bpmn("dataInputAssociation")):
        name = names.get((association.findtext(bpmn("targetRef")) or "").strip())
        values = association.iterdescendants(bpmn("sourceRef"), bpmn("from"), bpmn("transformation"))
        if name is not None and any(map(text_of, values)):
            filled.setdefault(name, []).append(association)
    return filled


def is_formal(xml: etree._Element) -> bool:
    """Return whether an element is a formal expression, in either notation. Other expressions are prose."""
    kind = reference(xml.get(_XSI_TYPE)) if xml.tag == bpmn("expression") else ""
    return xml.tag == bpmn("formalExpression") or kind == "tFormalExpression"


def drop(xml: etree._Element) -> None:
    """Remove a translated element from its parent."""
    parent = xml.getparent()
    if parent is not None:
        parent.remove(xml)


def _add_zeebe_child(parent: etree._Element, name: str, attributes: dict[str, str]) -> etree._Element:
    child = etree.SubElement(parent, zeebe(name), attributes)
    child.sourceline = parent.sourceline  # type: ignore[misc]  # the lxml stubs lack the setter
    return child
