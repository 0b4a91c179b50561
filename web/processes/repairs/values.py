"""The values of a run as a repair picks and tells them: by their names in the forms, each with a fitting control."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import Final

from flask_babel import gettext as _

from engine import Instance, Process
from web.core.composition import Reading, evaluate
from web.core.forms.page_forms import A_LIFETIME
from web.core.forms.repair_fields import EntryError, TypedRepair
from web.core.task_forms import Control, Field, FieldType, Option, TaskForm
from web.core.task_forms.date_limits import read_limits
from web.core.task_forms.schema import FormSchema
from web.core.text.formatting import bangkok_date
from web.processes.text.expressions.instance_data import in_words, words_in
from web.processes.text.expressions.known_values import KnownValue, is_of_cycles
from workflows.organization.assignees import OFFICE, UNIT
from workflows.organization.custom_cases import is_matter, offices_for
from workflows.organization.roles import ADMIN
from workflows.plans.access.masked_variables import masked_variables
from workflows.plans.signing.decision_steps import BodiesDecide

Values = Mapping[str, object]
_FIRST_NUMBER: Final = 1_000_000  # so that no field of a step has the same id on the page
_NEW: Final = "new:"
_LONGEST: Final = 200
_TYPES: Final = {
    "text": FieldType.TEXTAREA,
    "number": FieldType.NUMBER,
    "yes-no": FieldType.RADIO,
    "choice": FieldType.SELECT,
    "choices": FieldType.CHECKLIST,
    "date": FieldType.DATETIME,
    "datetime": FieldType.DATETIME,
}
_KINDS: Final[tuple[tuple[type | tuple[type, ...], str], ...]] = (
    (bool, "yes-no"),
    (str, "text"),
    ((int, float, Decimal), "number"),
    (dt.datetime, "datetime"),
    (dt.date, "date"),
)


@dataclass(frozen=True, slots=True)
class ValueLine:
    """A value that can be picked, with what it is now, and where its new one is entered."""

    path: str
    label: str
    now: str
    control: Control
    is_usual: bool  # the run has it, and a form has words for it


class RunValues:
    """What a run knows, in the words of its version."""

    def __init__(
        self, known: Iterable[KnownValue], present: Values, of_bodies: Collection[str] = (), process_id: str = ""
    ) -> None:
        self._process_id = process_id
        self._of_bodies = of_bodies  # variables that only a body writes, or that lie before it: told, never offered
        self._known = {value.name: value for value in known}
        self._variables = present
        self._present = dict(self._parts(present))

    @classmethod
    def of(cls, read: Reading, run: Instance) -> RunValues:
        """Return those of a run as they are now."""
        process = read.deployments.process(run.definition_id)
        bodies = BodiesDecide()
        of_bodies = {name for names in (*bodies.steps(process).values(), bodies.subjects(process)) for name in names}
        known = words_in(read.deployments.bundle(run.definition_id)).everywhere()
        if is_matter(run.process_id, run.business_key):  # it has no cycle
            known = tuple(one for one in known if not is_of_cycles(one) or one.name in run.variables)
        return cls((*known, *_office(read, process, run)), run.variables, of_bodies, run.process_id)

    def label(self, path: str) -> str:
        """Return what people call a value; its name where no form has words for it."""
        return self._known[path].label if path in self._known else path

    def lines(self, read: Reading, typed: TypedRepair) -> list[ValueLine]:
        """Return all values for which there is a control; that of the picked one has what was typed."""
        found = []
        for path, form in self._forms(read):
            now = self._masked(self._present.get(path))
            is_typed = path == typed.entry and typed.answers is not None
            bound = form.submit({}, typed.answers or {}) if is_typed else form.open({_NEW + path: now})
            is_usual = (now is not None or path == OFFICE) and self.label(path) != path
            found.append(ValueLine(path, self.label(path), self._words(path, now), bound.controls[0], is_usual))
        return found

    def check(self, read: Reading, typed: TypedRepair) -> None:
        """Read the value that was picked, else the one that was given by its name; say what is wrong with it."""
        if not typed.entry and (typed.name or typed.value):
            typed.check_entry()
            return
        form = dict(self._forms(read)).get(typed.entry)
        if form is None:
            typed.refuse("entry", _("Choose which value is to be corrected."))
            return
        bound = form.submit({}, typed.answers or {})
        typed.errors += [EntryError(error.html_id, error.message) for error in bound.errors]
        typed.picked = _with(self._variables, typed.entry.split("."), bound.values.get(_NEW + typed.entry))

    def are_free(self, variables: Values) -> bool:
        """Tell whether none of these is the word of a body, or says what it decides on."""
        return not any(name.partition(".")[0] in self._of_bodies for name in variables)

    def pick(self, read: Reading, typed: TypedRepair, asked: Values | None = None) -> None:
        """Pick the value that a link has named, or that an earlier request has `asked` to change, if it can be."""
        changed = [path for path, value in self._parts(asked or {}) if value != self._present.get(path)]
        wanted = next(iter(changed), typed.name)
        if typed.answers is None and self.label(wanted) != wanted and wanted in dict(self._forms(read)):
            typed.entry, typed.name = wanted, ""

    def changes(self, variables: Values) -> list[str]:
        """Return what a repair changes, each beside what the run has there now."""
        parts = dict(self._parts(variables))
        gone = {path: None for path in self._present if path.partition(".")[0] in variables and path not in parts}
        changed = {path: value for path, value in (parts | gone).items() if value != self._present.get(path, ...)}
        return [
            _("%(name)s: %(after)s instead of %(before)s", before=self._words(path, self._present[path]), **facts)
            if path in self._present
            else _("%(name)s: %(after)s. The case has no such entry yet.", **facts)
            for path, value in (changed or parts).items()
            for facts in [{"name": self.label(path), "after": self._words(path, value)}]
        ]

    def said(self, variables: Values) -> str:
        """Return values in one line."""
        return ", ".join(f"{self.label(path)} = {self._words(path, value)}" for path, value in self._parts(variables))

    def _parts(self, variables: Values, before: str = "") -> Iterator[tuple[str, object]]:
        """Yield values by their paths; a structure in its parts where forms have words for some of them."""
        for name, value in variables.items():
            path = before + name
            if isinstance(value, Mapping) and value and any(known.startswith(f"{path}.") for known in self._known):
                yield from self._parts(value, f"{path}.")
            else:
                yield path, value

    def _masked(self, value: object) -> object:
        return masked_variables(self._process_id, {"value": value})["value"]

    def _words(self, path: str, value: object) -> str:
        known = self._known.get(path, KnownValue(path, path))
        text = ", ".join(in_words(self._masked(value), known))
        short = text if len(text) <= _LONGEST else f"{text[:_LONGEST]}…"
        return (f"“{short}”" if isinstance(value, str) else short) if text else str(_("empty"))

    def _forms(self, read: Reading) -> Iterator[tuple[str, TaskForm]]:
        for number, path in enumerate(dict.fromkeys((*self._known, *self._present)), start=_FIRST_NUMBER):
            if path.partition(".")[0] in self._of_bodies:
                continue
            known, now = self._known.get(path, KnownValue(path, path)), self._present.get(path)
            kind = known.kind if known.kind in _TYPES else next((one for of, one in _KINDS if isinstance(now, of)), "")
            if kind and (known.choices or kind not in ("choice", "choices")):
                asked = Field(
                    index=number,
                    type=_TYPES[kind],
                    key=_NEW + path,
                    label=known.label,
                    required=True,
                    subtype="datetime" if kind == "datetime" else "date",
                    limits=read_limits(A_LIFETIME) if _TYPES[kind] is FieldType.DATETIME else (),
                    options=_options(kind, known.choices),
                )
                yield (
                    path,
                    TaskForm(FormSchema(id=path, fields=(asked,)), evaluate=evaluate, today=bangkok_date(read.now)),
                )


def _office(read: Reading, process: Process, run: Instance) -> Iterator[KnownValue]:
    """Yield the office of a matter, with those of its province to choose from, where its version has steps for it."""
    offices = offices_for(read.session, process, [ADMIN], str(run.variables.get(UNIT)))
    if offices is not None:
        choices = tuple((one.code, one.name_th) for one in offices)
        yield KnownValue(OFFICE, _("Office that owns the case"), "choice" if choices else "text", choices)


def _options(kind: str, choices: Iterable[tuple[str, str]]) -> tuple[Option, ...]:
    if kind == "yes-no":
        return Option(str(_("yes")), value=True), Option(str(_("no")), value=False)
    return tuple(Option(label, code) for code, label in choices)


def _with(present: Values, path: Sequence[str], value: object) -> dict[str, object]:
    """Return the variable that has a value at a path; what else its structure holds stays."""
    name, *rest = path
    inner = present.get(name)
    around = inner if isinstance(inner, Mapping) else {}
    return {name: {**around, **_with(around, rest, value)} if rest else value}
