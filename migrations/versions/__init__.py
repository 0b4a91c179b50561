"""The migration scripts: one `YYYYMMDD_HHMM_<slug>.py` file per change, in a single chain of revisions."""
