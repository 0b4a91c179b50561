"""The tables of trials (trial_*): what each person has done in the trial of a draft, and trials kept as scenarios."""

from __future__ import annotations

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import Key, Moment, Ref, Txt


class TrialRun(Base):
    """The one trial of a draft that a person has in hand."""

    __tablename__ = "trial_run"
    __table_args__ = (UniqueConstraint("draft_id", "person_id"),)

    id: Mapped[Key]
    draft_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_draft.id"))
    person_id: Mapped[Txt]
    revision: Mapped[int]  # of the draft, when the trial was begun
    script: Mapped[Txt]  # JSON: beginning, data, moves
    changed_at: Mapped[Moment]


class TrialScenario(Base):
    """A trial with a name, which a draft must come through as it did when somebody accepted its outcome."""

    __tablename__ = "trial_scenario"
    __table_args__ = (UniqueConstraint("draft_id", "name"),)

    id: Mapped[Key]
    draft_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_draft.id"))
    name: Mapped[Txt]
    script: Mapped[Txt]  # as in trial_run
    expected: Mapped[Txt]  # JSON: the outcome that was accepted
    found: Mapped[Txt]  # JSON: the outcome when it was played last
    played_with: Mapped[Txt]  # hash of the files that it was played with last
    saved_by: Mapped[Txt]
    saved_at: Mapped[Moment]
