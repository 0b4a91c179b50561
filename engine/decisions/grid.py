"""Reads decision tables as editable grids and writes the edits back, so that users need not write XML.

Anything that a grid does not show is preserved, such as requirements, diagrams, other decisions and comments.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.hardened_xml import parse_any_xml
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.rules import UnreadableXml
from saanphaen.engine.bpmn.xml_editing import insert_element, remove_element
from saanphaen.engine.decisions import rules
from saanphaen.engine.decisions.reader import DMN_XML_DEPTH
from saanphaen.engine.decisions.vocabulary import (
    DECISION,
    GRAPH_ELEMENT_TAGS,
    VERSIONS,
    child,
    children,
    local_name,
    namespace,
    text_of,
)

DMN_NAMESPACE: Final = next(uri for uri, version in VERSIONS.items() if version == "1.5")
_DEFAULT_LIMITS: Final = Limits()
_LEADING_TAGS: Final = ("description", "extensionElements")
_TABLE_CHILD_ORDER: Final = (*_LEADING_TAGS, "input", "output", "annotation", "rule")
_RULE_CHILD_ORDER: Final = (*_LEADING_TAGS, "inputEntry", "outputEntry", "annotationEntry")
"""The child elements of a table and of a rule, in the order that the DMN standard requires."""
_TAGS_WITH_ID: Final = frozenset({"input", "output", "rule", "inputEntry", "outputEntry"})
"""The elements that are given an ID, so that edits and reported problems can refer to them."""


@dataclass(frozen=True, slots=True)
class GridColumn:
    """An input or output column of a decision table. Unset attributes and the ID of a new column are empty."""

    id: str = ""
    label: str = ""
    text: str = ""  #: The expression of an input column, or the name of an output column.
    type: str = ""
    values: str = ""  #: The allowed values.
    otherwise: str = ""  #: The default value of an output column, used when no rule matches.


@dataclass(frozen=True, slots=True)
class GridRule:
    """A row of a decision table, with one cell per column and an annotation."""

    id: str = ""
    inputs: tuple[str, ...] = ()
    outputs: tuple[str, ...] = ()
    remark: str = ""


@dataclass(frozen=True, slots=True)
class Grid:
    """An editable decision table. `id` is the ID of its decision."""

    id: str
    name: str
    hit_policy: str
    aggregation: str
    inputs: tuple[GridColumn, ...]
    outputs: tuple[GridColumn, ...]
    rules: tuple[GridRule, ...]


class DecisionGrids:
    """An in-memory editor for the decision tables of a DMN file. Call `written` to get the edited file."""

    def __init__(self, data: bytes, file: str = "", limits: Limits = _DEFAULT_LIMITS) -> None:
        """Parse the DMN file in `data`.

        Raises:
            DeploymentRejected: The data is not a DMN file.
        """
        limits = replace(limits, max_depth=max(limits.max_depth, DMN_XML_DEPTH))
        self._root = parse_any_xml(data, file, limits, round_trip=True)
        self._namespace = namespace(self._root)
        if local_name(self._root) != "definitions" or self._namespace not in VERSIONS:
            namespace_label = self._namespace or "no namespace"
            raise UnreadableXml(
                [rules.NOT_DMN.problem(file=file, tag=local_name(self._root), namespace=namespace_label)]
            )
        self._file_hash = hashlib.sha256(data).hexdigest()[:8]
        self._used_ids = {str(xml.get("id")) for xml in self._root.iter("*") if xml.get("id")}
        for table in self._tables().values():
            for part in table.iter("*"):
                if local_name(part) in _TAGS_WITH_ID and not part.get("id"):
                    part.set("id", self._new_id(local_name(part)))

    def written(self) -> bytes:
        """Return the DMN file with all edits applied."""
        text = etree.tostring(self._root.getroottree(), encoding="unicode")
        return f'<?xml version="1.0" encoding="UTF-8"?>\n{text}\n'.encode()

    def grids(self) -> tuple[Grid, ...]:
        """Return the file's decision tables in document order."""
        return tuple(self._grid(decision, table) for decision, table in self._decisions() if table is not None)

    def others(self) -> tuple[str, ...]:
        """Return the names of what `grids` omits: expressions, knowledge models, services and extra annotations."""
        decisions = [str(decision.get("name")) for decision, table in self._decisions() if table is None]
        other_elements = children(self._root, *(GRAPH_ELEMENT_TAGS - {DECISION, "inputData"}))
        extra_annotations = (
            annotation for table in self._tables().values() for annotation in list(children(table, "annotation"))[1:]
        )
        return (*decisions, *(str(element.get("name")) for element in (*other_elements, *extra_annotations)))

    def place_of(self, element_id: str) -> tuple[str, str]:
        """Return the IDs of the rule and the column that contain an XML element. Either can be empty."""
        xml = next((element for element in self._root.iter("*") if element.get("id") == element_id), None)
        if xml is None or local_name(xml) not in _TAGS_WITH_ID:
            return "", ""
        if local_name(xml) == "rule":
            return element_id, ""
        row = xml.getparent()
        tag = local_name(xml).removesuffix("Entry")
        if row is None or tag == local_name(xml):
            return "", element_id
        columns = [str(column.get("id")) for column in children(row.getparent(), tag)]  # type: ignore[arg-type]
        column_index = list(children(row, f"{tag}Entry")).index(xml)
        return str(row.get("id")), columns[column_index] if column_index < len(columns) else ""

    def write(self, grid: Grid) -> None:
        """Replace a decision table with the content of `grid`. An unknown decision ID is ignored."""
        table = self._tables().get(grid.id)
        if table is None:
            return
        decision = table.getparent()
        assert decision is not None
        _set_attribute(decision, "name", grid.name)
        if grid.hit_policy != (table.get("hitPolicy") or "UNIQUE"):
            table.set("hitPolicy", grid.hit_policy)
        _set_attribute(table, "aggregation", grid.aggregation)
        before = self._grid(decision, table)
        for tag, new_columns, old_columns in (
            ("input", grid.inputs, before.inputs),
            ("output", grid.outputs, before.outputs),
        ):
            self._write_columns(table, tag, new_columns)
            for row in children(table, "rule"):
                self._sort_cells(
                    row, f"{tag}Entry", [column.id for column in new_columns], [column.id for column in old_columns]
                )
        rows_by_id = {str(xml.get("id")): xml for xml in children(table, "rule")}
        rows = [rows_by_id[rule.id] if rule.id in rows_by_id else self._new_rule(grid) for rule in grid.rules]
        self._replace_children(table, "rule", rows)
        for row, rule in zip(rows, grid.rules, strict=True):
            for tag, cells in (("inputEntry", rule.inputs), ("outputEntry", rule.outputs)):
                for cell, text in zip(children(row, tag), cells, strict=True):
                    self._set_text(cell, text or ("-" if tag == "inputEntry" else ""))
            self._set_annotation(row, rule.remark)

    # -- reading ------------------------------------------------------------------------------------------------------

    def _decisions(self) -> Iterable[tuple[etree._Element, etree._Element | None]]:
        return ((decision, child(decision, "decisionTable")) for decision in children(self._root, DECISION))

    def _tables(self) -> dict[str, etree._Element]:
        return {_decision_id(decision): table for decision, table in self._decisions() if table is not None}

    def _grid(self, decision: etree._Element, table: etree._Element) -> Grid:
        return Grid(
            id=_decision_id(decision),
            name=decision.get("name") or "",
            hit_policy=(table.get("hitPolicy") or "UNIQUE").strip(),
            aggregation=(table.get("aggregation") or "").strip(),
            inputs=tuple(map(_read_input_column, children(table, "input"))),
            outputs=tuple(map(_read_output_column, children(table, "output"))),
            rules=tuple(map(_read_rule, children(table, "rule"))),
        )

    # -- writing ------------------------------------------------------------------------------------------------------

    def _write_columns(self, table: etree._Element, tag: str, columns: Sequence[GridColumn]) -> None:
        columns_by_id = {str(xml.get("id")): xml for xml in children(table, tag)}
        column_elements = [
            columns_by_id[column.id] if column.id in columns_by_id else self._new_element(tag) for column in columns
        ]
        self._replace_children(table, tag, column_elements)
        for xml, column in zip(column_elements, columns, strict=True):
            typed = xml
            if tag == "input":
                typed = self._get_or_add_child(xml, "inputExpression", _LEADING_TAGS)
                self._set_text(typed, column.text)
            else:
                _set_attribute(xml, "name", column.text)
            _set_attribute(xml, "label", column.label)
            _set_attribute(typed, "typeRef", column.type)
            self._set_or_remove_child(xml, f"{tag}Values", column.values, (*_LEADING_TAGS, "inputExpression"))
            self._set_or_remove_child(xml, "defaultOutputEntry", column.otherwise, (*_LEADING_TAGS, "outputValues"))

    def _sort_cells(
        self, row: etree._Element, tag: str, new_column_ids: Sequence[str], old_column_ids: Sequence[str]
    ) -> None:
        """Give a rule exactly one cell for each column, in column order."""
        cells = dict(zip(old_column_ids, children(row, tag), strict=False))
        self._replace_children(
            row, tag, [cells[column] if column in cells else self._new_cell(tag) for column in new_column_ids]
        )

    def _new_rule(self, grid: Grid) -> etree._Element:
        row = self._new_element("rule")
        for tag, columns in (("inputEntry", grid.inputs), ("outputEntry", grid.outputs)):
            for _column in columns:
                row.append(self._new_cell(tag))
        return row

    def _new_cell(self, tag: str) -> etree._Element:
        cell = self._new_element(tag)
        etree.SubElement(cell, self._qualified_name("text")).text = "-" if tag == "inputEntry" else ""
        return cell

    def _set_annotation(self, row: etree._Element, text: str) -> None:
        """Write a rule's annotation to its annotation entry, or else to its description, as most DMN editors do."""
        entry = child(row, "annotationEntry")
        if entry is not None:
            self._set_text(entry, text)
            return
        description = child(row, "description")
        if text:
            self._get_or_add_child(row, "description", ()).text = text
        elif description is not None:
            remove_element(description)

    def _set_text(self, xml: etree._Element, text: str) -> None:
        if text_of(xml) != text:
            self._get_or_add_child(xml, "text", _LEADING_TAGS).text = text

    def _set_or_remove_child(self, xml: etree._Element, tag: str, text: str, preceding_tags: tuple[str, ...]) -> None:
        """Set the text of a child element, or remove the child if the text is empty."""
        if text:
            self._set_text(self._get_or_add_child(xml, tag, preceding_tags), text)
        elif (old := child(xml, tag)) is not None:
            remove_element(old)

    def _get_or_add_child(self, xml: etree._Element, tag: str, preceding_tags: tuple[str, ...]) -> etree._Element:
        """Return a child element. If it is missing, insert it after the children with `preceding_tags`."""
        existing = child(xml, tag)
        return (
            existing
            if existing is not None
            else insert_element(xml, self._new_element(tag), _index_after(xml, preceding_tags))
        )

    def _replace_children(self, parent: etree._Element, tag: str, new_children: Sequence[etree._Element]) -> None:
        """Replace the children that have the given tag. The XML is untouched if they are the same and in order."""
        old_children = list(children(parent, tag))
        if old_children == list(new_children):
            return
        for xml in old_children:
            remove_element(xml)
        order = _TABLE_CHILD_ORDER if local_name(parent) == "decisionTable" else _RULE_CHILD_ORDER
        start = _index_after(parent, order[: order.index(tag)])
        for offset, xml in enumerate(new_children):
            insert_element(parent, xml, start + offset)

    def _new_element(self, tag: str) -> etree._Element:
        element = etree.Element(self._qualified_name(tag))
        if tag in _TAGS_WITH_ID:
            element.set("id", self._new_id(tag))
        return element

    def _qualified_name(self, tag: str) -> str:
        return f"{{{self._namespace}}}{tag}"

    def _new_id(self, stem: str) -> str:
        number = 1
        while f"{stem}_{self._file_hash}_{number}" in self._used_ids:
            number += 1
        self._used_ids.add(f"{stem}_{self._file_hash}_{number}")
        return f"{stem}_{self._file_hash}_{number}"


