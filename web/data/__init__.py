"""The pages of the data catalogue, which holds statistics.

- `pages/`: the catalogue, an indicator's page with its chart, map and exports, and the province profile
- `editing/`: describing a measure, entering a value and choosing between sources
- `imports/`: importing statistical tables
- `releases/`: releasing a measure as open data
- `subscriptions/`: subscriptions to CKAN datasets, and their HTTP transport
- `catalogues.py`, `tabs.py`: which catalogue a request is about, and its tabs
- `labels.py`: the labels of periods, areas, categories and statuses
- `uses.py`: the hooks that find where plans use a measure
- `withdrawable.py`: withdrawing a series or a release
- `search.py`, `subpages.py`: the statistics and pages that the global search offers

Elsewhere:

- The public pages of open data are in `web/public/data/`, and requests for data in `web/plans/data_requests/`.
"""

PUBLIC_MODULES = (
    "labels",
    "uses",
)
