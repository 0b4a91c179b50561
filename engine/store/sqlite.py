"""The one SQLite of this product: that of the package pysqlite3, for those of most machines can damage a database.

Nothing else may open a file that is used here: of two libraries in one process, the one that closes it first gives back
the locks of the other (sqlite.org/howtocorrupt.html).
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import sqlite3
else:
    try:
        from pysqlite3 import dbapi2 as sqlite3
    except ImportError:  # there is none for this kind of machine
        import sqlite3
    else:
        # Of each such value it would ask in vain how to adapt it, which takes ten times as long as binding it.
        # They are bound as they would be anyway; `{}.get` gives None without a step in Python.
        sqlite3.register_adapter(type(None), {}.get)
        sqlite3.register_adapter(bool, int)
        sqlite3.register_adapter(bytes, bytes)

__all__ = ["sqlite3"]
