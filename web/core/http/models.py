"""The table of pages that answered a form (web_kept_page)."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import Integer, String, Text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base, UtcDateTime


class StoredPage(Base):
    """An encrypted page that a browser fetches after a redirect; see `web.core.http.post_redirect_get`."""

    __tablename__ = "web_kept_page"

    token: Mapped[str] = mapped_column(String(64), primary_key=True)
    status: Mapped[int] = mapped_column(Integer())
    sealed: Mapped[str] = mapped_column(Text())
    created_at: Mapped[dt.datetime] = mapped_column(UtcDateTime(), index=True)
