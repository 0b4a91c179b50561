"""Readers that turn each file format into sheets of cells.

Each passes its text runs and numbers through `formatting.Formatting`. Split text with `quoting.RecordSplitter`, because
`csv.reader` joins all rows after an unclosed quotation mark. Add a new format to `FORMATTED` in
tests/support/imports/formatted_files.py, and to the fuzz test.
"""
