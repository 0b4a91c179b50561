"""Provides the SQLite library of `pysqlite3`, because the version on most systems can corrupt a database.

No other SQLite library in the process may open the same file. When one library closes the file, it also releases the
other's locks (sqlite.org/howtocorrupt.html).
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import sqlite3
else:
    try:
        from pysqlite3 import dbapi2 as sqlite3
    except ImportError:  # pysqlite3 is not available for this platform.
        import sqlite3
    else:
        # Otherwise the driver searches for an adapter for each such value, which takes ten times as long as binding it.
        # These adapters do not change what is bound. `{}.get` returns None without running any Python code.
        sqlite3.register_adapter(type(None), {}.get)
        sqlite3.register_adapter(bool, int)
        sqlite3.register_adapter(bytes, bytes)

__all__ = ["sqlite3"]
