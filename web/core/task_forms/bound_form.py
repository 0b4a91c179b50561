"""The view model of a task form: its controls with their inputs, its errors and its resulting values.

The outcome is the choice, such as "approve", whose button submits the form. A form that decides on several plans has a
list with a decision in each row. A field with `shown` is display-only.
"""

from __future__ import annotations

import dataclasses
import datetime as dt
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.bulk_entry.fill_rows import TICKED, common_fields
from saanphaen.web.core.task_forms.bulk_entry.paste_report import Remark, parse_remarks
from saanphaen.web.core.task_forms.bulk_entry.pasting import Filled
from saanphaen.web.core.task_forms.decisions import DECISION, OBSERVATIONS, OUTCOMES_LIST, is_decision, is_outcomes_list
from saanphaen.web.core.task_forms.filled_texts import format_for_display
from saanphaen.web.core.task_forms.record_search import Lookup
from saanphaen.web.core.task_forms.row_pages import RowPage, row_page
from saanphaen.web.core.task_forms.schema import CHOSEN, Field, FieldType, FormSchema, Option
from saanphaen.web.core.task_forms.widgets import WidgetState
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.plans.states import REQUIRED_FIELD_BY_OUTCOME


@dataclass(frozen=True, slots=True)
class FormError:
    """A message that appears in the error summary and beside its field."""

    html_id: str
    message: str
    searched: bool = False  # Not an error: the user ran a search and can now choose a result.
    filled: bool = False  # Not an error: pasted data was put into the rows.
    asked: bool = False  # The answer may be correct, but the user must confirm it.
    confirmation_id: str = ""  # The HTML ID of the confirmation checkbox.
    has_remarks: bool = False  # The paste produced remarks for the user to review.


@dataclass(frozen=True, slots=True)
class ForAll:
    """The outcomes that can be applied to all rows of a list. `usual` is shown as a hint, not preselected."""

    options: tuple[Option, ...]
    usual: str
    # Whether the rows have a field for the reviewers' remarks.
    with_remarks: bool


