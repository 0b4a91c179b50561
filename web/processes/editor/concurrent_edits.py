"""Two typed into one step, field or table: what one did not touch is the other's; only the same input asks."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from web.core.task_forms import BoundForm, DifferentLine, differing, told

Inputs = Mapping[str, Sequence[str]]
Part = Callable[[str], str]
"""Answers with which inputs one is kept or given up as a whole, such as the rows of a list; empty for no input."""
BEGAN: Final = "began"
"""The hidden input by which a page says what each part held: on the page, and in the draft where that differed."""
_EMPTY: Final = ("", "")


@dataclass(frozen=True, slots=True)
class Together:
    """What was typed, put together with what the draft says now."""

    inputs: Inputs  # at clashes what was typed
    clashes: frozenset[str]  # parts that both changed, each in their own way
    taken: frozenset[str]  # parts that only the other one changed
    part: Part
    typed: Mapping[str, str]
    before: Mapping[str, tuple[str, str]]

    def kept(self, now: Inputs) -> str:
        """Return what a page that stays open begins with after a save; it has not shown what was taken."""
        stored = _marks(now, self.part) | {_short(one): self._was(one)[1] for one in self.taken}
        return _written({key: (self.typed.get(key, ""), stored.get(key, "")) for key in {**self.typed, **stored}})

    def still_asking(self, now: Inputs) -> str:
        """Return what a page begins with that shows all of it anew, with the clashes still to be decided."""
        marks = {key: (mark, mark) for key, mark in _marks(now, self.part).items()}
        return _written(marks | {_short(one): self._was(one) for one in self.clashes})

    def _was(self, part: str) -> tuple[str, str]:
        return self.before.get(_short(part), _EMPTY)


def field_of(name: str) -> str:
    """Return the field of a form to which an input belongs."""
    return name.split(":")[1] if name.startswith("v:") else ""


def inputs_of(form: BoundForm) -> Inputs:
    """Return what the inputs of a form show."""
    return form.controls[0].shown if form.controls else {}


def began_with(shown: Inputs, part: Part = field_of) -> str:
    """Return what a page sends along to say what its inputs showed."""
    return _written({key: (mark, mark) for key, mark in _marks(shown, part).items()})


def put_together(began: str, typed: Inputs, now: Inputs, part: Part = field_of) -> Together:
    """Return what was typed on a page that began so, with what the draft says now wherever nothing was typed."""
    entries = (entry.split(".") for entry in began.split())
    before = {said[0]: (said[1], said[-1]) for said in entries if len(said) > 1}
    own, other = _marks(typed, part), _marks(now, part)
    touched, changed, alike = set[str](), set[str](), set[str]()
    for one in {part(name) for name in (*typed, *now)} - {""}:
        key = _short(one)
        mine, theirs, was = own.get(key, ""), other.get(key, ""), before.get(key, _EMPTY)
        for found, is_so in ((touched, mine != was[0]), (changed, theirs != was[1]), (alike, mine == theirs)):
            if is_so:
                found.add(one)
    inputs = {name: values for name, values in typed.items() if not part(name) or part(name) in touched}
    inputs |= {name: values for name, values in now.items() if part(name) not in touched}
    clashes, taken = (touched & changed) - alike, changed - touched
    return Together(inputs, frozenset(clashes), frozenset(taken), part, own, before)


def both_values(mine: BoundForm, theirs: BoundForm, fields: frozenset[str]) -> list[DifferentLine]:
    """Return what two states of a form say in some of its fields."""

    def said(form: BoundForm) -> list[tuple[str, str]]:
        wanted = (one for one in form.walk() if not one.field.scope and field_of(one.field.name) in fields)
        return told(BoundForm(form.schema, tuple(one for one in wanted if not one.row)))

    return differing(said(mine), said(theirs))


def _marks(inputs: Inputs, part: Part) -> dict[str, str]:
    """Return a mark of what each part holds; an empty one has none. Browsers send line breaks in their own way."""
    found: dict[str, list[tuple[str, list[str]]]] = {}
    for name in sorted(inputs):
        texts = [text.replace("\r\n", "\n").strip() for text in inputs[name] if text.strip()]
        if texts and part(name):
            found.setdefault(part(name), []).append((name, texts))
    return {_short(one): _short(repr(held)) for one, held in found.items()}


def _short(text: str) -> str:
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:10]


def _written(marks: Mapping[str, tuple[str, str]]) -> str:
    return " ".join(".".join([key, *dict.fromkeys(both)]) for key, both in marks.items())
