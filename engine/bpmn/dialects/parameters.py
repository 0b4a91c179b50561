"""Translates the input and output parameters of the Java engines to input and output mappings.

The Java engines are Camunda 7, Activiti, Flowable and Operaton. Their `${…}` (JUEL) expressions, lists and maps become
FEEL, this engine's expression language.
"""

from __future__ import annotations

from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.dialects.editing import (
    ForeignSettings,
    as_feel,
    as_setting_value,
    drop,
    is_text_only_element,
)
from saanphaen.engine.bpmn.juel import Untranslatable, feel_string, is_juel, to_feel
from saanphaen.engine.bpmn.parse_context import has_feel_prefix, text_of
from saanphaen.engine.bpmn.vocabulary import bpmn, local, saanphaen

_DIRECTIONS: Final = frozenset({"inputParameter", "outputParameter"})


def translate_parameters(foreign: ForeignSettings) -> None:
    """Translate every parameter that has an equivalent. Scripts remain for validation to report."""
    for container in foreign.children("inputOutput"):
        for parameter in list(container.iterchildren("*")):
            direction = local(str(parameter.tag))
            name = parameter.get("name")
            source = _mapping_source(parameter) if direction in _DIRECTIONS and name else None
            if source is None or name is None:
                for script in parameter.findall("{*}script"):
                    container.addprevious(script)  # so that validation rejects it as a script
                    drop(parameter)
                continue
            if direction == "inputParameter":
                foreign.map_input(source, name)
            else:
                foreign.map_output(source, name)
                if foreign.xml.tag != bpmn("callActivity"):  # a call returns only the requested variables
                    # `bringsAll` keeps all of the step's results, in addition to the mapped ones.
                    foreign.put("ioMapping").set(saanphaen("bringsAll"), "true")
            drop(parameter)
        if len(container) == 0:
            drop(container)


def _mapping_source(parameter: etree._Element) -> str | None:
    """Return a parameter's value as the source of a mapping, or None if it cannot be translated."""
    parts = list(parameter.iterchildren("*"))
    if set(parameter.attrib) != {"name"}:
        return None
    if not parts:
        return as_setting_value(text_of(parameter)) or '=""'
    try:
        return f"={_structure_to_feel(parts[0])}" if len(parts) == 1 else None
    except Untranslatable:
        return None


def _structure_to_feel(xml: etree._Element) -> str:
    """Return a list or map as FEEL.

    Raises:
        Untranslatable: The structure contains a script or an expression with a call.
    """
    parts = list(xml.iterchildren("*"))
    match local(str(xml.tag)):
        case "list":
            return f"[{', '.join(map(_structure_to_feel, parts))}]"
        case "map":
            entries = (f"{feel_string(str(entry.get('key')))}: {_entry_to_feel(entry)}" for entry in parts)
            return f"{{{', '.join(entries)}}}"
        case "value":
            return _text_to_feel(xml)
        case _:
            raise Untranslatable("it is not a simple value or condition")


def _entry_to_feel(xml: etree._Element) -> str:
    inner = list(xml.iterchildren("*"))
    return _structure_to_feel(inner[0]) if len(inner) == 1 else _text_to_feel(xml)


def _text_to_feel(xml: etree._Element) -> str:
    if not is_text_only_element(xml, "name", "key"):
        raise Untranslatable("it is not a simple value or condition")
    text = text_of(xml)
    if has_feel_prefix(text):
        return f"({as_feel(text)})"
    return to_feel(text) if is_juel(text) else feel_string(text)
