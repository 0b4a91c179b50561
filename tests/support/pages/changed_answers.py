"""Changes one answer of a form that was sent, as its declaration allows."""

from __future__ import annotations

from typing import NamedTuple

from werkzeug.datastructures import MultiDict

from saanphaen.web.core.record_forms import Form
from saanphaen.web.core.task_forms import FieldType

MARKER = "zqbcd"  # It is added to a text, which can then be found in a statement or on a page.
_TEXTS = {FieldType.TEXTFIELD, FieldType.TEXTAREA}
_CHOICES = {FieldType.RADIO, FieldType.SELECT, FieldType.CHECKLIST}
# The public site's forms declare no types.
_PUBLIC_TEXTS = ("text", "representative")
_PUBLIC_CHOICES = (("sector", "civil"),)


class Change(NamedTuple):
    """The name of the changed input, and everything that the form then sends."""

    name: str
    values: MultiDict
    files: list
    is_marked: bool

    @property
    def is_prose(self):
        """Whether a text was changed that the user typed, and not a code such as `catalogue:12`."""
        text = self.values.get(self.name, "").removesuffix(MARKER).strip()
        return self.is_marked and (" " in text or not text.isascii())


def changed_answers(form, values, files):
    """Return the possible changes. Texts come first, because their marker proves that they were stored."""
    changes = []
    for name, value in _other_values(form, values):
        changed = values.copy()
        changed[name] = value
        changes.append(Change(name, changed, files, MARKER in value))
    for index, (name, filename, content) in enumerate(files):
        if filename:
            other_files = [*files[:index], (name, f"other-{filename}", content + b"\n"), *files[index + 1 :]]
            changes.append(Change(name, values, other_files, is_marked=False))
    return sorted(changes, key=lambda change: (not change.is_marked, not values.get(change.name)))


def _other_values(form, values):
    if not isinstance(form, Form):
        yield from ((name, f"{values[name]} {MARKER}") for name in _PUBLIC_TEXTS if values.get(name))
        yield from ((name, other) for name, other in _PUBLIC_CHOICES if values.get(name, "") != other)
        return
    for control in form.bound.walk():
        if control.hidden or control.row or not control.field.has_value:
            continue
        name, kind = control.field.name, control.field.type
        value = values.get(name, "")
        if kind in _TEXTS and not _is_number(value):
            yield name, f"{value} {MARKER}".strip()
        elif (kind in _TEXTS or kind is FieldType.NUMBER) and _is_number(value):
            yield name, _other_number(value)
        elif kind in _CHOICES:
            others = [option.code for option in control.options if option.code not in values.getlist(name)]
            yield from ((name, code) for code in others[:1])
        elif kind is FieldType.CHECKBOX:
            yield name, "" if value else "on"
        elif kind is FieldType.DATETIME:
            part = f"{name}:time" if control.field.subtype == "time" else f"{name}:day"
            if values.get(part):
                yield part, _other_number(values[part])


def _is_number(text):
    return text.replace(",", "").replace(".", "").isdecimal()


def _other_number(text):
    """Change the last digit by one."""
    return f"{text[:-1]}{int(text[-1]) - 1 if int(text[-1]) > 1 else int(text[-1]) + 1}"
