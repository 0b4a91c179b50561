"""Restores a backup without reviving the access and the personal data that were taken away since.

`restore.py` reads those decisions from the database that it replaces (`decisions.py`), and stores them in the same
transaction that loads the backup (`unfinished.py`). Nothing starts on the database until `finish.py` has applied them,
which for a backup of an older version happens in `saanphaen db upgrade`.
"""