def new_decision(decision_id: str, name: str) -> bytes:
    """Return a DMN 1.5 file with one decision, whose table has no columns yet."""
    file = etree.Element(
        f"{{{DMN_NAMESPACE}}}definitions", {"id": f"file_{decision_id}", "name": name}, {None: DMN_NAMESPACE}
    )
    file.set("namespace", f"urn:{decision_id}")
    decision = etree.SubElement(file, f"{{{DMN_NAMESPACE}}}decision", {"id": decision_id, "name": name})
    etree.SubElement(
        decision, f"{{{DMN_NAMESPACE}}}decisionTable", {"id": f"table_{decision_id}", "hitPolicy": "FIRST"}
    )
    etree.indent(file)
    return etree.tostring(file, encoding="utf-8", xml_declaration=False) + b"\n"


def _index_after(parent: etree._Element, preceding_tags: tuple[str, ...]) -> int:
    """Return the index after the last child with one of the given tags, or 0 if there is none."""
    last = next((xml for xml in reversed(list(children(parent))) if local_name(xml) in preceding_tags), None)
    return 0 if last is None else parent.index(last) + 1


def _decision_id(decision: etree._Element) -> str:
    return str(decision.get("id") or decision.get("name", ""))


def _read_input_column(xml: etree._Element) -> GridColumn:
    expression = child(xml, "inputExpression")
    kind = "" if expression is None else expression.get("typeRef") or ""
    return GridColumn(
        id=str(xml.get("id")),
        label=xml.get("label") or "",
        text=text_of(expression),
        type=kind,
        values=text_of(child(xml, "inputValues")),
    )


def _read_output_column(xml: etree._Element) -> GridColumn:
    label, name, kind = (xml.get(attribute) or "" for attribute in ("label", "name", "typeRef"))
    values, otherwise = (text_of(child(xml, tag)) for tag in ("outputValues", "defaultOutputEntry"))
    return GridColumn(id=str(xml.get("id")), label=label, text=name, type=kind, values=values, otherwise=otherwise)


def _read_rule(xml: etree._Element) -> GridRule:
    entry = child(xml, "annotationEntry")
    description = child(xml, "description")
    if entry is not None:
        remark = text_of(entry)
    elif description is not None:
        remark = "".join(description.itertext())
    else:
        remark = ""
    inputs, outputs = (tuple(map(text_of, children(xml, tag))) for tag in ("inputEntry", "outputEntry"))
    return GridRule(str(xml.get("id")), inputs, outputs, remark.strip())


def _set_attribute(xml: etree._Element, name: str, value: str) -> None:
    """Set an attribute, or remove it if the value is empty."""
    if value and xml.get(name) != value:
        xml.set(name, value)
    elif not value and name in xml.attrib:
        del xml.attrib[name]
