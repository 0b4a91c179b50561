"""What a form asks otherwise than before, in sentences: its fields are known by the names of their answers."""

from __future__ import annotations

from collections.abc import Iterator

from flask_babel import gettext as _

from web.core.task_forms import Field
from web.core.task_forms.numbers import with_commas
from web.processes.text.forms import asked_in
from workflows.core.numbers import without_exponent


def form_sentences(name: str, before: bytes, after: bytes) -> list[str]:
    """Return what changes in a form; where no field says it, that it words or checks its entries otherwise."""
    old, new = ({field.key: field for field in asked_in(content)} for content in (before, after))
    more = ", ".join(field.label or key for key, field in new.items() if key not in old)
    less = ", ".join(field.label or key for key, field in old.items() if key not in new)
    found = []
    if more and less:
        found.append(
            _("Form “%(name)s” asks for %(more)s, and no longer for %(less)s", name=name, more=more, less=less)
        )
    elif more:
        found.append(_("Form “%(name)s” also asks for %(fields)s", name=name, fields=more))
    elif less:
        found.append(_("Form “%(name)s” no longer asks for %(fields)s", name=name, fields=less))
    for key, field in new.items():
        if key in old:
            facts = {"name": name, "field": field.label or key}
            found += [
                _("Form “%(name)s”, “%(field)s”: %(what)s", what=what, **facts)
                for what in _differences(old[key], field)
            ]
    return found or [_("Form “%(name)s” has different wording or validation", name=name)]


def _differences(old: Field, new: Field) -> Iterator[str]:
    if old.label != new.label:
        yield _("was called “%(before)s”", before=old.label)
    if old.required != new.required:
        yield _("is now required") if new.required else _("is now optional")
    if old.type != new.type or old.subtype != new.subtype:
        yield _("has a different field type")
    options, offered = [option.label for option in old.options], [option.label for option in new.options]
    if more := [label for label in offered if label not in options]:
        yield _("has new options: %(options)s", options=", ".join(more))
    if less := [label for label in options if label not in offered]:
        yield _("no longer has the options %(options)s", options=", ".join(less))
    for what, before, after in (
        (_("the minimum"), old.minimum, new.minimum),
        (_("the maximum"), old.maximum, new.maximum),
        (_("the maximum length"), old.max_length, new.max_length),
    ):
        if before != after:
            limits = {"before": _limit(before), "after": _limit(after)}
            yield _("%(what)s was %(before)s, is now %(after)s", what=what, **limits)
    yield from _behaviour(old, new)
    if [child.key for child in old.children] != [child.key for child in new.children]:
        yield _("its rows have different fields")


def _limit(number: object) -> str:
    return str(_("none")) if number is None else with_commas(str(without_exponent(number)))


def _behaviour(old: Field, new: Field) -> Iterator[str]:
    if old.hide != new.hide:
        yield _("has a different display condition")
    if old.checks != new.checks:
        yield _("has different validation rules")
    if (old.limits, old.tells_day_off) != (new.limits, new.tells_day_off):
        yield _("has different date limits")
    if old.source != new.source:
        yield _("has a different default value")
