"""A form as a page shows it: its fields with what stands in them, what is wrong, and what comes out."""

from __future__ import annotations

import dataclasses
import datetime as dt
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _

from web.core.task_forms.bulk_entry.fill_rows import TICKED, common_fields
from web.core.task_forms.bulk_entry.paste_report import Remark, read_carried
from web.core.task_forms.bulk_entry.pasting import Filled
from web.core.task_forms.decisions import DECISION, LIST, OBSERVATIONS, decides_many, is_decision
from web.core.task_forms.filled_texts import spoken
from web.core.task_forms.record_search import Lookup
from web.core.task_forms.schema import CHOSEN, Field, FieldType, FormSchema, Option
from web.core.task_forms.widgets import WidgetState
from web.core.text.translated_names import translated
from workflows.plans.states import ASKS_FOR


@dataclass(frozen=True, slots=True)
class FormError:
    """One line of the error summary, and the same beside its field."""

    html_id: str
    message: str
    searched: bool = False  # no error yet: the page was sent to search, and now one can choose
    filled: bool = False  # no error either: what was pasted stands in its rows now
    asked: bool = False  # it may be right, which the person has to say
    sure_id: str = ""  # the box in which that is said
    has_remarks: bool = False  # of what was pasted, something is left to look at


@dataclass(frozen=True, slots=True)
class ForAll:
    """What can be chosen for all rows of a list at once; `usual` is told, and not chosen."""

    options: tuple[Option, ...]
    usual: str
    with_observations: bool


@dataclass(slots=True)
class Control:
    """One field, or one row of a list, as it is shown now."""

    field: Field
    options: tuple[Option, ...] = ()
    shown: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)
    text: str = ""  # of a text, or of what a list shows without asking
    source_text: str = ""  # a cell's text before translation
    hidden: bool = False
    error: str = ""
    row: str = ""
    children: tuple[Control, ...] = ()
    blank: Control | None = None  # of a list to which rows may be added: a row to copy
    lookup: Lookup | None = None  # of a search
    widget: WidgetState | None = None
    filled: Filled | None = None  # of a list into which lines were just pasted
    asked: bool = False  # the error is a question: the answer may be right
    about_record: bool = False  # the error is about the record that is chosen in another field
    nearest: dt.date | None = None  # of a date beyond its limits: the day that would be taken
    base: Mapping[str, object] = dataclasses.field(default_factory=dict)  # of a row: what it began with
    needed: bool = False  # by what stands beside the form, although the form itself does not ask for it
    needed_for: tuple[str, ...] = ()  # the choices, in words, that cannot be sent without it
    note: str = ""  # of a row: markup that tells what it is about
    hidden_inputs: Mapping[str, str] = dataclasses.field(default_factory=dict)  # the versions of an edit form

    def value(self, part: str = "") -> str:
        """Return what an input shows: the field's own, or a part of a date."""
        name = f"{self.field.name}:{part}" if part else self.field.name
        values = self.shown.get(name, ())
        return values[0] if values else ""

    def describe(self, value: object, *, source: bool = False) -> str:
        """Return a read-only value as text, using its option's label if it has one; with `source`, untranslated."""
        for option in self.options:
            if option.value == value:
                return option.source_label if source else option.label
        entry = self.field.untranslated if source else self.field
        text = translated(spoken(value)) if entry.holds_name else spoken(value)
        return f"{entry.prefix} {text}".strip() if text else ""

    def has(self, option: Option) -> bool:
        """Tell whether an option is chosen."""
        return option.code in self.shown.get(self.field.name, ())

    @property
    def chosen(self) -> Option | None:
        """The option that is chosen; of an outcome, whose button was pressed last."""
        code = self.value() or self.value(CHOSEN)
        return next((option for option in self.options if option.code == code), None)

    @property
    def for_all(self) -> ForAll | None:
        """Of a list that decides on several rows: what can be set for all of them."""
        if self.row or not decides_many(self.field) or len(self.children) <= 1:
            return None
        first = self.children[0]
        fields = {child.field.key: child for child in first.children}
        options = tuple(option for option in fields[DECISION].options if ASKS_FOR.get(option.code) != "comment")
        usual = next((option.label for option in options if option.value == first.base.get("usual")), "")
        return ForAll(options, usual, OBSERVATIONS in fields)

    @property
    def together(self) -> tuple[Control, ...]:
        """Of a table of which several rows can be answered at once: the inputs of the common answer."""
        if self.row or not self.field.several or len(self.children) <= 1:
            return ()
        options = {child.field.key: child.options for child in self.children[0].children}
        reasons = {child.reason_key for child in self.field.children}
        common = common_fields(self.field)
        return tuple(Control(entry, options[entry.key], self.shown, needed=entry.key in reasons) for entry in common)

    def remarks(self, carried: str) -> list[Remark]:
        """Return what the last paste into this list has left to look at, but for what was filled in or taken out."""
        remarks = self.filled.remarks if self.filled else read_carried(carried)
        inputs = (name for row in self.children for child in row.children for name in child.field.names())
        empty = {name for name in inputs if not "".join(self.shown.get(name, ())).strip()} if remarks else set()
        return [one for one in remarks if not one.about or empty.intersection(one.about)]

    def is_ticked(self, row: Control) -> bool:
        """Tell whether a row of this table is to get the common answer."""
        return row.row in self.shown.get(f"{self.field.name}:{TICKED}", ())

    @property
    def is_folded(self) -> bool:
        """Tell whether the field is in the collapsed section. One that the page requires is not."""
        return self.field.folded and not self.needed

    @property
    def unfolds(self) -> bool:
        """Tell whether a fold around it is open: it has an error or holds an answer."""
        says = any(any(self.shown.get(name, ())) for name in self.field.names())
        return any(one.error for one in self.walk()) or (says and not self.field.stays_folded)

    @property
    def follows_decision(self) -> bool:
        """Tell whether this is an empty remark or reason for one of several plans. It appears with the decision."""
        return self.field.scope.startswith(f"{LIST}:") and bool(self.needed_for) and not self.unfolds

    @property
    def box_id(self) -> str:
        """The id of the element around it, which is hidden and shown."""
        return f"box-{self.field.html_id.removeprefix('field-')}{f'-{self.row}' if self.row else ''}"

    @property
    def first_input_id(self) -> str:
        """Where the error summary leads."""
        if self.field.type is FieldType.DATETIME:
            return f"{self.field.html_id}-{'time' if self.field.subtype == 'time' else 'day'}"
        if self.field.type in {FieldType.RADIO, FieldType.CHECKLIST}:
            return f"{self.field.html_id}-1"
        return self.field.html_id

    @property
    def row_name(self) -> str:
        """What a row shows without asking: by that people know it."""
        return " · ".join(child.text for child in self.children if child.names_its_row and child.text)

    @property
    def row_texts(self) -> list[Control]:
        """The long texts that a row shows: they are read, and are no name."""
        return [child for child in self.children if child.field.shown and not child.names_its_row and child.text]

    @property
    def names_its_row(self) -> bool:
        """Tell whether it is part of the name of the row in which it stands."""
        return self.field.shown and self.field.type is not FieldType.TEXTAREA

    def called(self, number: int) -> str:
        """Return how a message names this row: by its name, and by its number where it is shown with one."""
        counted = _("Row %(number)s", number=number) if self.field.table or not self.row_name else ""
        return " · ".join(filter(None, [counted, self.row_name]))

    def walk(self) -> Iterator[Control]:
        """Yield this control and those inside it."""
        yield self
        for child in self.children:
            yield from child.walk()


