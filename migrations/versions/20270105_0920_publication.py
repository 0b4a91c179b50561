"""Add the tables that keep a plan's files off the public site until they are known to hold no citizen number."""

from __future__ import annotations

from collections.abc import Iterator

import sqlalchemy as sa
from alembic import op

from saanphaen.migrations.refusals import refuse_downgrade

revision = "20270105_0920"
down_revision = "20270105_0910"
branch_labels = None
depends_on = None

_BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
_RULINGS = "SELECT document_id, sha256, ruling FROM plan_publication_decision WHERE withdrawn_at IS NULL"
_BOOKS_NOT_CLEAN = """
SELECT plan_key, document_id, plan_file.sha256, findings FROM plan_file
JOIN plan_document ON plan_document.id = document_id JOIN plan_file_search ON plan_file_search.sha256 = plan_file.sha256
WHERE plan_file.role = 'plan' AND NOT is_clean
"""
# A plan gets its row in plan_publication_task when the public first misses one of its files.
_PICTURES_UNDER_REVIEW = """
SELECT plan_key, document_id, sha256 FROM content_image JOIN plan_document ON plan_document.id = document_id
WHERE uploaded_at IS NULL AND document_id IN (SELECT document_id FROM plan_publication_task)
"""
_PLANS_WITH_PUBLIC_COPIES = """
SELECT plan_key FROM plan_publication_decision JOIN plan_document ON plan_document.id = document_id
WHERE ruling = 'replace' AND withdrawn_at IS NULL
"""


def upgrade() -> None:
    op.create_table(
        "plan_file_search",
        sa.Column("sha256", sa.Text(), nullable=False),
        sa.Column("media_type", sa.Text(), nullable=False),
        sa.Column("searched_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("is_clean", sa.Boolean(), nullable=False),
        sa.Column("findings", sa.JSON(none_as_null=True), nullable=True),
        sa.PrimaryKeyConstraint("sha256", name=op.f("pk_plan_file_search")),
    )
    op.create_table(
        "plan_publication_decision",
        sa.Column("id", _BIG, nullable=False),
        sa.Column("document_id", _BIG, nullable=False),
        sa.Column("sha256", sa.Text(), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("ruling", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("copy_sha256", sa.Text(), nullable=True),
        sa.Column("copy_media_type", sa.Text(), nullable=True),
        sa.Column("copy_size", _BIG, nullable=True),
        sa.Column("actor", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("withdrawn_at", sa.DateTime(timezone=True), nullable=True),
        sa.ForeignKeyConstraint(
            ["document_id"], ["plan_document.id"], name=op.f("fk_plan_publication_decision_document_id_plan_document")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_plan_publication_decision")),
    )
    for column in ("document_id", "copy_sha256"):
        op.create_index(op.f(f"ix_plan_publication_decision_{column}"), "plan_publication_decision", [column])
    op.create_table(
        "plan_publication_task",
        sa.Column("document_id", _BIG, nullable=False, autoincrement=False),
        sa.Column("instance_id", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(
            ["document_id"], ["plan_document.id"], name=op.f("fk_plan_publication_task_document_id_plan_document")
        ),
        sa.PrimaryKeyConstraint("document_id", name=op.f("pk_plan_publication_task")),
    )
    op.create_index(op.f("ix_plan_publication_task_instance_id"), "plan_publication_task", ["instance_id"])
    # An older generated book may show a number that table cells divide. It is hidden until the worker has checked it.
    op.execute(sa.table("paper_public_book", sa.column("stamp")).update().values(stamp=""))


def downgrade() -> None:
    refuse_downgrade(
        "Earlier versions would publish the books or pictures that are kept private in these plans",
        _plans_with_private_files(),
    )
    for table in ("plan_publication_task", "plan_publication_decision", "plan_file_search"):
        op.drop_table(table)


def _plans_with_private_files() -> Iterator[str]:
    connection = op.get_bind()
    rulings = {tuple(ruling) for ruling in connection.execute(sa.text(_RULINGS))}
    for book in connection.execute(sa.text(_BOOKS_NOT_CLEAN).columns(findings=sa.JSON)).all():
        is_cleared, is_confirmed = ((book.document_id, book.sha256, word) in rulings for word in ("clear", "confirm"))
        is_public = (
            book.findings is not None
            and (is_cleared or not book.findings["citizen_numbers"])
            and (is_confirmed or book.findings["is_complete"])
        )
        if not is_public:
            yield book.plan_key
    for picture in connection.execute(sa.text(_PICTURES_UNDER_REVIEW)).all():
        if (picture.document_id, picture.sha256, "confirm") not in rulings:
            yield picture.plan_key
    yield from connection.scalars(sa.text(_PLANS_WITH_PUBLIC_COPIES)).all()
