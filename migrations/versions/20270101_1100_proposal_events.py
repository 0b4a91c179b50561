"""Store the events and tasks of proposals, and create events for the stored offers."""

from __future__ import annotations

import uuid
from collections.abc import Iterator
from typing import Any

import sqlalchemy as sa
from alembic import op

revision = "20270101_1100"
down_revision = "20270101_1030"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)
EVENT_TEXTS = ("side", "act", "reference", "reason", "target", "target_name", "scope", "basis", "file")
ANSWER_BY_STATE = {"taken": "accept", "gone": "accept", "merged": "merge", "declined": "decline", "kept": "defer"}
STORED_OFFERS = sa.text(
    """
    SELECT o.*, d.unit, EXISTS (
        SELECT 1 FROM content_object c
        WHERE c.document_id = o.document_id AND c.parent = o.into_uid AND c.derived_from LIKE '%/' || o.province || '"%'
    ) AS has_parts
    FROM content_offer o JOIN plan_document d ON d.id = o.document_id ORDER BY o.id
    """
).columns(sent_at=MOMENT, answered_at=MOMENT)
# An empty state makes the worker read the plans and start the tasks.
ORDER_FIRST_CHECK = """
    INSERT INTO proposal_task (document_id, unit, kind, plan_key, plan_state, run)
    SELECT id, unit, 'disagreement', plan_key, '', '' FROM plan_document
    WHERE id IN (SELECT document_id FROM content_offer)
"""


def upgrade() -> None:
    events = op.create_table(
        "proposal_event",
        sa.Column("id", BIG, nullable=False),
        sa.Column("offer_id", BIG, nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in EVENT_TEXTS),
        sa.Column("due", sa.Date()),
        sa.Column("author", sa.Text()),
        sa.Column("at", MOMENT, nullable=False),
        sa.ForeignKeyConstraint(["offer_id"], ["content_offer.id"], name="fk_proposal_event_offer_id"),
        sa.PrimaryKeyConstraint("id", name="pk_proposal_event"),
    )
    op.create_index("ix_proposal_event_offer_id", "proposal_event", ["offer_id"])
    op.create_table(
        "proposal_task",
        sa.Column("document_id", BIG, nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("unit", "kind", "plan_key", "plan_state", "run")),
        sa.Column("due", sa.Date()),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_proposal_task_document_id"),
        sa.PrimaryKeyConstraint("document_id", "unit", "kind", name="pk_proposal_task"),
    )
    op.create_index("ix_proposal_task_run", "proposal_task", ["run"])
    earlier: dict[tuple[int, str, str], list[Any]] = {}
    rows: list[dict[str, Any]] = []
    for offer in op.get_bind().execute(STORED_OFFERS).all():
        revisions = earlier.setdefault((offer.document_id, offer.province, offer.uid), [])
        rows += _events(offer, revisions)
        revisions.append(offer)
    op.bulk_insert(events, rows)
    op.execute(ORDER_FIRST_CHECK)


def _events(offer: Any, earlier: list[Any]) -> Iterator[dict[str, Any]]:
    if offer.sent_by is not None:
        yield _event(offer, "sender", "revise" if any(other.sent_by for other in earlier) else "propose")
    if offer.state == "withdrawn":
        yield _event(offer, "sender", "withdraw") | {"author": None}
    if (act := ANSWER_BY_STATE.get(offer.state)) is None:
        return
    is_imported = offer.province == offer.unit
    answer = {"reason": offer.reason, "target": offer.into_uid, "target_name": offer.into_name}
    if act == "decline" and any(other.into_uid for other in earlier):
        answer["scope"] = "revision_only"
    elif act == "merge" and not is_imported and not offer.has_parts:
        answer["scope"] = "without_parts"
    yield _event(offer, "receiver", act) | answer
    if is_imported and act in ("accept", "merge"):
        yield _event(offer, "receiver", "report") | {"target": "absent" if offer.state == "gone" else "own"}


def _event(offer: Any, side: str, act: str) -> dict[str, Any]:
    """Return an event. One of another installation has no reference, so that its own events can replace it."""
    is_sender = side == "sender"
    is_imported = bool(offer.reference) if is_sender else offer.province == offer.unit
    author = offer.sent_by if is_sender else offer.answered_by
    return {
        **dict.fromkeys(EVENT_TEXTS, ""),
        "offer_id": offer.id,
        "side": side,
        "act": act,
        "reference": "" if is_imported else uuid.uuid4().hex,
        "author": None if is_imported else author,
        "at": offer.sent_at if is_sender else offer.answered_at or offer.sent_at,
    }


def downgrade() -> None:
    op.drop_table("proposal_task")
    op.drop_table("proposal_event")
    op.execute("UPDATE content_offer SET state = 'open' WHERE state = 'returned'")
    op.execute("UPDATE content_offer SET state = 'declined' WHERE state = 'referred'")
    op.execute(
        "DELETE FROM content_offer WHERE EXISTS (SELECT 1 FROM plan_document d "
        "WHERE d.id = content_offer.document_id AND d.level = 'province' AND d.unit <> content_offer.province)"
    )