@dataclass(slots=True)
class BoundForm:
    """What the page shows, and after a submission either errors or values."""

    schema: FormSchema
    controls: tuple[Control, ...]
    errors: tuple[FormError, ...] = ()
    values: Mapping[str, object] = dataclasses.field(default_factory=dict)
    outcome: Option | None = None
    to_confirm: str = ""  # what is sent to say that the answers which are asked about are right
    confirmed: str = ""  # of those that were said to be right before
    typed: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)  # after a submission: all that stands

    def walk(self) -> Iterator[Control]:
        """Yield all controls."""
        for control in self.controls:
            yield from control.walk()

    def said(self) -> Iterator[tuple[Control, str]]:
        """Yield what is said of controls as a summary tells it: with the name of its row, or of a search, in front."""
        rows = {
            id(child): row.called(number)
            for control in self.walk()
            for number, row in enumerate(control.children, 1)
            if row.row
            for child in row.children
        }
        for control in self.walk():
            if control.error:
                is_unnamed = control.lookup is not None and control.field.label not in control.error
                name = rows.get(id(control), control.field.label if is_unnamed else "")
                yield control, f"{name}: {control.error}" if name else control.error

    @property
    def sure_id(self) -> str:
        """The id of the box by which somebody says that what is asked about is right."""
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
        """The control below which that box stands; None where it stands at the end."""
        asked = [control for control in self.controls if any(one.asked for one in control.walk())]
        return asked[-1] if self.to_confirm and asked and not any(one.field.folded for one in asked) else None

    @property
    def outcome_control(self) -> Control | None:
        """The control whose options are the buttons at the end."""
        return next((control for control in self.walk() if control.field.outcome), None)

    @property
    def reason(self) -> str | None:
        """What stands in the field that the outcome names for its reason, else in the comment."""
        keys = (self.schema.outcome.reason_key if self.schema.outcome else "", "comment")
        return next((said for key in keys if isinstance(said := self.values.get(key), str) and said), None)

    @property
    def words(self) -> dict[str, str]:
        """What the outcomes that are chosen are called here, by their codes."""
        deciding = (one for one in self.walk() if one.field.outcome or is_decision(one.field))
        return {chosen.code: chosen.source_label for one in deciding if (chosen := one.chosen) is not None}

    @property
    def hidden_boxes(self) -> list[str]:
        """The ids of the boxes that are hidden now."""
        return [control.box_id for control in self.walk() if control.hidden]
