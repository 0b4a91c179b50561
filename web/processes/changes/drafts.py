"""What one change did to the files of a draft, in sentences: for whoever undoes it, or drew at the same time."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Final

from flask_babel import gettext as _

from engine import ChangeKind, DeploymentRejected, ElementKind, Touch, differences, form_ids, touched_parts
from web.core.composition import Reading
from web.processes.changes.diagram import Sentence, sentences
from web.processes.changes.versions import within_file
from web.processes.text.diagrams import diagrams_in, names_in, used_at
from web.processes.text.expressions.known_values import KnownValues
from web.processes.text.forms import form_title
from web.processes.text.versions import VersionWords

Files = Mapping[str, bytes]
MOST_TOLD: Final = 4
_STEPS: Final = frozenset(map(str, ElementKind))
_WRITTEN: Final = frozenset({*_STEPS, "sequenceFlow", "lane", "participant", "textAnnotation", "messageFlow"})


def changes_of(read: Reading, draft_id: int, before: Files, after: Files) -> list[Sentence]:
    """Return what changes from some files of a draft to others; one that is missing on a side is not there."""
    changed = [name for name in {**before, **after} if before.get(name) != after.get(name)]
    diagrams = [name for name in diagrams_in(changed) if name in before and name in after]
    was, now = (
        {one.process.id: one for one in read.drafts.bundles(draft_id, instead=files)} for files in (before, after)
    )
    found = [
        sentence
        for key in (key for key in now if key in was)
        if (facts := differences(was[key].process, now[key].process))
        for sentence in sentences(facts, VersionWords(read, was[key]), VersionWords(read, now[key]))
    ]
    for name in diagrams:
        with suppress(DeploymentRejected):
            found += _drawn(touched_parts(before[name], after[name], name), found, {name: after[name]})
    known = KnownValues([bundle.process for bundle in now.values()], after)
    for name in (name for name in changed if name not in diagrams):
        told = within_file(
            name,
            _form_name(name, after if name in after else before),
            before.get(name),
            after.get(name),
            lambda decision: {value.name: value for value in known.before_decision(decision)},
        )
        found += [Sentence(ChangeKind.CHANGED, "", text) for text in told]
    return found


def in_short(changes: Sequence[Sentence]) -> str:
    """Return changes in one line; of many the first, and how many more there are."""
    told = [change.text for change in changes[:MOST_TOLD]]
    if len(changes) > MOST_TOLD:
        told.append(_("%(number)s more changes", number=len(changes) - MOST_TOLD))
    return " · ".join(told) or str(_("Only the layout has changed, not the behaviour."))


def _drawn(touched: Sequence[Touch], told: Sequence[Sentence], files: Files) -> list[Sentence]:
    """Return what the engine does not read: pools, lanes and notes; where there is nothing else, what was moved."""
    names, said = names_in(files), {sentence.element_id for sentence in told}
    rest = [one for one in touched if one.id not in said and one.kind in _WRITTEN]
    found = list(_written(rest))
    if told or found:
        return found
    return [
        Sentence(
            ChangeKind.CHANGED,
            one.id,
            _("“%(name)s” was moved in the diagram", name=name)
            if one.only_moved
            else _("“%(name)s” is changed", name=name),
        )
        for one in rest
        if one.kind in _STEPS and (name := names.get(one.id))
    ]


def _written(touched: Sequence[Touch]) -> Iterator[Sentence]:
    for one in touched:
        if one.before is not None and one.after is not None and one.before != one.after:
            text = _("“%(before)s” is now called “%(after)s”", before=one.before, after=one.after)
            yield Sentence(ChangeKind.CHANGED, one.id, text)
        elif one.kind == "sequenceFlow":  # it goes with its step
            continue
        elif one.before is None and one.after:
            yield Sentence(ChangeKind.ADDED, one.id, _("“%(name)s” was added", name=one.after))
        elif one.after is None and one.before:
            yield Sentence(ChangeKind.REMOVED, one.id, _("“%(step)s” is removed", step=one.before))


def _form_name(file: str, files: Files) -> str:
    """Return what people call the form in a file; empty where the file is none."""
    form = next((key for key, name in form_ids(files).items() if name == file), "")
    return form_title(form, used_at(files, "form").get(form, ()))
