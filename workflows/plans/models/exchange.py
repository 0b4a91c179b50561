"""The files that a plan has issued to other installations, and those that it has imported.

Each is a digitally signed PDF with an embedded data package. It holds the projects that a province offers for its
cluster's plan, the cluster's answers, or an edition (version) of a plan reduced to what may be shared.
"""

from __future__ import annotations

from enum import StrEnum
from typing import Final

from sqlalchemy import ForeignKey, LargeBinary, UniqueConstraint, false
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Day, Key, Moment, Ref, Txt

MAX_EMAIL_ATTACHMENT_BYTES: Final = 17 * 1024**2
"""Many mail servers accept messages of up to 25 MB, and encoding makes an attachment 37% larger."""


class PackageKind(StrEnum):
    """The kind of data in an exchanged file."""

    OFFERS = "offers"
    ANSWERS = "answers"
    EDITION = "edition"
    CALL = "call"


class IssuedFile(Base):
    """A file for another installation. Its id is the serial number in its data."""

    __tablename__ = "plan_issued_file"

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)
    kind: Mapped[Txt]
    recipient: Mapped[Txt]
    edition: Mapped[int]  # 0 for other kinds
    version: Mapped[int] = mapped_column(server_default="1")  # the format of the data in the PDF
    letter_number: Mapped[Txt]
    letter_date: Mapped[Day]
    issued_at: Mapped[Moment]
    issued_by: Mapped[Txt]
    data: Mapped[Txt] = mapped_column(deferred=True)  # the package, without an edition's content
    size: Mapped[int]  # 0 until the PDF is printed
    pdf: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)
    is_received: Mapped[bool] = mapped_column(default=False, server_default=false())  # the recipient has named it

    @property
    def is_too_large_for_email(self) -> bool:
        """Whether many mail servers would refuse a message with this file."""
        return self.size > MAX_EMAIL_ATTACHMENT_BYTES


class ReceivedFile(Base):
    """A confirmed import. Its approval request holds the PDF and the data."""

    __tablename__ = "plan_received_file"
    __table_args__ = (UniqueConstraint("document_id", "sha256"),)

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    paper_id: Mapped[Ref] = mapped_column(ForeignKey("plan_paper_record.id"))
    kind: Mapped[Txt]
    sender: Mapped[Txt]
    edition: Mapped[int]  # 0 for other kinds
    version: Mapped[int] = mapped_column(server_default="1")  # the format of the data in the PDF
    issued_at: Mapped[Moment]
    serial: Mapped[int]
    sha256: Mapped[Txt]  # the hash of the embedded data
    content_sha256: Mapped[Txt]  # the hash of an edition's reduced content in content_file


class ResendReason(StrEnum):
    """Why a plan owes a partner a file although it has changed nothing."""

    NONE = ""
    MISSED = "missed"  # the partner wrote a later file without having this plan's last one
    RESTORE = "restore"  # one of the two installations was restored from a backup


class ExchangeRepair(Base):
    """What a plan must still do to agree with a partner after a lost file or a restore."""

    __tablename__ = "plan_exchange_repair"

    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), primary_key=True)
    partner: Mapped[Txt] = mapped_column(primary_key=True)
    resend_reason: Mapped[Txt]  # emptied by the next file of offers or answers
    is_restored: Mapped[bool]  # this installation was restored, and has imported no file of the partner since
