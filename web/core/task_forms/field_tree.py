"""Builds the field tree of a form for one task, expanding lists into rows and computing the initial inputs.

`typed` is the submitted input by HTML name, or None for a form that has just been opened.
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass

from saanphaen.web.core.task_forms.decisions import is_decision
from saanphaen.web.core.task_forms.schema import WITHOUT_VALUE, Field, FieldType, FormSchema
from saanphaen.web.core.task_forms.values import RawInputs, value_to_inputs

MAX_ROWS = 5_000
"""The row limit of an extensible list. A form with more rows is shown again instead of being accepted."""
Evaluate = Callable[[str, Mapping[str, object]], object]
"""Evaluates a FEEL expression (without its `=`) over variables, and returns None if that fails."""
_MAX_PARSED_ROWS = 2 * MAX_ROWS  # Further rows are only counted in the error message.
# A row's ID is "s" and a number if it comes from the source data, or "n" and a number if it is new.
_ROW = re.compile(r"[sn]\d{1,7}")


@dataclass(slots=True)
class FieldNode:
    """A field, or one row of a list. For a row, `row` is its ID and `base` its initial data."""

    field: Field
    children: tuple[FieldNode, ...] = ()
    row: str = ""
    base: Mapping[str, object] = dataclasses.field(default_factory=dict)
    id: str = dataclasses.field(init=False)  # Unique within the form.

    def __post_init__(self) -> None:
        self.id = f"{self.field.html_id}/{self.row}" if self.row else self.field.html_id

    def walk(self) -> Iterator[FieldNode]:
        """Yield this node and all below it."""
        yield self
        for child in self.children:
            yield from child.walk()


class Tree:
    """All nodes of a form, with list rows taken from the variables or from the submitted input."""

    def __init__(
        self,
        schema: FormSchema,
        *,
        evaluate: Evaluate,
        variables: Mapping[str, object],
        typed: RawInputs | None,
        answered: bool = False,
    ) -> None:
        self._answered = answered  # The variables hold the answers of the completed form.
        self._evaluate = evaluate
        self._variables = variables
        self._typed = typed
        self.nodes = self._layout(schema.fields)
        self._all_nodes = [descendant for node in self.nodes for descendant in node.walk()]
        self._row_by_child_id = {child.id: row for row in self._all_nodes if row.row for child in row.children}

    def walk(self) -> Iterator[FieldNode]:
        """Return all nodes."""
        return iter(self._all_nodes)

    def row_of(self, node: FieldNode) -> FieldNode | None:
        """Return the row that contains a field, or None if the field is not in a list."""
        return self._row_by_child_id.get(node.id)

    def initial_inputs(self) -> dict[str, list[str]]:
        """Return the values of the inputs before the user has entered anything."""
        inputs: dict[str, list[str]] = {}
        for node in self.nodes:
            inputs |= self._initial_node_inputs(node, self._variables)
        return inputs

    def in_scope(
        self, answers: Mapping[str, object], scope: Mapping[str, object]
    ) -> Iterator[tuple[FieldNode, Mapping[str, object]]]:
        """Yield each node with its expression scope.

        A row adds its own answers, and the preceding row's as `previous`.
        """
        return _in_scope(self.nodes, answers, scope)

    def _layout(self, fields: tuple[Field, ...]) -> tuple[FieldNode, ...]:
        return tuple(
            FieldNode(
                form_field,
                self._rows(form_field) if form_field.type is FieldType.LIST else self._layout(form_field.children),
            )
            for form_field in fields
        )

    def _rows(self, parent: Field) -> tuple[FieldNode, ...]:
        # A row with `row_place` keeps its ID when other rows are removed, so its input stays attached to it.
        base = {f"s{row.get('row_place', index)}": row for index, row in enumerate(self._base_rows(parent))}
        ids = list(base)
        if self._typed is not None and (not parent.fixed_rows or self._answered):
            ids = submitted_row_ids(parent, self._typed)
        if not ids and not parent.fixed_rows:
            ids = ["n0"]
        return tuple(self._row(parent, row, base.get(row, {})) for row in dict.fromkeys(ids))

    @staticmethod
    def _row(parent: Field, row: str, initial_data: Mapping[str, object]) -> FieldNode:
        return FieldNode(
            parent, tuple(FieldNode(child.in_row(parent, row)) for child in parent.children), row=row, base=initial_data
        )

    def _base_rows(self, parent: Field) -> list[Mapping[str, object]]:
        source_rows: object = None
        if parent.source:
            source_rows = self._evaluate(parent.source.removeprefix("="), self._variables)
        if (source_rows is None and not parent.fixed_rows) or (self._answered and parent.key in self._variables):
            source_rows = self._variables.get(parent.key)
        rows = source_rows if isinstance(source_rows, (list, tuple)) else []
        return [row if isinstance(row, Mapping) else {} for row in rows]

    def _initial_node_inputs(self, node: FieldNode, scope: Mapping[str, object]) -> dict[str, list[str]]:
        form_field = node.field
        inputs: dict[str, list[str]] = {}
        if form_field.type is FieldType.LIST and not node.row:
            inputs[f"{form_field.name}:row"] = [child.row for child in node.children]
        elif (
            form_field.type not in WITHOUT_VALUE
            and form_field.type is not FieldType.LIST
            and self._begins_filled(form_field)
        ):
            inputs |= value_to_inputs(form_field, self.initial_value(form_field, scope))
        for child in node.children:
            inputs |= self._initial_node_inputs(child, node.base if node.row else scope)
        return inputs

    def _begins_filled(self, form_field: Field) -> bool:
        """Return whether a field may be prefilled. Decisions and declarations start empty."""
        return self._answered or not (
            form_field.outcome or is_decision(form_field) or form_field.mark_all or form_field.is_declaration
        )

    def initial_value(self, form_field: Field, scope: Mapping[str, object]) -> object:
        """Return the initial value of a field from its variable, its source expression or its default.

        A null variable gets no default, because it is how a cleared answer is stored.
        """
        value = scope.get(form_field.key)
        if value is None and form_field.source:
            value = self._evaluate(form_field.source.removeprefix("="), {**self._variables, **scope})
        return form_field.default if value is None and form_field.key not in scope else value


def submitted_row_ids(parent: Field, typed: RawInputs) -> list[str]:
    """Return the submitted row IDs of a list."""
    return [row for row in typed.get(f"{parent.name}:row", ()) if _ROW.fullmatch(row)][:_MAX_PARSED_ROWS]


def _in_scope(
    nodes: tuple[FieldNode, ...], answers: Mapping[str, object], scope: Mapping[str, object]
) -> Iterator[tuple[FieldNode, Mapping[str, object]]]:
    previous: object = None
    for node in nodes:
        row = answers.get(node.id) if node.row else None
        node_scope = {**scope, **row, "previous": previous} if isinstance(row, Mapping) else scope
        yield node, node_scope
        yield from _in_scope(node.children, answers, node_scope)
        previous = row
