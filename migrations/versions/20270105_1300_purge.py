"""Let a program delete ended instances: add the records of removals, and the indexes that a deletion needs.

An audit entry can now be deleted if its instance has a removal record. Only a database without the planning
application's tables accepts such a record. A downgrade drops the records, so anchors then report those instances.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270105_1300"
down_revision = "20270105_1100"
branch_labels = None
depends_on = None
tables = "engine"

_BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
_OPEN_JOB = sa.text("state IN ('waiting', 'locked', 'failed')")
_CANDIDATE_KEY = "fk_bpm_task_candidate_task_id"
_WITHOUT_ROWID = {"sqlite_with_rowid": False}
# Each index has a name, a table, its columns and its condition.
_INDEXES = (
    ("ix_bpm_removal_unanchored", "bpm_removal", ["instance_id"], "NOT anchored"),
    (
        "ix_bpm_process_instance_ended",
        "bpm_process_instance",
        ["definition_id", "ended_at", "id"],
        "ended_at IS NOT NULL AND parent_id IS NULL",
    ),
    ("ix_bpm_job_instance_id", "bpm_job", ["instance_id", "state", "wait_id"], None),
    ("ix_bpm_message_instance_id", "bpm_message", ["instance_id"], "instance_id IS NOT NULL"),
    ("ix_bpm_message_spent", "bpm_message", ["state", "published_at"], "state IN ('expired', 'purged')"),
    ("ix_bpm_migration_item_instance_id", "bpm_migration_item", ["instance_id"], None),
)
_SIGNED_COLUMNS = "instance_id, seq, at, actor, capacity, head, fingerprints, hash"
_IS_RECORDED = "EXISTS (SELECT 1 FROM bpm_removal WHERE instance_id = OLD.instance_id)"
_HAS_ENDED = (
    "EXISTS (SELECT 1 FROM bpm_process_instance WHERE id = NEW.instance_id AND ended_at IS NOT NULL"
    " AND history_count = NEW.seq - 1 AND history_head = NEW.head)"
)
_HISTORY_REFUSAL = "'bpm_history is append-only'"
_REMOVAL_REFUSAL = "'bpm_removal is append-only'"
_INSERT_REFUSAL = "'only an ended instance outside the planning application can be removed'"


def upgrade() -> None:
    op.create_table(
        "bpm_removal",
        sa.Column("instance_id", _BIG, autoincrement=False, nullable=False),
        sa.Column("seq", sa.Integer(), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("actor", "capacity")),
        *(sa.Column(name, sa.LargeBinary(), nullable=False) for name in ("head", "fingerprints", "hash")),
        sa.Column("anchored", sa.Boolean(), nullable=False, server_default=sa.false()),
        sa.PrimaryKeyConstraint("instance_id", name="pk_bpm_removal"),
    )
    op.create_table(
        "bpm_last_id",
        sa.Column("table_name", sa.Text(), nullable=False),
        sa.Column("last_id", _BIG, nullable=False),
        sa.PrimaryKeyConstraint("table_name", name="pk_bpm_last_id"),
        sqlite_with_rowid=False,
    )
    op.drop_index("ix_bpm_job_open_wait", "bpm_job")
    for name, table, columns, condition in _INDEXES:
        where = sa.text(condition) if condition else None
        op.create_index(name, table, columns, sqlite_where=where, postgresql_where=where)
    # No index begins with `task_id`, so this key would make the deletion of each task read all candidates.
    with op.batch_alter_table("bpm_task_candidate", table_kwargs=_WITHOUT_ROWID) as candidates:
        candidates.drop_constraint(_CANDIDATE_KEY, type_="foreignkey")
    (_guard_on_sqlite if op.get_bind().dialect.name == "sqlite" else _guard_on_postgresql)()


def downgrade() -> None:
    if op.get_bind().dialect.name == "sqlite":
        op.execute("DROP TRIGGER IF EXISTS bpm_history_no_delete")
        _refuse_on_sqlite("bpm_history_no_delete BEFORE DELETE ON bpm_history", _HISTORY_REFUSAL)
    else:
        op.execute("DROP FUNCTION bpm_history_only_removal, bpm_removal_only_ended, bpm_removal_stays CASCADE")
        _replace_history_guard("DELETE OR TRUNCATE")
    with op.batch_alter_table("bpm_task_candidate", table_kwargs=_WITHOUT_ROWID) as candidates:
        candidates.create_foreign_key(_CANDIDATE_KEY, "bpm_task", ["task_id"], ["id"])
    for name, table, _columns, _condition in _INDEXES:
        op.drop_index(name, table)
    op.create_index(
        "ix_bpm_job_open_wait",
        "bpm_job",
        ["instance_id", "wait_id"],
        sqlite_where=_OPEN_JOB,
        postgresql_where=_OPEN_JOB,
    )
    op.drop_table("bpm_last_id")
    op.drop_table("bpm_removal")


def _guard_on_sqlite() -> None:
    is_engine_only = "EXISTS (SELECT 1 FROM sqlite_master WHERE name = 'bpm_engine_version')"
    op.execute("DROP TRIGGER IF EXISTS bpm_history_no_delete")
    _refuse_on_sqlite(f"bpm_history_no_delete BEFORE DELETE ON bpm_history WHEN NOT {_IS_RECORDED}", _HISTORY_REFUSAL)
    _refuse_on_sqlite(
        f"bpm_removal_only_ended BEFORE INSERT ON bpm_removal WHEN NOT ({is_engine_only} AND {_HAS_ENDED})",
        _INSERT_REFUSAL,
    )
    _refuse_on_sqlite(f"bpm_removal_no_update BEFORE UPDATE OF {_SIGNED_COLUMNS} ON bpm_removal", _REMOVAL_REFUSAL)
    _refuse_on_sqlite("bpm_removal_no_delete BEFORE DELETE ON bpm_removal", _REMOVAL_REFUSAL)


def _refuse_on_sqlite(trigger: str, message: str) -> None:
    op.execute(f"CREATE TRIGGER {trigger} BEGIN SELECT RAISE(ABORT, {message}); END")


def _guard_on_postgresql() -> None:
    is_engine_only = "to_regclass(quote_ident(TG_TABLE_SCHEMA) || '.bpm_engine_version') IS NOT NULL"
    _replace_history_guard("TRUNCATE")
    _create_guard(
        "bpm_history_only_removal",
        "DELETE ON bpm_history FOR EACH ROW",
        f"IF {_IS_RECORDED} THEN RETURN OLD; END IF; RAISE EXCEPTION {_HISTORY_REFUSAL};",
    )
    _create_guard(
        "bpm_removal_only_ended",
        "INSERT ON bpm_removal FOR EACH ROW",
        f"IF {is_engine_only} AND {_HAS_ENDED} THEN RETURN NEW; END IF; RAISE EXCEPTION {_INSERT_REFUSAL};",
    )
    _create_guard(
        "bpm_removal_stays",
        f"UPDATE OF {_SIGNED_COLUMNS} OR DELETE OR TRUNCATE ON bpm_removal FOR EACH STATEMENT",
        f"RAISE EXCEPTION {_REMOVAL_REFUSAL};",
    )


def _create_guard(name: str, event: str, body: str) -> None:
    op.execute(f"CREATE FUNCTION {name}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN {body} END $$")
    op.execute(f"CREATE TRIGGER {name} BEFORE {event} EXECUTE FUNCTION {name}()")


def _replace_history_guard(operations: str) -> None:
    op.execute("DROP TRIGGER IF EXISTS bpm_history_guard ON bpm_history")
    op.execute(
        f"CREATE TRIGGER bpm_history_guard BEFORE {operations} ON bpm_history "
        "FOR EACH STATEMENT EXECUTE FUNCTION bpm_history_is_append_only()"
    )
