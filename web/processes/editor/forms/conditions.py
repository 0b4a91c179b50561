"""When a field is shown, as sentences to choose from; a form says the opposite: when it is hidden."""

from __future__ import annotations

from collections.abc import Iterator

from flask_babel import gettext as _

from web.processes.editor.forms.document import GROUP, LIST, FormDocument, Part
from web.processes.editor.forms.kinds import kind_of, label_of, name_of
from web.processes.editor.forms.names import literal, spelled
from web.processes.text.choices import Choice
from web.task_forms.reader import read_option


def conditions_for(document: FormDocument, part: Part, present: str) -> list[Choice]:
    """Return the sentences for a component; what its form says beside them stays, as it is written."""
    choices: list[Choice] = []
    others: dict[str, str] = {}
    for other in _asked_beside(document, part):
        for hide, words, is_offered in _sentences(other):
            if is_offered:
                choices.append({"value": hide, "label": words})
            others[_plain(hide)] = words
    if present and all(choice["value"] != present for choice in choices):
        words = others.get(_plain(present)) or _("hidden when %(expression)s", expression=present.removeprefix("="))
        choices.append({"value": present, "label": words})
    return choices


def _asked_beside(document: FormDocument, part: Part) -> Iterator[Part]:
    """Yield the components whose answers a condition can ask for: those of its own row, and all outside of lists."""
    own = document.holds(part)
    lists = {one.id for one in document.parts() if one.component.get("type") == LIST}
    for other in document.parts():
        in_sight = other.inside not in lists or other.inside == part.inside
        if other.id not in own and in_sight and name_of(other.component) and other.component.get("type") != LIST:
            yield other


def _sentences(part: Part) -> Iterator[tuple[str, str, bool]]:
    """Yield expressions that hide, the words for when a field is in sight by them, and whether they are offered."""
    component = part.component
    name, field = spelled(name_of(component)), label_of(component) or name_of(component)
    kind = kind_of(component)
    values = component.get("values")
    if kind == "checkbox":
        yield f"={name} != true", _("“%(field)s” is ticked", field=field), True
        yield f"={name} = true", _("“%(field)s” is not ticked", field=field), True
    elif isinstance(values, list) and values and kind != GROUP:
        for option in map(read_option, values):
            said = {"field": field, "option": option.label}
            if kind == "checklist":
                hide = f"=list contains({name}, {literal(option.value)}) != true"
                yield hide, _("“%(option)s” is among “%(field)s”", **said), True
            else:
                yield f"={name} != {literal(option.value)}", _("“%(field)s” is “%(option)s”", **said), True
                yield f"={name} = {literal(option.value)}", _("“%(field)s” is not “%(option)s”", **said), False
    else:
        yield f"={name} = null", _("“%(field)s” is filled in", field=field), True


def _plain(expression: str) -> str:
    return "".join(expression.split())
