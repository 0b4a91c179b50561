"""Turns an uploaded file into rows. The modules outside `kinds/` are shared by the readers of all kinds of file.

- `kinds/`: the reader of each kind of file, with the column headings that it recognises
- `formats/`: opening XLSX, XLS, ODS, CSV, HTML and Word files
- `sheets.py`, `merged_cells.py`, `hidden_data.py`: a sheet as Excel displays it, with merged and hidden cells
- `cells/`: ditto marks, ticks, decimal marks, struck-out text and the user's corrections to cells
- `tables.py`, `page_headers.py`, `year_headers.py`: finding a table and its header rows
- `columns.py`: the meanings that a user has given to columns
- `context.py`: the office or date that a sheet's name or title states
- `values/`: reading a cell as an amount, date, year, period, area or person's name
- `figures.py`: what the readers of tables of figures share
- `non_data_rows.py`: the words that mark totals, notes and signatures
- `subtotals/`: finding the rows that are sums of other rows, whatever their labels
- `owners/`: whose rows an import takes, if a file covers several provinces or budget units
- `budget_names.py`, `vocabulary/`: the budget units, expense categories and headings of budget files
- `interpretation/`: a reader's guesses, the evidence for them, and the questions to the user
- `pipeline/`: the driver that runs a reader and checks its result
- `account/`: the account of every column of numbers, and the checks of the file's arithmetic
- `findings.py`, `causes.py`, `errors.py`: the problems found in a file, and why a file cannot be read
- `masking.py`, `personal_numbers.py`: masking ID and phone numbers in cells
- `pasted/`: matching pasted lines with the rows of a form
"""
