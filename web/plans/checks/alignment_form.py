"""The form that links a part of the plan to regional and national targets.

The targets are nodes of reference trees, and a link is an `Alignment`. The rating and the reason apply to the selected
links, and are not prefilled from stored values.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.inputs import Many
from saanphaen.web.core.record_forms import Choice, EditForm, LongText
from saanphaen.web.core.text.typed_text import clean_text
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.plans.content.checks import finding_responses
from saanphaen.workflows.plans.content.checks.alignment import alignment_ratings_for
from saanphaen.workflows.plans.content.commands import version_digest
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.values import Alignment


class AlignmentForm(EditForm[Sequence[Alignment]]):
    """Adds or removes links. The template draws the checkboxes, because it groups them by tree."""

    judgement = Choice[str](
        _l("How well it supports them (a rating needs a reason)"), required=False, empty="", stored=False
    )
    reason = LongText(_l("Reason"), limit=MAX_REASON_LENGTH, required=False, stored=False)
    added = Many(str, name="node")
    removed = Many(str, name="remove")

    def __init__(self, content: Content, uid: str) -> None:
        super().__init__(content.items[uid].body.alignments if uid in content.items else ())
        self._plan_key = content.frame.plan
        self.uid = uid
        self.removes = bool(self.removed)
        self.ticked = self.removed or self.added
        self.change("judgement", choices={level: level for level in alignment_ratings_for(content.frame)})

    @override
    def state_of(self, links: Sequence[Alignment], /) -> object:
        return sorted(map(version_digest, links))

    @override
    def lock(self, uow: UnitOfWork) -> Sequence[Alignment]:
        return finding_responses.lock_alignments(uow, self._plan_key, self.uid)

    @override
    def prepare(self, uow: UnitOfWork) -> None:
        """Compare versions only if saving would replace or remove a stored link."""
        stored = {(link.tree, link.node): replace(link, name="") for link in self.lock(uow)}
        affected = [link for link in self._links() if (link.tree, link.node) in stored]
        if any(self.removes or stored[link.tree, link.node] != link for link in affected):
            super().prepare(uow)

    def save(self, uow: UnitOfWork) -> bool:
        """Add or remove the selected links. Return whether anything changed."""
        return finding_responses.align(uow, self._plan_key, self.uid, *self._links(), serves=not self.removes)

    def _links(self) -> list[Alignment]:
        codes = (clean_text(code).partition(":") for code in self.ticked or [""])
        return [
            Alignment(tree=tree, node=node, reason=self.reason, judgement=self.judgement) for tree, _, node in codes
        ]
