"""The statement that a seal (the office's digital signature) certifies, and the data that a PDF can carry."""

from __future__ import annotations

import datetime as dt
import json
from dataclasses import asdict, dataclass
from typing import Final

CATALOG_KEY: Final = "/SaanphaenSeal"
"""The entry of the PDF's catalogue that holds the statement."""


@dataclass(frozen=True, slots=True)
class EmbeddedData:
    """A file inside a PDF."""

    name: str
    body: bytes
    media_type: str = "application/json"
    description: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class SealStatement:
    """The office's record of who signed or issued a document."""

    unit: str  # the code of the sending province or cluster
    title: str
    signer: str
    capacity: str  # The signer's official position, as it is printed.
    signed_at: dt.datetime
    is_signed: bool = True  # If false, `signer` only issued the file, at `signed_at`.
    edition: int | None = None
    edition_hash: str = ""

    def to_json(self) -> str:
        """Return the form in which a PDF holds the statement."""
        return json.dumps(asdict(self) | {"signed_at": self.signed_at.isoformat()})

    @classmethod
    def from_json(cls, text: str) -> SealStatement:
        """Read a statement, ignoring fields that a later release has added.

        Raises:
            ValueError: A field has the wrong type.
            KeyError: A field is missing.
        """
        fields = json.loads(text)
        texts = {name: fields[name] for name in ("unit", "title", "signer", "capacity", "edition_hash")}
        has_texts = all(isinstance(value, str) for value in texts.values())
        if not has_texts or not isinstance(fields["edition"], int | None):
            raise ValueError("A field of the statement has the wrong type.")
        signed_at = dt.datetime.fromisoformat(fields["signed_at"]).astimezone(dt.UTC)
        return cls(**texts, signed_at=signed_at, is_signed=fields["is_signed"] is True, edition=fields["edition"])


def seal_note(*, is_sealed: bool) -> str:
    """Return the printed line that says whether a document has the office seal."""
    return "ประทับตราอิเล็กทรอนิกส์ของหน่วยงานแล้ว" if is_sealed else "ไม่ได้ประทับตราอิเล็กทรอนิกส์ของหน่วยงาน"
