"""The import flow that all kinds of file share: upload, preview, correction, import and undo.

- `importer.py`: the base classes through which a feature joins the flow
- `flow.py`, `views.py`: uploading, correcting and applying an import, and the shared routes
- `pages.py`: the upload form, the preview, the result and the file of rejected rows
- `account.py`, `account_answers.py`: the preview's account of each column of numbers, and the user's answers to it
- `sheet.py`, `sheet_grid.py`, `sheet_window.py`: showing the uploaded sheet and how it was read
- `sheet_fields.py`, `sheet_form.py`: the fields with which a user corrects the reading
- `sheet_measures.py`, `sheet_owners.py`: confirming the names and units of measures, and whose rows are taken
- `undo.py`: the page that undoes an import

Elsewhere:

- The readers are in `workflows/imports/readers/kinds/`, and the wording of their findings and questions in
  `web/core/text/imports/`.
- Each feature has its own upload page and preview, and the commands that import files are in `web/cli/importing/`.
"""

PUBLIC_MODULES = (
    "account_answers",
    "flow",
    "importer",
    "pages",
    "sheet_fields",
)