@dataclass(slots=True)
class Control:
    """The current display state of one field, or of one row of a list."""

    field: Field
    options: tuple[Option, ...] = ()
    # The texts of the form's inputs, by HTML input name.
    shown: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)
    text: str = ""  # The content of a text block or a display-only field.
    source_text: str = ""  # a cell's text before translation
    hidden: bool = False
    error: str = ""
    # The row's ID, if this control is a row of a list.
    row: str = ""
    children: tuple[Control, ...] = ()
    blank: Control | None = None  # The template row of a list to which rows can be added.
    lookup: Lookup | None = None  # The state of a search field.
    widget: WidgetState | None = None
    filled: Filled | None = None  # The result of a paste into this list.
    asked: bool = False  # The error only asks the user to confirm the answer.
    about_record: bool = False  # the error is about the record that is chosen in another field
    nearest: dt.date | None = None  # The nearest allowed day, if a date is out of range.
    base: Mapping[str, object] = dataclasses.field(default_factory=dict)  # A row's initial data.
    needed: bool = False  # Required by the surrounding page, although the form itself does not require it.
    needed_for: tuple[str, ...] = ()  # The labels of the options that require this field.
    note: str = ""  # Markup that describes the subject of a row.
    hidden_inputs: Mapping[str, str] = dataclasses.field(default_factory=dict)  # the versions of an edit form

    def value(self, part: str = "") -> str:
        """Return the text of the field's input, or of one part of it such as the day of a date."""
        name = f"{self.field.name}:{part}" if part else self.field.name
        values = self.shown.get(name, ())
        return values[0] if values else ""

    def describe(self, value: object, *, source: bool = False) -> str:
        """Return a read-only value as text, using its option's label if it has one; with `source`, untranslated."""
        for option in self.options:
            if option.value == value:
                return option.source_label if source else option.label
        form_field = self.field.untranslated if source else self.field
        text = translated(format_for_display(value)) if form_field.holds_name else format_for_display(value)
        return f"{form_field.prefix} {text}".strip() if text else ""

    def has(self, option: Option) -> bool:
        """Return whether an option is selected."""
        return option.code in self.shown.get(self.field.name, ())

    @property
    def chosen(self) -> Option | None:
        """The selected option. For an outcome, this is the option whose button was pressed last."""
        code = self.value() or self.value(CHOSEN)
        return next((option for option in self.options if option.code == code), None)

    @property
    def for_all(self) -> ForAll | None:
        """The outcomes that can be applied to all rows, if this is a list with several decisions."""
        if self.row or not is_outcomes_list(self.field) or len(self.children) <= 1:
            return None
        first = self.children[0]
        fields = {child.field.key: child for child in first.children}
        # `REQUIRED_FIELD_BY_OUTCOME` names the field that an outcome requires. An outcome that needs a comment is set
        # row by row.
        options = tuple(
            option for option in fields[DECISION].options if REQUIRED_FIELD_BY_OUTCOME.get(option.code) != "comment"
        )
        usual = next((option.label for option in options if option.value == first.base.get("usual")), "")
        return ForAll(options, usual, OBSERVATIONS in fields)

    @property
    def together(self) -> tuple[Control, ...]:
        """The controls for the common answer, if several rows of this table can be answered at once."""
        if self.row or not self.field.several or len(self.children) <= 1:
            return ()
        options = {child.field.key: child.options for child in self.children[0].children}
        reasons = {child.reason_key for child in self.field.children}
        common = common_fields(self.field)
        return tuple(
            Control(form_field, options[form_field.key], self.shown, needed=form_field.key in reasons)
            for form_field in common
        )

    def remarks(self, carried: str) -> list[Remark]:
        """Return the remarks on the last paste, except those whose inputs have since been filled in or removed.

        `carried` holds the serialised remarks that the browser sent back with the form.
        """
        remarks = self.filled.remarks if self.filled else parse_remarks(carried)
        inputs = (name for row in self.children for child in row.children for name in child.field.names())
        empty_inputs = {name for name in inputs if not "".join(self.shown.get(name, ())).strip()} if remarks else set()
        return [remark for remark in remarks if not remark.about or empty_inputs.intersection(remark.about)]

    def sent_inputs(self) -> list[tuple[str, str]]:
        """Return the names and texts that this control and those inside it submit, except empty ones."""
        inputs = (control._own_inputs() for control in self.walk())  # noqa: SLF001 (of the same class)
        return [(name, text) for by_name in inputs for name, texts in by_name.items() for text in texts if text]

    def _own_inputs(self) -> Mapping[str, Sequence[str]]:
        field = self.field
        if self.widget:
            return self.widget.inputs
        if self.row:
            return {f"{field.name}:row": [self.row]}
        if field.type is FieldType.LIST:
            return {f"{field.name}:pasted": [self.value("pasted")]}
        is_submitted = field.has_value and field.text_kind != "password"
        return {name: self.shown.get(name, ()) for name in field.names()} if is_submitted else {}

    def is_ticked(self, row: Control) -> bool:
        """Return whether a row of this table is selected to receive the common answer."""
        return row.row in self.shown.get(f"{self.field.name}:{TICKED}", ())

    @property
    def is_folded(self) -> bool:
        """Whether the field is in the collapsed section. A field that the page requires is not."""
        return self.field.folded and not self.needed

    @property
    def unfolds(self) -> bool:
        """Whether the collapsed section must be open because this control has an error or an answer."""
        has_answer = any(any(self.shown.get(name, ())) for name in self.field.names())
        return any(control.error for control in self.walk()) or (has_answer and not self.field.stays_folded)

    @property
    def is_remark(self) -> bool:
        """Whether this is a comment on the form's decision, which at most some outcomes require."""
        field = self.field
        is_optional_text = field.type is FieldType.TEXTAREA and field.has_value and not (field.required or self.needed)
        return is_optional_text and not field.scope and (bool(self.needed_for) or field.key == "comment")

    @property
    def follows_decision(self) -> bool:
        """Whether this is an empty remark or reason for one of several plans. It appears with the decision."""
        return self.field.scope.startswith(f"{OUTCOMES_LIST}:") and bool(self.needed_for) and not self.unfolds

    @property
    def box_id(self) -> str:
        """The HTML ID of the wrapper element that is shown or hidden."""
        return f"box-{self.field.html_id.removeprefix('field-')}{f'-{self.row}' if self.row else ''}"

    @property
    def first_input_id(self) -> str:
        """The HTML ID of the input to which the error summary links."""
        if self.field.type is FieldType.DATETIME:
            return f"{self.field.html_id}-{'time' if self.field.subtype == 'time' else 'day'}"
        if self.field.type in {FieldType.RADIO, FieldType.CHECKLIST}:
            return f"{self.field.html_id}-1"
        return self.field.html_id

    @property
    def row_name(self) -> str:
        """The name by which users recognise a row, made up of its display-only fields."""
        return " · ".join(child.text for child in self.children if child.names_its_row and child.text)

    @property
    def row_texts(self) -> list[Control]:
        """The long display-only texts of a row, which are not part of its name."""
        return [child for child in self.children if child.field.shown and not child.names_its_row and child.text]

    @property
    def names_its_row(self) -> bool:
        """Whether this control's text is part of the name of its row."""
        return self.field.shown and self.field.type is not FieldType.TEXTAREA

    def called(self, number: int) -> str:
        """Return the label of this row in messages: its name, preceded by its number if that is displayed."""
        number_label = _("Row %(number)s", number=number) if self.field.table or not self.row_name else ""
        return " · ".join(filter(None, [number_label, self.row_name]))

    def walk(self) -> Iterator[Control]:
        """Yield this control and those inside it."""
        yield self
        for child in self.children:
            yield from child.walk()


