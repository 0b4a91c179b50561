"""What all areas share. Every module here is public.

- `calendar/`: working days, holidays by area, working hours, and how a due date is counted
- `charts/`: line charts, bar charts, progress bars and maps, drawn as SVG
- `database/`: column types, JSON payloads, the query cache, and the notes on withdrawn entries
- `errors.py`: the base class of domain errors
- `files/`: uploads, with their accepted types (`files/kinds.py`), size limits, virus scan and storage
- `fiscal_years.py`: fiscal years, quarters and the Buddhist Era
- `form_values.py`: typed values from form answers and process variables
- `hooks.py`, `ordering.py`: how a higher area adds code to a lower one, and in which order
- `job_types.py`, `process_ids.py`: the names of the shipped job types and processes
- `jobs/`: background jobs, with their queue, leases and retries
- `lazy_property.py`: a cached property for objects that templates read
- `letter_numbers.py`: when two numbers of official letters are the same
- `models.py`: the tables that describe the whole installation
- `money.py`, `numbers.py`: converting and formatting baht and other numbers
- `names/`: titles, abbreviations, short forms and the sorting of names
- `personal_data/`: detecting and masking phone numbers, ID numbers and email addresses
- `places/`: the provinces, clusters, regions, districts and tambons of Thailand
- `process_listeners.py`: passing an engine event only to the listeners of its process
- `richtext/`: the paragraphs, lists and tables of a chapter, Thai line breaks, and word-by-word differences
- `search/`: the search index
- `spreadsheets.py`: writing CSV and Excel exports
- `text_matching.py`: which topic a text resembles
- `thai.py`: normalising Thai text and digits, and the names of the months
- `typed_values/`: reading the amounts, dates, years, email addresses and funding sources that people type

Elsewhere:

- Settings are in `web/core/config/settings.py`, and pages format dates with `web/core/text/formatting.py`.
- Which funding sources count as a plan's own without a planner's confirmation is in
  `workflows/plans/content/objects/funder_proposals.py`. The patterns in `typed_values/funding_sources.py` must not
  change, because sealed editions depend on them.
- Reading spreadsheets is in `workflows/imports/readers/`, and editing holidays in `workflows/deadlines/holidays/`.
"""
