"""Store the funders that writers confirm, and what the sealed editions of action plans have picked."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from saanphaen.migrations.refusals import refuse_downgrade

revision = "20270105_2140"
down_revision = "20270105_2120"
branch_labels = None
depends_on = None

_PLANS_WITH_FUNDERS = """
SELECT plan_key FROM plan_document WHERE id IN (
    SELECT document_id FROM content_object WHERE body LIKE :funder
    UNION SELECT plan_edition.document_id FROM plan_edition
    JOIN plan_file ON plan_file.edition_id = plan_edition.id JOIN content_file ON content_file.sha256 = plan_file.sha256
    WHERE content_file.body LIKE :funder
)
ORDER BY 1
"""
_PLANS_WITH_OTHER_FUNDERS_CONFIRMED = """
SELECT plan_key FROM plan_document JOIN content_funder_answer answer ON answer.document_id = plan_document.id
WHERE answer.funder <> plan_document.level
"""


def upgrade() -> None:
    op.create_table(
        "content_funder_answer",
        sa.Column("id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False),
        sa.Column("document_id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("source", "funder", "actor", "capacity")),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_content_funder_answer"),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_content_funder_answer_document_id"),
    )
    op.create_index("ix_content_funder_answer_document_id", "content_funder_answer", ["document_id"])
    op.create_table(
        "content_pick",
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("sha256", "key", "planned_key")),
        sa.PrimaryKeyConstraint("sha256", "key", "planned_key", name="pk_content_pick"),
    )
    op.create_index("ix_content_pick_planned_key", "content_pick", ["planned_key"])


def downgrade() -> None:
    """Refuse if a plan stores a funder, because earlier versions cannot open content with an unknown field."""
    refuse_downgrade(
        "Earlier versions cannot open these plans, which state who pays for a funding source",
        op.get_bind().scalars(sa.text(_PLANS_WITH_FUNDERS), {"funder": '%"funder":"%'}),
    )
    refuse_downgrade(
        "Earlier versions may count other funders' money as the unit's own in these plans",
        op.get_bind().scalars(sa.text(_PLANS_WITH_OTHER_FUNDERS_CONFIRMED)),
    )
    op.drop_table("content_pick")
    op.drop_table("content_funder_answer")
