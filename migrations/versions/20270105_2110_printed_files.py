"""Keep the hash of each printed file, so that the public page can recognise it.

The log of reads supplies the hashes of the files that earlier releases printed without storing them. A downgrade drops
the hashes.
"""

from __future__ import annotations

import hashlib

import sqlalchemy as sa
from alembic import op

revision = "20270105_2110"
down_revision = "20270105_1915"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)
_TABLE = "paper_printed_file"
_HASH_COLUMNS = (
    ("paper_file", "sha256"),
    *(
        (table, column)
        for table in ("paper_book", "paper_earlier_book", "paper_letter")
        for column in ("pdf_sha256", "docx_sha256")
    ),
)
_INSERT = "INSERT INTO paper_printed_file (sha256, kind, document_id, edition, at) "
# A document that was printed from content is logged as a read of the content file, under its own name and hash.
_READS_OF_CONTENT = """
SELECT reading.sha256,
    min(CASE WHEN edition.sealed_at <= reading.at AND reading.name NOT LIKE 'ตัวอย่าง %' THEN 'edition' ELSE 'draft' END),
    min(reading.document_id), min(edition.number), min(reading.at)
FROM plan_file_read AS reading
JOIN plan_file AS content ON content.id = reading.file_id AND content.document_id = reading.document_id
JOIN plan_edition AS edition ON edition.id = content.edition_id
WHERE content.role = 'content'
    AND (reading.name LIKE '%.pdf' OR reading.name LIKE '%.docx' OR reading.name LIKE '%.xlsx')
    AND reading.sha256 NOT IN (SELECT sha256 FROM plan_file UNION SELECT sha256 FROM plan_return_file)
GROUP BY reading.sha256
"""
# Draft letters and meeting packs have no file ID. Neither have uploaded scans, which are left out.
_READS_WITHOUT_FILE = """
SELECT sha256, min(CASE WHEN name LIKE 'ร่าง%' THEN 'draft' ELSE 'report' END), min(document_id),
    CAST(NULL AS INTEGER), min(at)
FROM plan_file_read
WHERE file_id = 0 AND (name LIKE 'ร่าง%' OR name LIKE 'เอกสารประกอบการประชุม ครั้งที่%')
    AND sha256 NOT IN (SELECT sha256 FROM approval_file UNION SELECT sha256 FROM paper_printed_file)
GROUP BY sha256
"""
_APPROVED_EDITION = "SELECT max(number) FROM plan_edition WHERE document_id = stored.document_id AND state = 'decided'"
# The tables that hold a PDF without its hash: the key, and the values from `kind` to `at`.
_STORED_PDFS = {
    "plan_issued_file": (
        "id",
        "CASE WHEN edition > 0 THEN 'edition' ELSE 'report' END, document_id, edition, issued_at",
    ),
    "paper_public_book": (
        "document_id",
        f"'public_book', document_id, ({_APPROVED_EDITION}), changed_at",
    ),
}


def upgrade() -> None:
    op.create_table(
        _TABLE,
        sa.Column("sha256", sa.Text(), nullable=False),
        sa.Column("kind", sa.Text(), nullable=False),
        sa.Column("document_id", BIG),
        sa.Column("edition", sa.Integer()),
        sa.Column("at", MOMENT, nullable=False),
        sa.PrimaryKeyConstraint("sha256", name="pk_paper_printed_file"),
    )
    for table, column in _HASH_COLUMNS:
        op.create_index(f"ix_{table}_{column}", table, [column])
    for reads in (_READS_OF_CONTENT, _READS_WITHOUT_FILE):
        op.execute(sa.text(_INSERT + reads))
    _hash_stored_pdfs()


def _hash_stored_pdfs() -> None:
    connection = op.get_bind()
    for table, (key, values) in _STORED_PDFS.items():
        rows = f"FROM {table} AS stored WHERE size > 0"
        insert = f"{_INSERT} SELECT CAST(:sha256 AS TEXT), {values} {rows} AND {key} = :key ON CONFLICT DO NOTHING"
        for row_key in connection.scalars(sa.text(f"SELECT {key} {rows}")).all():
            pdf = connection.scalar(sa.text(f"SELECT pdf {rows} AND {key} = :key"), {"key": row_key})
            connection.execute(sa.text(insert), {"sha256": hashlib.sha256(pdf).hexdigest(), "key": row_key})


def downgrade() -> None:
    for table, column in _HASH_COLUMNS:
        op.drop_index(f"ix_{table}_{column}", table)
    op.drop_table(_TABLE)
