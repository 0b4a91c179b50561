"""A drawing that comes late is put together with what was saved meanwhile; only the same step has to be asked about."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from engine import DeploymentRejected, Draft, DraftChanged, UnitOfWork, merge_diagrams
from web.processes.text.diagrams import names_in


class SameSteps(Exception):
    """Expected changes of different steps, but both have changed these."""

    def __init__(self, names: Sequence[str]) -> None:
        super().__init__(self.__doc__)
        self.names = names


def save_merged(
    uow: UnitOfWork, draft_id: int, files: Mapping[str, bytes], *, file: str, before: bytes, winner: str
) -> Draft:
    """Save a diagram together with what others made of the one on which it was drawn.

    Args:
        uow: In which.
        draft_id: Of which draft.
        files: The diagram, and forms that came with it: those that the draft has by now stay as they are.
        file: Which of them is the diagram.
        before: On which it was drawn.
        winner: `own` or `theirs`, whose change is kept where both changed the same; empty where nobody has said.

    Raises:
        SameSteps: Both changed the same, and nobody has said whose change is kept.
        DraftChanged: They cannot be put together, or a third one was faster.
    """
    draft, present = uow.drafts.get(draft_id), uow.drafts.files(draft_id)
    if file not in files or file not in present:
        raise DraftChanged(revision=draft.revision)
    content = files[file]
    if present[file] != before:
        try:
            merged = merge_diagrams(before, content, present[file], own_wins=winner == "own", file=file)
        except DeploymentRejected as unreadable:
            raise DraftChanged(revision=draft.revision) from unreadable
        if merged.clashes and not winner:
            names = names_in({file: content}) | names_in({file: present[file]}) | names_in({file: before})
            raise SameSteps(list(dict.fromkeys(names[key] for key in merged.clashes if key in names)))
        content = merged.content
    brought = {name: one for name, one in files.items() if name not in present}
    return uow.drafts.save(draft_id, {**brought, file: content}, revision=draft.revision)
