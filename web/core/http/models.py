"""The tables of forms that were saved (web_received_form) and of pages that answered a form (web_kept_page)."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import BigInteger, Integer, String, Text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base, UtcDateTime


class StoredPage(Base):
    """An encrypted page that a browser fetches after a redirect; see `web.core.http.post_redirect_get`."""

    __tablename__ = "web_kept_page"

    token: Mapped[str] = mapped_column(String(64), primary_key=True)
    status: Mapped[int] = mapped_column(Integer())
    sealed: Mapped[str] = mapped_column(Text())
    created_at: Mapped[dt.datetime] = mapped_column(UtcDateTime(), index=True)


class ReceivedForm(Base):
    """The keyed digests of a form that was saved; see `web.core.repeated_forms`."""

    __tablename__ = "web_received_form"

    id: Mapped[int] = mapped_column(BigInteger().with_variant(Integer(), "sqlite"), primary_key=True)
    sender: Mapped[str] = mapped_column(String(64), index=True)
    form: Mapped[str] = mapped_column(String(64), index=True)
    content: Mapped[str] = mapped_column(String(64), unique=True)
    is_entry: Mapped[bool]
    answer: Mapped[str | None] = mapped_column(Text())  # encrypted with a key that needs the form's token
    place: Mapped[str | None] = mapped_column(String(64), index=True)  # the page to which the form led
    created_at: Mapped[dt.datetime] = mapped_column(UtcDateTime(), index=True)
