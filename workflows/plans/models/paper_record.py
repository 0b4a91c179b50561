"""Work that happened on paper and was recorded here, and which signers allow wet (ink) signatures.

An external unit is a province or cluster that does not work in this installation. It sends letters or sealed files,
which are digitally signed PDFs with embedded data. A unit's adoption date is the day on which it began to use the
application.
"""

from __future__ import annotations

from enum import StrEnum

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Day, Key, Moment, Ref, Txt
from saanphaen.workflows.organization.approvals.models import ApprovalFile, ApprovalRequest


class PaperRecordKind(StrEnum):
    """The kind of event that a paper record documents."""

    EXTERNAL_DECISION = "external_decision"  # a letter that reports decisions of national bodies
    TO_CLUSTER = "to_cluster"  # what a province sent to its external cluster
    FROM_MEMBER = "from_member"  # what an external member province sent to a cluster
    FROM_CLUSTER = "from_cluster"  # an external cluster's answers or call, in a sealed file
    RECEIVED_EDITION = "received_edition"  # an edition of an external unit, in a sealed file
    AGENCY_REPLY = "agency_reply"
    WET_SIGNATURE = "wet_signature"
    BEFORE_ADOPTION = "before_adoption"  # one stage that was done before the unit's adoption date


class PaperRecord(Base):
    """The source of the steps, decisions and inputs whose `paper_id` refers to it.

    A trigger makes the table append-only.
    """

    __tablename__ = "plan_paper_record"

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)  # listed by plan
    request_id: Mapped[Ref] = mapped_column(ForeignKey(ApprovalRequest.id))
    kind: Mapped[Txt]
    stage: Mapped[Txt]
    sender: Mapped[Txt]  # the code of the unit that wrote the paper
    reference: Mapped[Txt]  # the letter's number; before adoption, a description of the evidence
    dated: Mapped[Day]  # when the event happened, as opposed to when it was entered
    scan_id: Mapped[int | None] = mapped_column(BIG, ForeignKey(ApprovalFile.id))
    recorded_by: Mapped[Txt]
    # The position in which the recording user acted.
    capacity: Mapped[Txt]
    confirmed_by: Mapped[Txt | None]  # None for an agency's reply or an emailed file, which need no second person
    entered_at: Mapped[Moment]


class WetSignatureConsent(Base):
    """Records whether a signer allows recording their signatures from paper. A position's latest row applies."""

    __tablename__ = "plan_wet_signature_consent"

    id: Mapped[Key]
    position: Mapped[Txt] = mapped_column(index=True)  # looked up for each signature
    person_id: Mapped[Txt]
    allowed: Mapped[bool]
    at: Mapped[Moment]
