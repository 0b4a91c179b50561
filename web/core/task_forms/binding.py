"""Opens and submits a form: `parsed_form.py` reads its input, and `controls.py` builds what the page shows.

`typed` is the raw input, as lists of texts by HTML input name. The outcome is the choice, such as "approve", whose
button submits the form.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.answer_checks import AnswerChecker
from saanphaen.web.core.task_forms.bound_form import BoundForm, FormError
from saanphaen.web.core.task_forms.bulk_entry.fill_rows import apply_common_answers
from saanphaen.web.core.task_forms.bulk_entry.mark_all import mark_all
from saanphaen.web.core.task_forms.bulk_entry.outcome_for_all import apply_outcome_to_all
from saanphaen.web.core.task_forms.bulk_entry.pasting import apply_pastes
from saanphaen.web.core.task_forms.checks import AnswerIssue, fingerprints_to_confirm, read_confirmed_fingerprints
from saanphaen.web.core.task_forms.controls import Feedback, bind_for_display, bind_submission
from saanphaen.web.core.task_forms.date_limits import Days
from saanphaen.web.core.task_forms.duplicate_rows import find_duplicate_texts
from saanphaen.web.core.task_forms.field_tree import Evaluate
from saanphaen.web.core.task_forms.filled_texts import render_form_text
from saanphaen.web.core.task_forms.parsed_form import FormSources, ParsedForm, References
from saanphaen.web.core.task_forms.personal_data_check import find_personal_data
from saanphaen.web.core.task_forms.record_search import Records
from saanphaen.web.core.task_forms.row_pages import PAGE_BUTTON
from saanphaen.web.core.task_forms.schema import FieldType, FormSchema
from saanphaen.web.core.task_forms.values import RawInputs
from saanphaen.web.core.task_forms.widgets import WidgetFinder, Widgets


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
        render_text = partial(render_form_text, evaluate)
        self._answer_checker = AnswerChecker(schema, evaluate, render_text, today, days or Days())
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
            current_inputs = self._parse(variables, typed).inputs
            typed = {**current_inputs, **{form_field.name: [chosen[form_field.reference]] for form_field in fields}}
        return bind_for_display(self._parse(variables, typed))

    def answered(self, variables: Mapping[str, object], typed: RawInputs | None = None) -> BoundForm:
        """Return the form of a finished task.

        `variables` holds its answers, and `typed` any input that came too late.
        """
        return bind_for_display(self._parse(variables, typed, answered=True))

    def inputs_of(self, variables: Mapping[str, object]) -> RawInputs:
        """Return the inputs that fill the form with a finished task's answers."""
        parsed = self._parse(variables, None, answered=True)
        of_widgets = {name: texts for state in parsed.widgets.values() for name, texts in state.inputs.items()}
        return {**parsed.inputs, **of_widgets}

    def values_so_far(self, variables: Mapping[str, object], typed: RawInputs | None) -> dict[str, object]:
        """Return the values that can be parsed from an unsubmitted form, without validating it."""
        return self._visible_values(self._parse(variables, typed))

    def submit(self, variables: Mapping[str, object], typed: RawInputs) -> BoundForm:
        """Validate the input and return a form with either errors or the values of all visible fields."""
        declared_inputs = self.keep_declared(typed)
        parsed = self._parse(variables, declared_inputs)
        # After a bulk entry or the button of a page or a widget, the form is shown again instead of being submitted.
        return (
            self._apply_bulk_entries(parsed, declared_inputs)
            or _turn_page(parsed, typed)
            or _submit_widgets(parsed, typed)
            or self._validate(parsed, read_confirmed_fingerprints(typed))
        )

    def _parse(self, variables: Mapping[str, object], typed: RawInputs | None, *, answered: bool = False) -> ParsedForm:
        sources = FormSources(
            self.schema, self._evaluate, self._references, self._records, self._widgets, self.upload_errors
        )
        return ParsedForm(sources, variables, typed, answered=answered)

    def _apply_bulk_entries(self, parsed: ParsedForm, typed: dict[str, list[str]]) -> BoundForm | None:
        """Return the form after a paste or an answer for several rows, or None if the user asked for neither."""
        inputs, pastes = apply_pastes(parsed.tree, typed, parsed.options)
        inputs, outcomes = apply_outcome_to_all(parsed.tree, inputs, parsed.options)
        inputs, common_answers = apply_common_answers(parsed.tree, inputs)
        inputs, marks = mark_all(parsed.tree, inputs)
        results = marks | pastes | outcomes | common_answers
        if not results:
            return None
        feedback = Feedback(
            messages={node_id: result.message for node_id, result in results.items()},
            bulk_entries={node_id: result for node_id, result in results.items() if result.is_done},
        )
        return bind_submission(self._parse(parsed.variables, inputs), feedback)

    def _validate(self, parsed: ParsedForm, confirmed_fingerprints: frozenset[str]) -> BoundForm:
        """Check the answers. The browser confirms a doubtful answer by sending its fingerprint."""
        errors = parsed.visible_errors()
        # If the user only pressed a search button, show its results and hold back the other errors.
        searched = {node_id for node_id, lookup in parsed.lookups.items() if lookup.searched} - parsed.hidden
        if searched:
            search_errors = {node_id: message for node_id, message in errors.items() if node_id in searched}
            return bind_submission(parsed, Feedback(search_errors, is_search=True))
        issues = {node_id: issue for node_id, issue in self._find_issues(parsed) if node_id not in errors}
        unconfirmed_fingerprints = fingerprints_to_confirm(issues.values(), confirmed_fingerprints)
        open_issues = {node_id: issue for node_id, issue in issues.items() if issue.refuses or unconfirmed_fingerprints}
        messages = errors | {node_id: issue.message for node_id, issue in open_issues.items()}
        bound = bind_submission(parsed, Feedback(messages, open_issues))
        bound.outcome = parsed.outcome()
        bound.to_confirm = unconfirmed_fingerprints
        bound.asks_at_field = any(issue.asks_at_field for issue in open_issues.values())
        bound.confirmed = " ".join(sorted(confirmed_fingerprints & {issue.fingerprint for issue in issues.values()}))
        if not bound.errors:
            bound.values = self._visible_values(parsed)
        return bound

    def _find_issues(self, parsed: ParsedForm) -> Iterator[tuple[str, AnswerIssue]]:
        """Yield the node ID and issue of each answer that is rejected or needs confirmation."""
        yield from (
            (node_id, widget_state.doubt)
            for node_id, widget_state in parsed.widgets.items()
            if widget_state.doubt and node_id not in parsed.hidden
        )
        yield from find_personal_data(parsed.tree, parsed.values_by_node, parsed.variables)
        yield from find_duplicate_texts(parsed.tree, parsed.values_by_node, parsed.variables)
        for node, scope in parsed.tree.in_scope(parsed.values_by_node, {**parsed.variables, **parsed.values}):
            value = parsed.values_by_node.get(node.id)
            if node.row or value is None or node.id in parsed.hidden:
                continue
            if (issue := self._answer_checker.check_answer(node, value, scope)) is not None:
                yield node.id, issue

    def _visible_values(self, parsed: ParsedForm) -> dict[str, object]:
        values, hidden_keys = parsed.visible_values()
        if self.clears_hidden_answers:
            values |= dict.fromkeys(sorted(self._outdated_keys(hidden_keys, parsed.variables)))
        return values

    def _outdated_keys(self, hidden_keys: set[str], variables: Mapping[str, object]) -> set[str]:
        """Return the hidden fields whose values no longer apply: the user has hidden them, or this step set them.

        A value from elsewhere stays if its field was hidden from the start, such as a requested amount that the
        approver sees only after ticking "Change the amount".
        """
        keys = {key for key in hidden_keys if variables.get(key) is not None}
        if not keys or self._answered_before is None:
            return keys
        opened = self._parse(variables, None)
        shown = {node.field.key for node in opened.tree.walk() if node.id not in opened.hidden and not node.field.scope}
        return keys if keys <= shown else keys & (shown | self._answered_before())


def _turn_page(parsed: ParsedForm, typed: RawInputs) -> BoundForm | None:
    """Return the unchecked form if the user has only asked for another page of a table."""
    names = [name.removeprefix(PAGE_BUTTON) for name in typed if name.startswith(PAGE_BUTTON)]
    if not names:
        return None
    bound = bind_submission(parsed, Feedback())
    html_id = next((control.field.html_id for control in bound.walk() if control.field.name in names), "content")
    notice = _("Your answers on the other pages are kept. Nothing has been sent yet.")
    bound.errors = (FormError(html_id, notice, filled=True),)
    return bound


def _submit_widgets(parsed: ParsedForm, typed: RawInputs) -> BoundForm | None:
    """Let each widget read its input. Return the form if one of them has a notice to show first."""
    for node_id, state in parsed.widgets.items():
        state.widget.submit(state, typed)
        parsed.inputs = {**parsed.inputs, **state.inputs}
        if state.notice:
            return bind_submission(parsed, Feedback({node_id: state.notice}))
        if state.value is not None and node_id not in parsed.hidden:
            parsed.values[state.widget.key] = state.value
    return None
