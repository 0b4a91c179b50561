"""The forms that add and resolve comments on a plan's draft."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.inputs import Code, Parameter, QueryOrAction
from saanphaen.web.core.record_forms import Choice, Form, LongText, Text, WholeNumber
from saanphaen.web.core.text.typed_text import clean_text
from saanphaen.web.plans.writing.inputs import record_id
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.plans.content.editing.anchors import cell_anchor
from saanphaen.workflows.plans.content.editing.comments import MAX_COMMENT_LENGTH, MAX_QUOTE_LENGTH, add_comment
from saanphaen.workflows.plans.content.objects.kinds import Body
from saanphaen.workflows.plans.content.objects.tree import Item

_MAX_SELECTION_LENGTH: Final = 100_000  # The command shortens a long quotation.


class CommentTarget(QueryOrAction):
    """The object whose comments are listed or added, the place within it, and the comment to resolve."""

    about = Code()
    uid = Parameter(clean_text, default="")
    anchor = Code()
    quote = Parameter(clean_text, default="")
    comment = Parameter(record_id, default=0)


class CommentForm(Form):
    """A new comment. An owner's code is a position and a person, separated by a space."""

    anchor = Choice[str](_l("Table or figure it refers to (optional)"), required=False, empty="", one_of=True)
    row = WholeNumber(_l("Row number (optional)"), required=False, one_of=True)
    column = WholeNumber(_l("Column number (optional)"), required=False, one_of=True)
    quote = Text(_l("Text it refers to (optional)"), limit=_MAX_SELECTION_LENGTH, required=False, one_of=True)
    text = LongText(_l("Your comment"), limit=MAX_COMMENT_LENGTH)
    owner = Choice[str](
        _l("Comment owner"),
        hint=_l("That person is notified. An office reads only the comments that it wrote or owns."),
    )

    def __init__(self, anchors: Mapping[str, str], owners: Mapping[str, str]) -> None:
        target = CommentTarget()
        super().__init__({"anchor": target.anchor, "quote": shortened(target.quote, MAX_QUOTE_LENGTH)})
        if len(owners) == 1:
            self.initial["owner"] = next(iter(owners))
        self.change("anchor", choices=anchors)
        self.change("owner", choices=owners)

    @property
    @override
    def html_id(self) -> str:
        return "new"

    def save(self, uow: UnitOfWork, plan_key: str, item: Item[Body]) -> str | None:
        """Add the comment to an object, and return its owner, or None if it repeats an open comment."""
        anchor = self.anchor
        if self.row is not None or self.column is not None:
            anchor = cell_anchor(item.body, anchor.partition("/")[0], self.row or 0, self.column or 0)
        position, _space, owner = self.owner.partition(" ")
        comment = add_comment(
            uow, plan_key, item.uid, self.text, owner=owner, position=position, quote=self.quote, anchor=anchor
        )
        return comment.owner if comment else None


class ResolutionForm(Form):
    """The reply with which a comment is resolved."""

    answer = LongText(
        _l("Your answer (may be left empty)"), limit=MAX_COMMENT_LENGTH, required=False, one_of=True, height=2
    )
