"""Describes one edit of a process draft, for a user who undoes it or who was editing at the same time.

A bundle is a parsed process together with its forms and decision tables.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from flask_babel import gettext as _

from saanphaen.engine import ChangeKind, DeploymentRejected, ElementKind, differences, form_ids
from saanphaen.web.core.composition import Reading
from saanphaen.web.processes.changes.diagram import ChangeDescription, describe_diagram_changes
from saanphaen.web.processes.changes.versions import describe_file_changes
from saanphaen.web.processes.text.diagrams import diagrams_in, element_names_in, step_names_by_setting
from saanphaen.web.processes.text.expressions.known_values import KnownValues
from saanphaen.web.processes.text.forms import form_title
from saanphaen.web.processes.text.versions import VersionDescriber

if TYPE_CHECKING:
    from saanphaen.engine import Touch

Files = Mapping[str, bytes]
MAX_LISTED_CHANGES: Final = 4
_STEP_KINDS: Final = frozenset(map(str, ElementKind))
_LABELLED_KINDS: Final = frozenset(
    {*_STEP_KINDS, "sequenceFlow", "lane", "participant", "textAnnotation", "messageFlow"}
)


def describe_draft_changes(read: Reading, draft_id: int, before: Files, after: Files) -> list[ChangeDescription]:
    """Describe the changes between two states of a draft's files. A file on only one side was added or removed."""
    from saanphaen.engine import touched_parts

    changed = [name for name in {**before, **after} if before.get(name) != after.get(name)]
    diagrams = [name for name in diagrams_in(changed) if name in before and name in after]
    # Parse each set of files in place of the draft's stored files.
    old_bundles, new_bundles = (
        {bundle.process.id: bundle for bundle in read.drafts.bundles(draft_id, instead=files)}
        for files in (before, after)
    )
    changes: list[ChangeDescription] = []
    told_parts = set[str]()  # The sentence about their task describes these elements and forms.
    for process_id, new_bundle in new_bundles.items():
        if process_id in old_bundles and (
            process_changes := differences(old_bundles[process_id].process, new_bundle.process)
        ):
            old, new = VersionDescriber(read, old_bundles[process_id]), VersionDescriber(read, new_bundle)
            changes += describe_diagram_changes(process_changes, old, new)
            told_parts |= old.lapse_parts() ^ new.lapse_parts()
            told_parts.update(*(guard.element_ids for guard in new.new_guards(old).values()))
            for approval in new.added_approvals(old).values():
                told_parts |= {*approval.parts, f"{approval.standard_form}.form"}
    for name in diagrams:
        with suppress(DeploymentRejected):
            touched = [part for part in touched_parts(before[name], after[name], name) if part.id not in told_parts]
            changes += _describe_drawing_changes(touched, changes, {name: after[name]})
    known_values = KnownValues([bundle.process for bundle in new_bundles.values()], after)
    for name in (name for name in changed if name not in diagrams and name not in told_parts):
        texts = describe_file_changes(
            name,
            _form_name(name, after if name in after else before),
            before.get(name),
            after.get(name),
            lambda decision: {value.name: value for value in known_values.before_decision(decision)},
        )
        changes += [ChangeDescription(ChangeKind.CHANGED, "", text) for text in texts]
    return changes


def summarise_changes(changes: Sequence[ChangeDescription]) -> str:
    """Summarise changes in one line. If there are many, list the first few and count the rest."""
    texts = [change.text for change in changes[:MAX_LISTED_CHANGES]]
    if len(changes) > MAX_LISTED_CHANGES:
        texts.append(_("%(number)s more changes", number=len(changes) - MAX_LISTED_CHANGES))
    return " · ".join(texts) or str(_("Only the layout has changed, not the behaviour."))


def _describe_drawing_changes(
    touched: Sequence[Touch], described: Sequence[ChangeDescription], files: Files
) -> list[ChangeDescription]:
    """Describe changes that the engine ignores, such as to pools, lanes and notes.

    Steps that were only moved or otherwise touched are described only if there is no other change.
    """
    names = element_names_in(files)
    described_ids = {sentence.element_id for sentence in described}
    remaining = [part for part in touched if part.id not in described_ids and part.kind in _LABELLED_KINDS]
    changes = list(_describe_label_changes(remaining))
    if described or changes:
        return changes
    for part in remaining:
        if part.kind in _STEP_KINDS and (name := names.get(part.id)):
            if part.only_moved:
                text = _("“%(name)s” was moved in the diagram", name=name)
            else:
                text = _("“%(name)s” is changed", name=name)
            changes.append(ChangeDescription(ChangeKind.CHANGED, part.id, text))
    return changes


def _describe_label_changes(touched: Sequence[Touch]) -> Iterator[ChangeDescription]:
    for part in touched:
        if part.before is not None and part.after is not None and part.before != part.after:
            text = _("“%(before)s” is now called “%(after)s”", before=part.before, after=part.after)
            yield ChangeDescription(ChangeKind.CHANGED, part.id, text)
        elif part.kind == "sequenceFlow":  # A flow is added or removed together with its step.
            continue
        elif part.before is None and part.after:
            yield ChangeDescription(ChangeKind.ADDED, part.id, _("“%(name)s” was added", name=part.after))
        elif part.after is None and part.before:
            yield ChangeDescription(ChangeKind.REMOVED, part.id, _("“%(step)s” is removed", step=part.before))


def _form_name(file: str, files: Files) -> str:
    """Return the display name of the form in a file, or an empty string if the file is not a form."""
    form = next((key for key, name in form_ids(files).items() if name == file), "")
    return form_title(form, step_names_by_setting(files, "form").get(form, ()))
