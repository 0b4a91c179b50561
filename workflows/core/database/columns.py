"""Column types that the tables of the domain share."""

from __future__ import annotations

import datetime as dt
from typing import Annotated

from sqlalchemy import BigInteger, Date, Integer, Text
from sqlalchemy import Time as TimeOfDay
from sqlalchemy.orm import mapped_column

from saanphaen.engine import UtcDateTime

# SQLite generates primary keys only for a column whose type is exactly INTEGER.
BIG = BigInteger().with_variant(Integer(), "sqlite")

Key = Annotated[int, mapped_column(BIG, primary_key=True)]
# The ID of a row in another table.
Ref = Annotated[int, mapped_column(BIG)]
Txt = Annotated[str, mapped_column(Text())]
Moment = Annotated[dt.datetime, mapped_column(UtcDateTime())]
Day = Annotated[dt.date, mapped_column(Date())]
Time = Annotated[dt.time, mapped_column(TimeOfDay())]
