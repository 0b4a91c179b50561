"""Reads uploaded files, and stores each import from its preview until it is applied or undone.

- `readers/`: the readers of Excel, CSV, Word and iCalendar files, with one for each kind of file in `readers/kinds/`
- `models.py`, `store.py`, `codec.py`: the kinds of import, and the stored import with its rows
- `reading.py`: running a reader for an import, and masking personal data in the stored cells
- `drafts.py`: what a user has typed on a preview
- `remembered_choices.py`, `layouts.py`: remembering an office's corrections for its next similar file
- `confirmed_layouts.py`: the layouts whose columns of numbers an office has already checked
- `pairing.py`: pairing the records of a file's second version with those of the first
- `preparation.py`, `garbage_collection.py`: doing the slow work of an import before the write lock
- `undo.py`: what an import records so that it can be undone
- `subscription_notices.py`: the hook through which data subscriptions send notifications
- `errors.py`: why an import is refused

Elsewhere:

- Each feature previews and saves its own rows: projects and chapters in `workflows/plans/content/imports/`, staff in
  `workflows/organization/staff_import/`, statistics in `workflows/data/imports/`, budget statements in
  `workflows/budget/ledger/imports.py`, and opinions in `workflows/participation/opinions/intake/importing.py`.
- Screening results are read in `workflows/budget/action_plans/screening/reader.py`, because each row is matched with a
  submitted project as it is read.
- A file that Saanphaen itself exports is read back by its feature: `workflows/plans/content/imports/workbook.py`,
  `workflows/plans/content/imports/edited_book.py`, `workflows/plans/data_requests/workbook.py`,
  `workflows/data/imports/exported_file.py` and `workflows/plans/paper_records/exchange/parsing.py`.
- The wording of a reader's findings and questions is in `web/core/text/imports/`.
"""

PUBLIC_MODULES = (
    "codec",
    "drafts",
    "errors",
    "garbage_collection",
    "models",
    "pairing",
    "readers.budget_names",
    "readers.errors",
    "readers.findings",
    "readers.formats.docx.bookmarks",
    "readers.formats.docx.passages",
    "readers.formats.format_detection",
    "readers.interpretation.choices",
    "readers.interpretation.interpreter",
    "readers.interpretation.model",
    "readers.kinds.budget.progress.reader",
    "readers.kinds.budget.progress.records",
    "readers.kinds.budget.spending.reader",
    "readers.kinds.budget.statements.reader",
    "readers.kinds.goal_trees.reader",
    "readers.kinds.holidays.reader",
    "readers.kinds.participation.opinions",
    "readers.kinds.participation.opinions.vocabulary",
    "readers.kinds.participation.stakeholders",
    "readers.kinds.participation.survey_replies.reader",
    "readers.kinds.projects",
    "readers.kinds.projects.duplicates",
    "readers.kinds.projects.headings",
    "readers.kinds.staff",
    "readers.kinds.statistics",
    "readers.kinds.statistics.locations",
    "readers.kinds.statistics.periods",
    "readers.kinds.word_documents.blocks",
    "readers.kinds.word_documents.heading_clues",
    "readers.kinds.word_documents.mentions",
    "readers.kinds.word_documents.reader",
    "readers.non_data_rows",
    "readers.pasted.rows",
    "readers.pipeline.doubts",
    "readers.pipeline.driver",
    "readers.pipeline.validation",
    "readers.sheets",
    "readers.tables",
    "readers.values.amounts",
    "readers.values.areas",
    "readers.values.examples",
    "readers.values.figure_dates",
    "readers.values.opinion_hashes",
    "readers.values.outliers",
    "readers.values.scales",
    "reading",
    "store",
    "subscription_notices",
    "undo",
)
