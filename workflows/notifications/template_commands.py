"""The command that changes a message template for all processes."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.template_syntax import DIGEST, LANGUAGES, NEW_TASKS, check_template
from saanphaen.workflows.notifications.templates import MESSAGE, lookup_order, newest_wording, save_wording
from saanphaen.workflows.organization.approvals.commands import ChangeCommand, require_valid
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue, text

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class ChangeMessageText(ChangeCommand[None]):
    """Save a new version of a template. An empty subject and body restore the default."""

    kind: ClassVar[str] = "message_text"
    covers: ClassVar[tuple[str, ...]] = ("texts",)

    name: str
    language: str
    subject: str
    body: str
    seen: int  # the version on the requester's page
    reason: str

    @override
    def validate(self, uow: UnitOfWork) -> None:
        require_valid(
            name=self.name in {MESSAGE, DIGEST, NEW_TASKS, *MessageKind},
            language=self.language in LANGUAGES,
            reason=self.reason.strip(),
        )
        if self.subject or self.body:
            check_template(self.subject, self.body)

    @override
    def differences(self, uow: UnitOfWork) -> Sequence[ApprovalDifference]:
        names = lookup_order(self.name)
        before = self._in_force(uow.session, names)
        after = (text(self.subject), text(self.body)) if self.body else self._in_force(uow.session, names[1:])
        return [
            ApprovalDifference(
                (CodedValue("template_part", part), CodedValue("language", self.language)), (old,), (new,)
            )
            for part, old, new in zip(("subject", "body"), before, after, strict=True)
        ]

    @override
    def apply(self, uow: UnitOfWork) -> None:
        save_wording(
            uow.session,
            self.name,
            self.language,
            subject=self.subject,
            body=self.body,
            reason=self.reason,
            after=self.seen,
            actor=uow.actor,
            now=uow.now,
        )

    def _in_force(self, session: Session, names: Sequence[str]) -> tuple[CodedValue, CodedValue]:
        """Return the subject and body of the first saved template among `names`, or else the shipped ones."""
        for name in names:
            if (saved := newest_wording(session, name, self.language)) is not None and saved.body:
                return text(saved.subject), text(saved.body)
        shipped = f"{lookup_order(self.name)[-1]}/{self.language}"
        return CodedValue("shipped_subject", shipped), CodedValue("shipped_body", shipped)
