"""Parses a form's raw input into values, and finds the fields that are hidden, invalid or missing.

The form is expanded into a tree with a node for each field and each row of a list. A row's `base` is its initial data.
A field with `shown` is display-only, and a field with a `scope` is a cell of a row.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from saanphaen.web.core.task_forms.decisions import has_pinned_remarks, is_required_by_decision, needs_reason
from saanphaen.web.core.task_forms.field_tree import MAX_ROWS, Evaluate, FieldNode, Tree
from saanphaen.web.core.task_forms.messages import missing_message, too_many_rows
from saanphaen.web.core.task_forms.record_search import Lookup, Records, look_up
from saanphaen.web.core.task_forms.schema import Field, FieldType, FormSchema, Option
from saanphaen.web.core.task_forms.schema_reader import read_option
from saanphaen.web.core.task_forms.translation import translated_option
from saanphaen.web.core.task_forms.values import RawInputs, Wrong, read_value
from saanphaen.web.core.task_forms.widgets import Widgets
from saanphaen.workflows.organization.translations.sources import option_texts

References = Callable[[str], Sequence[Option]]
"""Returns the options for a kind of record, such as the editions of the task's plan."""


@dataclass(frozen=True, slots=True)
class FormSources:
    """A form's schema, and everything besides the input from which its values and options come."""

    schema: FormSchema
    evaluate: Evaluate
    references: References
    records: Mapping[str, Records]
    widgets: Widgets
    upload_errors: Mapping[str, str]


