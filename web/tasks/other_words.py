"""What a search that finds nothing may mean: offices by their short names, a stage of the path, a word in parts."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from itertools import islice
from typing import Final, NamedTuple

from sqlalchemy.orm import Session

from engine import Named, in_parts, sought_words
from web.text.names import translated
from workflows.definitions import stages
from workflows.organization.abbreviations import in_full
from workflows.organization.named import named_by
from workflows.plans.steps import STAGES

_IN_PARTS: Final = 4  # tries
_SHORTEST: Final = 4  # letters that name a stage


class Meant(NamedTuple):
    """One way to understand a search."""

    text: str
    named: tuple[Named, ...]
    stages: tuple[str, ...] = ()  # the names of those whose tasks are looked for


def as_typed(session: Session, text: str) -> Meant:
    """Return a search as it stands."""
    return Meant(text, named_by(session, text) if text else ())


def otherwise(session: Session, typed: Meant) -> Iterator[Meant]:
    """Yield what else it may mean; the database is asked only for what is taken."""
    full = " ".join(in_full(word) or word for word in typed.text.split())
    if sought_words(full) != sought_words(typed.text):
        typed = as_typed(session, full)
        yield typed
    meant = {one.word: _stages_called(one.word) for one in typed.named}
    if names := tuple(dict.fromkeys(name for found in meant.values() for name in found)):
        yield Meant(typed.text, tuple(_with_steps(one, meant[one.word]) for one in typed.named), names)
    for text in islice(in_parts(session.connection(), typed.text), _IN_PARTS):
        yield as_typed(session, text)


def _stages_called(word: str) -> dict[str, str]:
    """Return the codes of the stages that have a word, by their names."""
    known = (stage for path in STAGES.values() for stage in path) if len(word) >= _SHORTEST else ()
    return {
        translated(stage.name): stage.code
        for stage in known
        if any(word in part for part in sought_words(f"{stage.name} {translated(stage.name)}"))
    }


def _with_steps(named: Named, meant: dict[str, str]) -> Named:
    return replace(named, steps=frozenset("/".join(step) for step, code in stages().items() if code in meant.values()))
