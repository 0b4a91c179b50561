"""Binds a form to process variables and user input to produce its controls, errors and submitted values.

`typed` is the raw input, as lists of texts by HTML input name. The form is expanded into a tree with a node for each
field and each row of a list. The outcome is the choice, such as "approve", whose button submits the form.

A field with `inputs` is display-only, and a field with a `scope` is a cell of a row. A row's `base` is its initial
data.
"""

from __future__ import annotations

import dataclasses
import datetime as dt
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial

from web.core.task_forms.answer_checks import AnswerChecker
from web.core.task_forms.bound_form import BoundForm, Control, FormError
from web.core.task_forms.bulk_entry.fill_rows import apply_common_answers
from web.core.task_forms.bulk_entry.mark_all import mark_all
from web.core.task_forms.bulk_entry.outcome_for_all import apply_outcome_to_all
from web.core.task_forms.bulk_entry.pasting import Filled, apply_pastes
from web.core.task_forms.checks import AnswerIssue, marks_to_confirm, read_confirmed_marks
from web.core.task_forms.date_limits import Days
from web.core.task_forms.decisions import has_pinned_remarks, is_required_by_decision, needed_for, needs_reason
from web.core.task_forms.duplicate_rows import find_duplicate_texts
from web.core.task_forms.field_tree import MAX_ROWS, Evaluate, FieldNode, Tree
from web.core.task_forms.filled_texts import render_form_text
from web.core.task_forms.messages import missing_message, too_many_rows
from web.core.task_forms.personal_data_check import find_personal_data
from web.core.task_forms.record_search import Lookup, Records, look_up
from web.core.task_forms.schema import Field, FieldType, FormSchema, Option
from web.core.task_forms.schema_reader import read_option
from web.core.task_forms.translation import translated_option
from web.core.task_forms.values import RawInputs, Wrong, read_value
from web.core.task_forms.widgets import WidgetFinder, Widgets, WidgetState
from workflows.organization.translations.sources import option_texts

References = Callable[[str], Sequence[Option]]
"""Returns the options for a kind of record, such as the editions of the task's plan."""

TEMPLATE_ROW_ID = "__row__"  # Placeholder for the row ID in the template row that the browser copies.


@dataclass(slots=True)
class _FormState:
    """The result of parsing the input once, with values by field key and errors and visibility by node ID."""

    tree: Tree
    variables: Mapping[str, object]
    inputs: RawInputs
    values: dict[str, object] = dataclasses.field(default_factory=dict)
    values_by_node: dict[str, object] = dataclasses.field(default_factory=dict)
    errors: dict[str, str] = dataclasses.field(default_factory=dict)
    hidden: frozenset[str] = frozenset()
    lookups: dict[str, Lookup] = dataclasses.field(default_factory=dict)
    bulk_entry_results: Mapping[str, Filled] = dataclasses.field(default_factory=dict)
    widgets: Mapping[str, WidgetState] = dataclasses.field(default_factory=dict)
    options: dict[int, tuple[Option, ...]] = dataclasses.field(default_factory=dict)
    questioned_node_ids: frozenset[str] = frozenset()  # IDs of the nodes whose answers the user must confirm.
    nearest_allowed_dates: Mapping[str, dt.date | None] = dataclasses.field(default_factory=dict)