class ParsedForm:
    """One pass over a form's input. `values` are listed by field key, and everything else by node ID."""

    def __init__(
        self, sources: FormSources, variables: Mapping[str, object], typed: RawInputs | None, *, answered: bool = False
    ) -> None:
        self.sources = sources
        self.variables = variables
        self.tree = Tree(sources.schema, evaluate=sources.evaluate, variables=variables, typed=typed, answered=answered)
        self.inputs: RawInputs = self.tree.initial_inputs() if typed is None else typed
        self.widgets = sources.widgets.states(typed, variables if answered else None)
        self.values: dict[str, object] = {}
        self.values_by_node: dict[str, object] = {}
        self.errors: dict[str, str] = {}
        self.lookups: dict[str, Lookup] = {}
        self._options_by_field: dict[int, tuple[Option, ...]] = {}
        for node in self.tree.nodes:
            self._read_node(node, self.values)
        self.hidden = self._find_hidden_nodes()

    def options(self, form_field: Field) -> tuple[Option, ...]:
        """Return the options of a field. They are cached, because they are the same in every row."""
        if form_field.index not in self._options_by_field:
            self._options_by_field[form_field.index] = self._find_options(form_field, self.variables)
        return self._options_by_field[form_field.index]

    def outcome(self) -> Option | None:
        """Return the chosen outcome."""
        form_field = self.sources.schema.outcome
        if form_field is None:
            return None
        options = self.options(form_field)
        return next((option for option in options if option.value == self.values.get(form_field.key)), None)

    def visible_errors(self) -> dict[str, str]:
        """Return the messages about visible fields whose input is invalid or missing."""
        outcome = self.outcome()
        errors = {node_id: message for node_id, message in self.errors.items() if node_id not in self.hidden}
        for node in self.tree.walk():
            if node.id in self.hidden or node.id in errors or node.row or not node.field.has_value:
                continue
            if self._is_missing(node, outcome) and not self._in_empty_row(node):
                errors[node.id] = missing_message(node.field)
        return errors

    def visible_values(self) -> tuple[dict[str, object], set[str]]:
        """Return the values of the visible fields, and the keys of the hidden fields outside lists."""
        hidden_keys: set[str] = set()
        for node in self.tree.walk():
            if node.id in self.hidden and node.field.has_value and not node.row:
                if node.field.scope:
                    self._drop_from_row(node)
                else:
                    hidden_keys.add(node.field.key)
        return {key: value for key, value in self.values.items() if key not in hidden_keys}, hidden_keys

    def _read_node(self, node: FieldNode, values: dict[str, object]) -> None:
        """Parse a node and its children into `values`, and record any errors in `errors`."""
        form_field = node.field
        if node.row:
            row = {key: node.base.get(key) for key in form_field.keep}
            for child in node.children:
                if child.field.shown:
                    row[child.field.key] = node.base.get(child.field.key)
                else:
                    self._read_node(child, row)
            self.values_by_node[node.id] = row
            return
        if form_field.type is FieldType.LIST:
            for child in node.children:
                self._read_node(child, values)
            rows = [self.values_by_node[child.id] for child in node.children if not self._is_empty_row(child)]
            values[form_field.key] = self.values_by_node[node.id] = rows
            if not form_field.fixed_rows and len(node.children) > MAX_ROWS:
                self.errors[node.id] = too_many_rows(form_field, len(self.inputs.get(f"{form_field.name}:row", ())))
            return
        if form_field.has_value:
            try:
                values[form_field.key] = self.values_by_node[node.id] = self._parse_value(node)
            except Wrong as error:
                self.errors[node.id] = str(error)
        for child in node.children:
            self._read_node(child, values)

    def _parse_value(self, node: FieldNode) -> object:
        form_field = node.field
        if form_field.is_upload and form_field.key in self.sources.upload_errors:
            raise Wrong(self.sources.upload_errors[form_field.key])
        if form_field.type is FieldType.SEARCH and form_field.search in self.sources.records:
            lookup = self.lookups[node.id] = look_up(
                self.sources.records[form_field.search], form_field.name, self.inputs, label=form_field.label
            )
            return lookup.value
        return read_value(form_field, self.inputs, self.options(form_field))

    def _is_empty_row(self, row: FieldNode) -> bool:
        """Return whether the row is a new, optional row in which nothing was entered."""
        if row.base or row.field.fixed_rows:
            return False
        names = {name for child in row.children for name in child.field.names()}
        return not any("".join(self.inputs.get(name, ())).strip() for name in names)

    def _in_empty_row(self, node: FieldNode) -> bool:
        if not node.field.scope:
            return False
        row = self.tree.row_of(node)
        return row is not None and self._is_empty_row(row)

    def _drop_from_row(self, node: FieldNode) -> None:
        parent = self.tree.row_of(node)
        row = self.values_by_node[parent.id] if parent else None
        if isinstance(row, dict):
            row.pop(node.field.key, None)

    def _find_hidden_nodes(self) -> frozenset[str]:
        """Return the IDs of the hidden nodes. A hidden field counts as null in the conditions of other fields."""
        scope: Mapping[str, object] = {**self.variables, **self.values}
        hidden: frozenset[str] = frozenset()
        # Hiding a field can change other conditions, so repeat until nothing changes, up to a fixed limit.
        for _round in range(8):
            next_hidden = frozenset(self._iter_hidden_ids(self.tree.nodes, scope, parent_hidden=False))
            if next_hidden == hidden:
                break
            hidden = next_hidden
            hidden_keys = [
                node.field.key
                for node in self.tree.walk()
                if node.id in hidden and node.field.has_value and not node.field.scope
            ]
            scope = {**scope, **dict.fromkeys(hidden_keys)}
        return hidden

    def _iter_hidden_ids(
        self, nodes: tuple[FieldNode, ...], scope: Mapping[str, object], *, parent_hidden: bool
    ) -> Iterator[str]:
        for node in nodes:
            rule = "" if node.row else node.field.hide.removeprefix("=")
            is_hidden = parent_hidden or (bool(rule) and self.sources.evaluate(rule, scope) is True)
            if is_hidden:
                yield node.id
            row = self.values_by_node.get(node.id) if node.row else None
            child_scope = {**scope, **row} if isinstance(row, dict) else scope
            yield from self._iter_hidden_ids(node.children, child_scope, parent_hidden=is_hidden)

    def _is_missing(self, node: FieldNode, outcome: Option | None) -> bool:
        """Return whether a field is empty although the form or the chosen outcome requires it."""
        form_field = node.field
        value = self.values_by_node.get(node.id)
        outcome_field = self.sources.schema.outcome
        row = self.tree.row_of(node)
        answers = self.values_by_node.get(row.id) if row else None
        is_required = form_field.required or form_field.outcome
        row_answers = answers if isinstance(answers, dict) else {}
        if not has_pinned_remarks(form_field, row_answers, self.variables):
            is_required |= is_required_by_decision(form_field, row_answers, outcome.value if outcome else None)
        if row is not None:
            is_required |= needs_reason(form_field, row.field, row_answers, self.options)
        if (
            outcome_field
            and outcome
            and outcome.reason_required
            and form_field.key == outcome_field.reason_key
            and not form_field.scope
        ):
            is_required = True
        is_empty = value is None or value == [] or (form_field.type is FieldType.CHECKBOX and value is False)
        return is_required and is_empty

    def _find_options(self, form_field: Field, variables: Mapping[str, object]) -> tuple[Option, ...]:
        if form_field.reference:
            return tuple(self.sources.references(form_field.reference))
        raw_options: object = None
        if form_field.options_key:
            raw_options = variables.get(form_field.options_key)
        elif form_field.options_expression:
            raw_options = self.sources.evaluate(form_field.options_expression.removeprefix("="), variables)
        if isinstance(raw_options, (list, tuple)):
            literal_labels = option_texts(form_field.options_expression) if form_field.original else []
            options = (read_option(raw_option, form_field.reason_required_for) for raw_option in raw_options)
            return tuple(translated_option(option) if option.label in literal_labels else option for option in options)
        return form_field.options
