"""Describes the differences between two versions of a form."""

from __future__ import annotations

from collections.abc import Iterator

from flask_babel import gettext as _

from saanphaen.engine import renamed_fields
from saanphaen.web.core.task_forms import Field
from saanphaen.web.core.task_forms.numbers import with_commas
from saanphaen.web.processes.text.forms import input_fields_in
from saanphaen.workflows.core.numbers import without_exponent


def describe_form_changes(name: str, before: bytes, after: bytes) -> list[str]:
    """Describe the changes to a form's fields, or else say that its wording or validation has changed."""
    old, new = ({field.key: field for field in input_fields_in(content)} for content in (before, after))
    renamed = {change.key: old.pop(key) for key, change in renamed_fields(before, after).items() if key in old}
    old |= renamed
    added = ", ".join(field.label or key for key, field in new.items() if key not in old)
    removed = ", ".join(field.label or key for key, field in old.items() if key not in new)
    messages = []
    if added and removed:
        messages.append(
            _("Form “%(name)s” asks for %(more)s, and no longer for %(less)s", name=name, more=added, less=removed)
        )
    elif added:
        messages.append(_("Form “%(name)s” also asks for %(fields)s", name=name, fields=added))
    elif removed:
        messages.append(_("Form “%(name)s” no longer asks for %(fields)s", name=name, fields=removed))
    for key, field in new.items():
        if key in old:
            placeholders = {"name": name, "field": field.label or key}
            messages += [
                _("Form “%(name)s”, “%(field)s”: %(what)s", what=difference, **placeholders)
                for difference in _describe_field_changes(old[key], field)
            ]
    return messages or [_("Form “%(name)s” has different wording or validation", name=name)]


def _describe_field_changes(old: Field, new: Field) -> Iterator[str]:
    if old.key != new.key:
        yield _(
            "is stored as “%(after)s” instead of “%(before)s”, and keeps its earlier answers",
            before=old.key,
            after=new.key,
        )
    if old.label != new.label:
        yield _("was called “%(before)s”", before=old.label)
    if old.required != new.required:
        yield _("is now required") if new.required else _("is now optional")
    if (old.type, old.subtype, old.reference) != (new.type, new.subtype, new.reference):
        yield _("has a different field type")
    old_options = [option.label for option in old.options]
    new_options = [option.label for option in new.options]
    if added := [label for label in new_options if label not in old_options]:
        yield _("has new options: %(options)s", options=", ".join(added))
    if removed := [label for label in old_options if label not in new_options]:
        yield _("no longer has the options %(options)s", options=", ".join(removed))
    for limit_name, before, after in (
        (_("the minimum"), old.minimum, new.minimum),
        (_("the maximum"), old.maximum, new.maximum),
        (_("the maximum length"), old.max_length, new.max_length),
    ):
        if before != after:
            limits = {"before": _format_limit(before), "after": _format_limit(after)}
            yield _("%(what)s was %(before)s, is now %(after)s", what=limit_name, **limits)
    yield from _behaviour_differences(old, new)
    if [child.key for child in old.children] != [child.key for child in new.children]:
        yield _("its rows have different fields")


def _format_limit(number: object) -> str:
    return str(_("none")) if number is None else with_commas(str(without_exponent(number)))


def _behaviour_differences(old: Field, new: Field) -> Iterator[str]:
    if old.is_read_only != new.is_read_only:
        yield _("is now read-only") if new.is_read_only else _("can now be filled in")
    if old.hide != new.hide:
        yield _("has a different display condition")
    if old.checks != new.checks:
        yield _("has different validation rules")
    if (old.limits, old.tells_day_off) != (new.limits, new.tells_day_off):
        yield _("has different date limits")
    if old.source != new.source:
        yield _("has a different default value")