@dataclass(slots=True)
class BoundForm:
    """A form that is ready to render. After a submission it holds either errors or values."""

    schema: FormSchema
    controls: tuple[Control, ...]
    errors: tuple[FormError, ...] = ()
    values: Mapping[str, object] = dataclasses.field(default_factory=dict)
    outcome: Option | None = None
    to_confirm: str = ""  # The value that the browser sends to confirm the questioned answers.
    asks_at_field: bool = False  # Whether one of the open questions must be answered on the form itself.
    confirmed: str = ""  # The fingerprints of the answers that the user has already confirmed.
    typed: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)  # All submitted inputs.

    def walk(self) -> Iterator[Control]:
        """Yield all controls."""
        for control in self.controls:
            yield from control.walk()

    def labelled_errors(self) -> Iterator[tuple[Control, str]]:
        """Yield each control that has an error, with its message prefixed by the row's or search field's name."""
        row_labels = {
            id(child): row.called(number)
            for control in self.walk()
            for number, row in enumerate(control.children, 1)
            if row.row
            for child in row.children
        }
        for control in self.walk():
            if control.error:
                is_unnamed = control.lookup is not None and control.field.label not in control.error
                name = row_labels.get(id(control), control.field.label if is_unnamed else "")
                yield control, f"{name}: {control.error}" if name else control.error

    def row_pages(self) -> dict[str, RowPage]:
        """Return the page to show of each long table, by the table's name."""
        return {control.field.name: page for control in self.walk() if (page := row_page(control))}

    def errors_in(self, answer: Control) -> list[FormError]:
        """Return the errors of one field, list or widget, without the questions about it."""
        html_ids = {control.first_input_id for control in answer.walk()}
        html_ids.update(html_id for html_id, _message in (answer.widget.entries if answer.widget else ()))
        return [error for error in self.errors if error.html_id in html_ids and not error.asked]

    @property
    def confirmation_id(self) -> str:
        """The HTML ID of the checkbox with which the user confirms the questioned answers."""
        return f"sure-{self.controls[0].field.html_id.removeprefix('field-')}" if self.controls else "sure"

    def controls_without(self, keys: Collection[str]) -> list[Control]:
        """Return the controls except those with these keys, unless they are required, filled in or wrong."""
        return [
            control
            for control in self.controls
            if control.field.key not in keys or control.field.required or control.needed or control.unfolds
        ]

    @property
    def last_asked(self) -> Control | None:
        """The control below which the confirmation checkbox appears, or None for the end of the form."""
        questioned = [control for control in self.controls if any(child.asked for child in control.walk())]
        return (
            questioned[-1]
            if self.to_confirm and questioned and not any(control.field.folded for control in questioned)
            else None
        )

    @property
    def outcome_control(self) -> Control | None:
        """The control whose options are the buttons at the end."""
        return next((control for control in self.walk() if control.field.outcome), None)

    @property
    def missing_remark(self) -> Control | None:
        """The remark that the chosen outcome requires, if it is all that the form lacks."""
        wrong = [control for control in self.walk() if control.error]
        is_only_error = len(wrong) == 1 and self.outcome is not None and self.outcome.label in wrong[0].needed_for
        return wrong[0] if is_only_error and wrong[0].is_remark and not wrong[0].value().strip() else None

    @property
    def reason(self) -> str | None:
        """The text in the outcome's reason field, or else in the comment field."""
        keys = (self.schema.outcome.reason_key if self.schema.outcome else "", "comment")
        return next((text for key in keys if isinstance(text := self.values.get(key), str) and text), None)

    @property
    def words(self) -> dict[str, str]:
        """The untranslated labels of the selected outcomes, by code."""
        decision_controls = (control for control in self.walk() if control.field.outcome or is_decision(control.field))
        return {
            option.code: option.source_label for control in decision_controls if (option := control.chosen) is not None
        }

    @property
    def hidden_boxes(self) -> list[str]:
        """The ids of the boxes that are hidden now."""
        return [control.box_id for control in self.walk() if control.hidden]
