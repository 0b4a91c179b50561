"""The tables of subscribed datasets (data_subscription) and of their resources (data_subscription_table)."""

from __future__ import annotations

from enum import StrEnum

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Key, Moment, Ref, Txt


class TableState(StrEnum):
    """The review state of the latest version of a table."""

    CURRENT = "current"  # It was imported, or it would change nothing.
    WAITING = "waiting"
    DECLINED = "declined"
    IGNORED = "ignored"  # The table is no longer downloaded.


class Subscription(Base):
    """A dataset on a CKAN open-data portal, from which a province or cluster updates its statistics."""

    __tablename__ = "data_subscription"
    __table_args__ = (
        Index("ix_data_subscription_dataset", "catalogue", "site", "dataset", unique=True),
        {"sqlite_autoincrement": True},  # Notifications outlive a subscription, so ids are never reused.
    )

    id: Mapped[Key]
    catalogue: Mapped[Txt]
    site: Mapped[Txt]
    dataset: Mapped[Txt]  # CKAN's id, which survives renaming
    title: Mapped[Txt]
    url: Mapped[Txt]
    publisher: Mapped[Txt] = mapped_column(default="")
    skipped: Mapped[Txt] = mapped_column(default="")  # the names of the resources that are not read, one per line
    owner_id: Mapped[Txt]
    interval_days: Mapped[int]  # 0 means only on demand
    next_at: Mapped[Moment | None] = mapped_column(index=True)  # the worker polls for due subscriptions
    checked_at: Mapped[Moment | None]
    failure: Mapped[Txt] = mapped_column(default="")
    failure_detail: Mapped[Txt] = mapped_column(default="")
    failures: Mapped[int] = mapped_column(default=0)  # the number of consecutive failures
    # The failure about which the owner was last notified, so that it is reported only once.
    reported_failure: Mapped[Txt] = mapped_column(default="")
    notices: Mapped[int] = mapped_column(default=0)  # a counter that makes each notification's key unique


class SubscribedTable(Base):
    """One table of a subscribed dataset."""

    __tablename__ = "data_subscription_table"

    id: Mapped[Key]
    subscription_id: Mapped[Ref] = mapped_column(ForeignKey("data_subscription.id"), index=True)
    resource: Mapped[Txt]  # CKAN's id
    name: Mapped[Txt]
    state: Mapped[Txt] = mapped_column(index=True)  # the worker polls for previews that were imported
    import_id: Mapped[int | None] = mapped_column(BIG)  # no foreign key, because imports expire
    sha256: Mapped[Txt] = mapped_column(default="")  # the hash of the downloaded file
    fingerprint: Mapped[Txt] = mapped_column(default="")  # the hash of the changes that were offered last
    answers: Mapped[Txt] = mapped_column(default="{}")  # JSON: the owner's `Answers` on how to read the table
    failure: Mapped[Txt] = mapped_column(default="")
    failure_detail: Mapped[Txt] = mapped_column(default="")
