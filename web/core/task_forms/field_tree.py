"""A form's fields laid out for one task: lists become rows, each field knows its name, and what it shows at first."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass

from web.core.task_forms.decisions import is_decision
from web.core.task_forms.schema import WITHOUT_VALUE, Field, FieldType, FormSchema
from web.core.task_forms.values import Raw, show_value

MAX_ROWS = 5_000
"""Of a list to which people add rows; more are shown again, and not taken."""
Evaluate = Callable[[str, Mapping[str, object]], object]
"""Evaluates a FEEL expression (without its `=`) over variables; answers None where it fails."""
_MOST_READ = 2 * MAX_ROWS  # of more, the refusal says how many there were
_ROW = re.compile(r"[sn]\d{1,7}")


@dataclass(slots=True)
class Node:
    """A field, or one row of a list (`row` is its id; `base` the row that it began with)."""

    field: Field
    children: tuple[Node, ...] = ()
    row: str = ""
    base: Mapping[str, object] = dataclasses.field(default_factory=dict)
    id: str = dataclasses.field(init=False)  # what tells this node from all others

    def __post_init__(self) -> None:
        self.id = f"{self.field.html_id}/{self.row}" if self.row else self.field.html_id

    def walk(self) -> Iterator[Node]:
        """Yield this node and all below it."""
        yield self
        for child in self.children:
            yield from child.walk()


class Tree:
    """All nodes of a form for these variables and, if something was typed, for the rows that were typed."""

    def __init__(
        self,
        schema: FormSchema,
        *,
        evaluate: Evaluate,
        variables: Mapping[str, object],
        typed: Raw | None,
        answered: bool = False,
    ) -> None:
        self._answered = answered  # the variables hold what the form was finished with
        self._evaluate = evaluate
        self._variables = variables
        self._typed = typed
        self.nodes = self._layout(schema.fields)
        self._all = [one for node in self.nodes for one in node.walk()]
        self._rows_of = {child.id: row for row in self._all if row.row for child in row.children}

    def walk(self) -> Iterator[Node]:
        """Return all nodes."""
        return iter(self._all)

    def row_of(self, node: Node) -> Node | None:
        """Return the row in which a field stands, None outside of lists."""
        return self._rows_of.get(node.id)

    def known(self) -> dict[str, list[str]]:
        """Return what the inputs show before anything is typed."""
        shown: dict[str, list[str]] = {}
        for node in self.nodes:
            shown |= self._shown(node, self._variables)
        return shown

    def in_scope(
        self, answers: Mapping[str, object], scope: Mapping[str, object]
    ) -> Iterator[tuple[Node, Mapping[str, object]]]:
        """Yield all nodes with what expressions see there: in a row its answers, and as `previous` those before it."""
        return _in_scope(self.nodes, answers, scope)

    def _layout(self, fields: tuple[Field, ...]) -> tuple[Node, ...]:
        return tuple(
            Node(entry, self._rows(entry) if entry.type is FieldType.LIST else self._layout(entry.children))
            for entry in fields
        )

    def _rows(self, parent: Field) -> tuple[Node, ...]:
        # A row that says its place keeps it when others are taken out: what was typed there stays with it.
        base = {f"s{row.get('row_place', place)}": row for place, row in enumerate(self._base_rows(parent))}
        ids = list(base)
        if self._typed is not None and (not parent.fixed_rows or self._answered):
            ids = typed_rows(parent, self._typed)
        if not ids and not parent.fixed_rows:
            ids = ["n0"]
        return tuple(self._row(parent, row, base.get(row, {})) for row in dict.fromkeys(ids))

    @staticmethod
    def _row(parent: Field, row: str, began: Mapping[str, object]) -> Node:
        return Node(parent, tuple(Node(child.in_row(parent, row)) for child in parent.children), row=row, base=began)

    def _base_rows(self, parent: Field) -> list[Mapping[str, object]]:
        found: object = None
        if parent.source:
            found = self._evaluate(parent.source.removeprefix("="), self._variables)
        if (found is None and not parent.fixed_rows) or (self._answered and parent.key in self._variables):
            found = self._variables.get(parent.key)
        rows = found if isinstance(found, (list, tuple)) else []
        return [row if isinstance(row, Mapping) else {} for row in rows]

    def _shown(self, node: Node, scope: Mapping[str, object]) -> dict[str, list[str]]:
        entry = node.field
        shown: dict[str, list[str]] = {}
        if entry.type is FieldType.LIST and not node.row:
            shown[f"{entry.name}:row"] = [child.row for child in node.children]
        elif entry.type not in WITHOUT_VALUE and entry.type is not FieldType.LIST and self._begins_filled(entry):
            shown |= show_value(entry, self.first_value(entry, scope))
        for child in node.children:
            shown |= self._shown(child, node.base if node.row else scope)
        return shown

    def _begins_filled(self, entry: Field) -> bool:
        """Tell whether a field may show something before anything is typed. Decisions and claims start empty."""
        return self._answered or not (entry.outcome or is_decision(entry) or entry.mark_all or entry.is_declaration)

    def first_value(self, entry: Field, scope: Mapping[str, object]) -> object:
        """Return what a field holds before anything is typed."""
        value = scope.get(entry.key)
        if value is None and entry.source:
            value = self._evaluate(entry.source.removeprefix("="), {**self._variables, **scope})
        return entry.default if value is None else value


def typed_rows(parent: Field, typed: Raw) -> list[str]:
    """Return the rows that were sent of a list."""
    return [row for row in typed.get(f"{parent.name}:row", ()) if _ROW.fullmatch(row)][:_MOST_READ]


def _in_scope(
    nodes: tuple[Node, ...], answers: Mapping[str, object], scope: Mapping[str, object]
) -> Iterator[tuple[Node, Mapping[str, object]]]:
    previous: object = None
    for node in nodes:
        row = answers.get(node.id) if node.row else None
        inner = {**scope, **row, "previous": previous} if isinstance(row, Mapping) else scope
        yield node, inner
        yield from _in_scope(node.children, answers, inner)
        previous = row
