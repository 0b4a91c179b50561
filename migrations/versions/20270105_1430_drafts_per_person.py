"""Give each person their own draft of a task, and keep the input that is set aside beside it.

A downgrade keeps only the newest draft of each task.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270105_1430"
down_revision = "20270105_1410"
branch_labels = None
depends_on = None

_TABLE = "web_task_draft"
_KEY = "pk_web_task_draft"
_PERSON_INDEX = "ix_web_task_draft_person_id"


def upgrade() -> None:
    with op.batch_alter_table(_TABLE) as table:
        table.add_column(sa.Column("aside", sa.String(32), nullable=False, server_default=""))
        table.add_column(sa.Column("inherited", sa.Text(), nullable=False, server_default=""))
        table.drop_constraint(_KEY, type_="primary")
        table.create_primary_key(_KEY, ["task_id", "person_id", "aside"])
    op.create_index(_PERSON_INDEX, _TABLE, ["person_id"])
    # This entry marked input that arrived after its task had ended.
    marked = sa.text(f"UPDATE {_TABLE} SET aside = 'late 0' WHERE typed LIKE :mark")  # noqa: S608
    op.execute(marked.bindparams(mark='%"unsent": ["1"]%'))


def downgrade() -> None:
    op.execute(
        "DELETE FROM web_task_draft WHERE EXISTS (SELECT 1 FROM web_task_draft AS newer"
        " WHERE newer.task_id = web_task_draft.task_id AND (newer.version, newer.person_id, newer.aside)"
        " > (web_task_draft.version, web_task_draft.person_id, web_task_draft.aside))"
    )
    op.drop_index(_PERSON_INDEX, _TABLE)
    with op.batch_alter_table(_TABLE) as table:
        table.drop_constraint(_KEY, type_="primary")
        table.create_primary_key(_KEY, ["task_id"])
        table.drop_column("inherited")
        table.drop_column("aside")
