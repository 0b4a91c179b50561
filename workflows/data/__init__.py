"""The data catalogue, which stores statistics: measures, their series and their values with sources.

Each unit has its own catalogue, so that a province can start alone. Values are append-only, so that a number in a
signed plan still leads to its source after a revision. They are stored as decimal text and sorted in Python, because
SQLite has no exact decimal type. Triggers replace the value table's foreign keys, which would slow large imports.

- `models.py`, `states.py`, `errors.py`: the tables, their codes, and why a change is refused
- `permissions.py`: who may read and change a catalogue
- `measures.py`: adding, editing and archiving a measure
- `recording.py`, `observations.py`, `matching.py`, `versions.py`: recording values, and finding the series of each
- `comparison.py`: whether a value is new, a revision or a disagreement between sources
- `decisions.py`: choosing between sources, undoing a batch and withdrawing a series
- `manual_entry.py`: entering one value by hand
- `imports/`: importing statistical tables, and exporting the catalogue
- `subscriptions/`: fetching datasets from CKAN catalogues on a schedule
- `releases/`: open data, and the suppression of small counts in it
- `calculations/`: yearly totals, averages and formulas
- `expiry.py`: when a measure's next value is expected, and when its latest one is out of date
- `series_breaks.py`: changes of method or boundary, across which values are not compared
- `areas.py`, `periods.py`: the codes of areas and periods
- `queries/`, `search.py`: reading the catalogue for pages, charts and the global search

Elsewhere:

- The reader of statistical tables is `workflows/imports/readers/kinds/statistics/`.
- Asking offices for data is in `workflows/plans/data_requests/`, and a plan's baselines are in
  `workflows/plans/content/baselines/`.
"""

PUBLIC_MODULES = (
    "calculations.aggregation",
    "calculations.arithmetic",
    "calculations.formulas",
    "calculations.queries",
    "errors",
    "expiry",
    "measures",
    "models",
    "observations",
    "periods",
    "permissions",
    "queries.series",
    "recording",
    "releases.listeners",
    "releases.models",
    "releases.queries",
    "states",
)
