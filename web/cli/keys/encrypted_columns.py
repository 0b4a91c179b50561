"""Lists the columns that the installation's key encrypts, and reads them for `doctor` and for a key replacement.

`tests/architecture/test_encrypted_columns.py` fails if the source encrypts anything that this list does not cover.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import InstrumentedAttribute, Session

from saanphaen.web.core.encryption import Decrypted, SealBroken, SecretCipher
from saanphaen.web.notifications.delivery.transports import ENCRYPTION_PURPOSES
from saanphaen.web.organization.accounts.credentials.subject_hashes import SUBJECT_KEY_PURPOSE
from saanphaen.web.organization.accounts.credentials.two_factor import secret_encryption_purpose
from saanphaen.web.organization.accounts.models import SecondFactor, SubjectKey
from saanphaen.workflows.notifications.delivery.confidential_emails import encryption_purpose
from saanphaen.workflows.notifications.models import Address, Delivery
from saanphaen.workflows.participation.opinions.contacts import CONTACT_PURPOSE
from saanphaen.workflows.participation.opinions.models import Contact

_PAGE_SIZE: Final = 500


class StoredSecret(NamedTuple):
    """One value of an encrypted column."""

    row_id: int
    sealed: str
    purpose: str
    decrypted: Decrypted | None  # None if no configured key decrypts it


@dataclass(frozen=True, slots=True)
class EncryptedColumn:
    """A column of encrypted values. `purpose_of` gives a row's purpose from its value in `context`."""

    column: InstrumentedAttribute[Any]
    row_id: InstrumentedAttribute[int]
    context: InstrumentedAttribute[Any]
    purpose_of: Callable[[Any], str]

    @property
    def name(self) -> str:
        """The table and the column, such as `note_address.secret`."""
        return f"{self.column.class_.__table__.name}.{self.column.key}"

    def read(self, session: Session, cipher: SecretCipher) -> Iterator[StoredSecret]:
        """Yield the values that are not empty, reading a page at a time."""
        query = select(self.row_id, self.column, self.context).where(self.column != "").order_by(self.row_id)
        page = query = query.limit(_PAGE_SIZE)
        while rows := session.execute(page).all():
            for row_id, sealed, context in rows:
                purpose = self.purpose_of(context)
                try:
                    decrypted = cipher.decrypt(sealed, purpose=purpose)
                except SealBroken:
                    decrypted = None
                yield StoredSecret(row_id, sealed, purpose, decrypted)
            page = query.where(self.row_id > rows[-1][0])


AUTHENTICATORS: Final = EncryptedColumn(
    SecondFactor.sealed, SecondFactor.account_id, SecondFactor.account_id, secret_encryption_purpose
)
ADDRESS_SECRETS: Final = EncryptedColumn(
    Address.secret, Address.id, Address.channel, lambda channel: ENCRYPTION_PURPOSES.get(channel, "")
)
CONTACTS: Final = EncryptedColumn(Contact.sealed, Contact.opinion_id, Contact.opinion_id, lambda _id: CONTACT_PURPOSE)
ENCRYPTED_COLUMNS: Final = (
    AUTHENTICATORS,
    ADDRESS_SECRETS,
    CONTACTS,
    EncryptedColumn(Delivery.enclosed, Delivery.id, Delivery.person_id, encryption_purpose),
    EncryptedColumn(SubjectKey.sealed, SubjectKey.id, SubjectKey.id, lambda _id: SUBJECT_KEY_PURPOSE),
)