class TaskForm:
    """A form schema that can be opened and submitted."""

    # Whether a hidden field submits null if its variable has a value, so that an old answer cannot choose a path.
    clears_hidden_answers = True

    def __init__(
        self,
        schema: FormSchema,
        *,
        evaluate: Evaluate,
        today: dt.date,
        references: References | None = None,
        records: Mapping[str, Records] | None = None,
        days: Days | None = None,
        widgets: WidgetFinder | None = None,
        answered_before: Callable[[], set[str]] | None = None,
    ) -> None:
        self._widgets = Widgets(schema, widgets)
        self.schema = self._widgets.adapt(schema)
        self._evaluate = evaluate
        self._render_text = partial(render_form_text, evaluate)
        self._answer_checker = AnswerChecker(schema, evaluate, self._render_text, today, days or Days())
        self._references = references or (lambda _kind: ())
        self._records = records or {}
        self._answered_before = answered_before  # Returns the keys that the task's step set in its previous round.
        self.upload_errors: dict[str, str] = {}  # Why a submitted file was refused, by the key of its field.

    def keep_declared(self, typed: Mapping[str, Sequence[str]]) -> dict[str, list[str]]:
        """Return the raw inputs that belong to fields of this form and are not empty."""
        declared_names = self.schema.names
        prefixes = tuple(
            f"{form_field.name}:" for form_field in self.schema.walk() if form_field.type is FieldType.LIST
        )
        prefixes += self._widgets.prefixes
        return {
            name: list(values)
            for name, values in typed.items()
            if (name in declared_names or (prefixes and name.startswith(prefixes))) and any(values)
        }

    def written_keys(self) -> set[str]:
        """Return the keys of the fields that take input, excluding display-only fields."""
        return {form_field.key for form_field in self.schema.walk() if form_field.has_value and not form_field.shown}

    def without_decision(self, variables: Mapping[str, object]) -> Mapping[str, object]:
        """Return the variables without an earlier step's outcome and reason, so that the user decides afresh."""
        outcome = self.schema.outcome
        decision_keys = {outcome.key, outcome.reason_key} if outcome else set()
        return {name: value for name, value in variables.items() if name not in decision_keys}

    def open(
        self,
        variables: Mapping[str, object],
        typed: RawInputs | None = None,
        *,
        chosen: Mapping[str, str] | None = None,
        proposed: Mapping[str, str] | None = None,
    ) -> BoundForm:
        """Return the form without errors, filled from earlier input, else from variables, else from defaults.

        `chosen` maps a kind of record to the record that must be selected, such as a newly uploaded edition. The
        records in `proposed` are selected only if the user has not selected another.
        """
        unanswered_kinds = {
            form_field.reference
            for form_field in self.schema.walk()
            if form_field.reference and form_field.name not in (typed or {})
        }
        applicable_proposals = {kind: record for kind, record in (proposed or {}).items() if kind in unanswered_kinds}
        chosen = applicable_proposals | dict(chosen or {})
        fields = [form_field for form_field in self.schema.walk() if chosen and form_field.reference in chosen]
        if chosen and fields:
            current_inputs = self._parse_inputs(variables, typed).inputs
            typed = {**current_inputs, **{form_field.name: [chosen[form_field.reference]] for form_field in fields}}
        form_state = self._parse_inputs(variables, typed)
        return BoundForm(self.schema, self._build_controls(form_state, {}))

    def answered(self, variables: Mapping[str, object], typed: RawInputs | None = None) -> BoundForm:
        """Return the form of a finished task.

        `variables` holds its answers, and `typed` any input that came too late.
        """
        return BoundForm(self.schema, self._build_controls(self._parse_inputs(variables, typed, answered=True), {}))

    def inputs_of(self, variables: Mapping[str, object]) -> RawInputs:
        """Return the inputs that fill the form with a finished task's answers."""
        form_state = self._parse_inputs(variables, None, answered=True)
        of_widgets = {name: texts for state in form_state.widgets.values() for name, texts in state.inputs.items()}
        return {**form_state.inputs, **of_widgets}

    def values_so_far(self, variables: Mapping[str, object], typed: RawInputs | None) -> dict[str, object]:
        """Return the values that can be parsed from an unsubmitted form, without validating it."""
        return self._visible_values(self._parse_inputs(variables, typed))

    def submit(self, variables: Mapping[str, object], typed: RawInputs) -> BoundForm:
        """Validate the input and return a form with either errors or the values of all visible fields."""
        declared_inputs = self.keep_declared(typed)
        form_state = self._parse_inputs(variables, declared_inputs)
        inputs, bulk_results = apply_pastes(
            form_state.tree, declared_inputs, lambda form_field: self._options(form_field, form_state)
        )
        inputs, outcome_results = apply_outcome_to_all(
            form_state.tree, inputs, lambda form_field: self._options(form_field, form_state)
        )
        inputs, common_answer_results = apply_common_answers(form_state.tree, inputs)
        inputs, mark_all_results = mark_all(form_state.tree, inputs)
        # After a bulk entry, the form is shown again for review instead of being submitted.
        if bulk_results := mark_all_results | bulk_results | outcome_results | common_answer_results:
            form_state = self._parse_inputs(variables, inputs)
            form_state.bulk_entry_results = {
                node_id: result for node_id, result in bulk_results.items() if result.is_done
            }
            return self._with_errors(form_state, {node_id: result.message for node_id, result in bulk_results.items()})
        for node_id, widget_state in form_state.widgets.items():
            widget_state.widget.submit(widget_state, typed)
            form_state.inputs = {**form_state.inputs, **widget_state.inputs}
            if widget_state.notice:
                return self._with_errors(form_state, {node_id: widget_state.notice})
            if widget_state.value is not None and node_id not in form_state.hidden:
                form_state.values[widget_state.widget.key] = widget_state.value
        outcome = self._outcome(form_state)
        errors = {
            node_id: message for node_id, message in form_state.errors.items() if node_id not in form_state.hidden
        }
        for node in form_state.tree.walk():
            if node.id in form_state.hidden or node.id in errors or node.row or not node.field.has_value:
                continue
            if self._is_missing(node, form_state, outcome) and not self._in_empty_row(node, form_state):
                errors[node.id] = missing_message(node.field)
        # If the user only pressed a search button, show its results and hold back the other errors.
        searched = {node_id for node_id, lookup in form_state.lookups.items() if lookup.searched} - form_state.hidden
        if searched:
            search_errors = {node_id: message for node_id, message in errors.items() if node_id in searched}
            return self._with_errors(form_state, search_errors, searched=True)
        issues = {node_id: issue for node_id, issue in self._find_issues(form_state) if node_id not in errors}
        # A mark is the fingerprint of a doubtful answer. The browser sends it back to confirm that answer.
        confirmation_marks = marks_to_confirm(issues.values(), read_confirmed_marks(typed))
        issue_messages = {
            node_id: issue.message for node_id, issue in issues.items() if issue.refuses or confirmation_marks
        }
        form_state.questioned_node_ids = frozenset(node_id for node_id in issue_messages if not issues[node_id].refuses)
        form_state.nearest_allowed_dates = {node_id: issue.nearest for node_id, issue in issues.items()}
        bound = self._with_errors(form_state, errors | issue_messages)
        bound.outcome = outcome
        bound.to_confirm = confirmation_marks
        bound.confirmed = " ".join(sorted(read_confirmed_marks(typed) & {issue.mark for issue in issues.values()}))
        if not bound.errors:
            bound.values = self._visible_values(form_state)
        return bound

    def _with_errors(self, form_state: _FormState, errors: Mapping[str, str], *, searched: bool = False) -> BoundForm:
        """Build the bound form with these messages, by node ID, beside their controls and in the error summary."""
        bound = BoundForm(self.schema, self._build_controls(form_state, errors), typed=form_state.inputs)
        if not errors:
            return bound
        summary: list[FormError] = []
        for control, control_message in bound.said():
            widget = control.widget
            widget_messages = widget.entries if widget else ()
            for html_id, message in widget_messages or [(control.first_input_id, control_message)]:
                summary.append(
                    FormError(
                        html_id=html_id,
                        message=message,
                        searched=searched,
                        filled=control.filled is not None or bool(widget and widget.notice),
                        asked=control.asked,
                        sure_id=bound.sure_id,
                        has_remarks=bool((control.filled and control.filled.left) or (widget and widget.remarks)),
                    )
                )
        bound.errors = tuple(summary)
        return bound

    def _find_issues(self, form_state: _FormState) -> Iterator[tuple[str, AnswerIssue]]:
        """Yield the node ID and issue of each answer that is rejected or needs confirmation."""
        yield from (
            (node_id, widget_state.doubt)
            for node_id, widget_state in form_state.widgets.items()
            if widget_state.doubt and node_id not in form_state.hidden
        )
        yield from find_personal_data(form_state.tree, form_state.values_by_node, form_state.variables)
        yield from find_duplicate_texts(form_state.tree, form_state.values_by_node, form_state.variables)
        for node, scope in form_state.tree.in_scope(
            form_state.values_by_node, {**form_state.variables, **form_state.values}
        ):
            value = form_state.values_by_node.get(node.id)
            if node.row or value is None or node.id in form_state.hidden:
                continue
            if (issue := self._answer_checker.check_answer(node, value, scope)) is not None:
                yield node.id, issue

    def _parse_inputs(
        self, variables: Mapping[str, object], typed: RawInputs | None, *, answered: bool = False
    ) -> _FormState:
        tree = Tree(self.schema, evaluate=self._evaluate, variables=variables, typed=typed, answered=answered)
        form_state = _FormState(tree, variables, tree.initial_inputs() if typed is None else typed)
        form_state.widgets = self._widgets.states(typed, variables if answered else None)
        for node in tree.nodes:
            self._read_node(node, form_state, form_state.values)
        form_state.hidden = self._find_hidden_nodes(form_state)
        return form_state

    def _read_node(self, node: FieldNode, form_state: _FormState, values: dict[str, object]) -> None:
        """Parse a node and its children into `values`, and record any errors in the form state."""
        form_field = node.field
        if node.row:
            row = {key: node.base.get(key) for key in form_field.keep}
            for child in node.children:
                if child.field.shown:
                    row[child.field.key] = node.base.get(child.field.key)
                else:
                    self._read_node(child, form_state, row)
            form_state.values_by_node[node.id] = row
            return
        if form_field.type is FieldType.LIST:
            for child in node.children:
                self._read_node(child, form_state, values)
            rows = [
                form_state.values_by_node[child.id]
                for child in node.children
                if not self._is_empty_row(child, form_state)
            ]
            values[form_field.key] = form_state.values_by_node[node.id] = rows
            if not form_field.fixed_rows and len(node.children) > MAX_ROWS:
                form_state.errors[node.id] = too_many_rows(
                    form_field, len(form_state.inputs.get(f"{form_field.name}:row", ()))
                )
            return
        if form_field.has_value:
            try:
                values[form_field.key] = form_state.values_by_node[node.id] = self._parse_value(node, form_state)
            except Wrong as error:
                form_state.errors[node.id] = str(error)
        for child in node.children:
            self._read_node(child, form_state, values)

    def _parse_value(self, node: FieldNode, form_state: _FormState) -> object:
        form_field = node.field
        if form_field.is_upload and form_field.key in self.upload_errors:
            raise Wrong(self.upload_errors[form_field.key])
        if form_field.type is FieldType.SEARCH and form_field.search in self._records:
            lookup = form_state.lookups[node.id] = look_up(
                self._records[form_field.search], form_field.name, form_state.inputs, label=form_field.label
            )
            return lookup.value
        return read_value(form_field, form_state.inputs, self._options(form_field, form_state))

    def _is_empty_row(self, row: FieldNode, form_state: _FormState) -> bool:
        """Return whether the row is a new, optional row in which nothing was entered."""
        if row.base or row.field.fixed_rows:
            return False
        names = {name for child in row.children for name in child.field.names()}
        return not any("".join(form_state.inputs.get(name, ())).strip() for name in names)

    def _in_empty_row(self, node: FieldNode, form_state: _FormState) -> bool:
        if not node.field.scope:
            return False
        row = form_state.tree.row_of(node)
        return row is not None and self._is_empty_row(row, form_state)

    def _visible_values(self, form_state: _FormState) -> dict[str, object]:
        hidden_keys: set[str] = set()
        for node in form_state.tree.walk():
            if node.id in form_state.hidden and node.field.has_value and not node.row:
                if node.field.scope:
                    self._drop_from_row(node, form_state)
                else:
                    hidden_keys.add(node.field.key)
        values = {key: value for key, value in form_state.values.items() if key not in hidden_keys}
        if self.clears_hidden_answers:
            values |= dict.fromkeys(sorted(self._outdated_keys(hidden_keys, form_state.variables)))
        return values

    def _outdated_keys(self, hidden_keys: set[str], variables: Mapping[str, object]) -> set[str]:
        """Return the hidden fields whose values no longer apply: the user has hidden them, or this step set them.

        A value from elsewhere stays if its field was hidden from the start, such as a requested amount that the
        approver sees only after ticking "Change the amount".
        """
        keys = {key for key in hidden_keys if variables.get(key) is not None}
        if not keys or self._answered_before is None:
            return keys
        opened = self._parse_inputs(variables, None)
        shown = {node.field.key for node in opened.tree.walk() if node.id not in opened.hidden and not node.field.scope}
        return keys if keys <= shown else keys & (shown | self._answered_before())

    def _drop_from_row(self, node: FieldNode, form_state: _FormState) -> None:
        parent = form_state.tree.row_of(node)
        row = form_state.values_by_node[parent.id] if parent else None
        if isinstance(row, dict):
            row.pop(node.field.key, None)

    def _find_hidden_nodes(self, form_state: _FormState) -> frozenset[str]:
        """Return the IDs of the hidden nodes. A hidden field counts as null in the conditions of other fields."""
        scope: Mapping[str, object] = {**form_state.variables, **form_state.values}
        hidden: frozenset[str] = frozenset()
        # Hiding a field can change other conditions, so repeat until nothing changes, up to a fixed limit.
        for _round in range(8):
            next_hidden = frozenset(
                self._iter_hidden_ids(form_state.tree.nodes, scope, form_state, parent_hidden=False)
            )
            if next_hidden == hidden:
                break
            hidden = next_hidden
            hidden_keys = [
                node.field.key
                for node in form_state.tree.walk()
                if node.id in hidden and node.field.has_value and not node.field.scope
            ]
            scope = {**scope, **dict.fromkeys(hidden_keys)}
        return hidden

    def _iter_hidden_ids(
        self, nodes: tuple[FieldNode, ...], scope: Mapping[str, object], form_state: _FormState, *, parent_hidden: bool
    ) -> Iterator[str]:
        for node in nodes:
            rule = "" if node.row else node.field.hide.removeprefix("=")
            is_hidden = parent_hidden or (bool(rule) and self._evaluate(rule, scope) is True)
            if is_hidden:
                yield node.id
            row = form_state.values_by_node.get(node.id) if node.row else None
            child_scope = {**scope, **row} if isinstance(row, dict) else scope
            yield from self._iter_hidden_ids(node.children, child_scope, form_state, parent_hidden=is_hidden)

    def _outcome(self, form_state: _FormState) -> Option | None:
        form_field = self.schema.outcome
        if form_field is None:
            return None
        options = self._options(form_field, form_state)
        return next((option for option in options if option.value == form_state.values.get(form_field.key)), None)

    def _is_missing(self, node: FieldNode, form_state: _FormState, outcome: Option | None) -> bool:
        """Return whether a field is empty although the form or the chosen outcome requires it."""
        form_field = node.field
        value = form_state.values_by_node.get(node.id)
        outcome_field = self.schema.outcome
        row = form_state.tree.row_of(node)
        answers = form_state.values_by_node.get(row.id) if row else None
        is_required = form_field.required or form_field.outcome
        row_answers = answers if isinstance(answers, dict) else {}
        if not has_pinned_remarks(form_field, row_answers, form_state.variables):
            is_required |= is_required_by_decision(form_field, row_answers, outcome.value if outcome else None)
        if row is not None:
            is_required |= needs_reason(
                form_field, row.field, row_answers, lambda choice: self._options(choice, form_state)
            )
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

    def _options(self, form_field: Field, form_state: _FormState) -> tuple[Option, ...]:
        """Return the options of a field. They are cached, because they are the same in every row."""
        if form_field.index not in form_state.options:
            form_state.options[form_field.index] = self._find_options(form_field, form_state.variables)
        return form_state.options[form_field.index]

    def _find_options(self, form_field: Field, variables: Mapping[str, object]) -> tuple[Option, ...]:
        if form_field.reference:
            return tuple(self._references(form_field.reference))
        raw_options: object = None
        if form_field.options_key:
            raw_options = variables.get(form_field.options_key)
        elif form_field.options_expression:
            raw_options = self._evaluate(form_field.options_expression.removeprefix("="), variables)
        if isinstance(raw_options, (list, tuple)):
            literal_labels = option_texts(form_field.options_expression) if form_field.original else []
            options = (read_option(raw_option, form_field.reason_required_for) for raw_option in raw_options)
            return tuple(translated_option(option) if option.label in literal_labels else option for option in options)
        return form_field.options

    def _build_controls(self, form_state: _FormState, errors: Mapping[str, str]) -> tuple[Control, ...]:
        has_read_only_fields = any(node.field.readonly or node.field.shown for node in form_state.tree.walk())
        initial_inputs = form_state.tree.initial_inputs() if has_read_only_fields else {}
        return tuple(self._build_control(node, form_state, errors, initial_inputs) for node in form_state.tree.nodes)

    def _build_control(
        self, node: FieldNode, form_state: _FormState, errors: Mapping[str, str], initial_inputs: RawInputs
    ) -> Control:
        form_field = node.field
        row = form_state.tree.row_of(node)
        choices = (
            [sibling.field for sibling in row.children] if row is not None else filter(None, [self.schema.outcome])
        )
        control = Control(
            form_field,
            options=self._options(form_field, form_state),
            shown=initial_inputs if form_field.readonly or form_field.shown else form_state.inputs,
            text=self._render_text(form_field.hint, form_state.variables) if form_field.type is FieldType.TEXT else "",
            hidden=node.id in form_state.hidden,
            error="" if node.row else errors.get(node.id, ""),
            row=node.row,
            base=node.base,
            needed_for=needed_for(form_field, choices, lambda choice: self._options(choice, form_state)),
            widget=form_state.widgets.get(node.id),
            filled=form_state.bulk_entry_results.get(node.id),
            asked=node.id in form_state.questioned_node_ids,
            nearest=form_state.nearest_allowed_dates.get(node.id),
            lookup=form_state.lookups.get(node.id) or self._empty_lookup(form_field),
            children=tuple(self._build_control(child, form_state, errors, initial_inputs) for child in node.children),
        )
        if form_field.shown and not form_field.scope:
            control.text = control.describe(form_state.tree.initial_value(form_field, form_state.variables))
        if node.row:
            for child in control.children:
                if child.field.shown:
                    value = node.base.get(child.field.key)
                    child.text = child.describe(value)
                    child.source_text = child.describe(value, source=True)
        elif form_field.type is FieldType.LIST and not form_field.fixed_rows:
            blank = FieldNode(
                form_field,
                tuple(FieldNode(child.in_row(form_field, TEMPLATE_ROW_ID)) for child in form_field.children),
                row=TEMPLATE_ROW_ID,
            )
            control.blank = self._build_control(blank, form_state, {}, initial_inputs)
        return control

    def _empty_lookup(self, form_field: Field) -> Lookup | None:
        """Return the state of a search field without input, as in the template row that the browser copies."""
        records = self._records.get(form_field.search) if form_field.type is FieldType.SEARCH else None
        return Lookup(records) if records else None
