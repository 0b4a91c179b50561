"""Generates a plan's official forms, its book and its official letters.

- `rendering/`: the layouts and wording of forms (`rendering/layout.txt`), the book (`rendering/book.txt`) and letters
  (`rendering/letters.txt`), the fonts, and the writers of PDF, Word and Excel files
- `forms.py`, `form_pages.py`, `form_tables.py`: filling in the summary (จ.1) and the project briefs (จ.1-1)
- `form_versions.py`, `form_commands.py`: which version of the forms is in force
- `plan_book/`, `annexes.py`: laying out the plan book and its annexes
- `official_letters/`: the facts, letterheads and numbers of letters
- `reports/`: titled reports that are printed from one description
- `posters.py`: a plan's poster, one-page summary and link preview
- `annual_editions.py`: the hook through which the budget area prints an action plan
- `print_orders.py`, `requested_forms.py`, `decision_books.py`, `rush.py`: when documents are ordered
- `render_job.py`, `remaining_forms.py`, `book_jobs.py`, `print_data.py`: the background jobs that print them, and
  how long the prints of a working copy are kept (`book_jobs.py`)
- `signatures.py`: the online signatures that a document certifies
- `queries.py`, `printed_files.py`, `print_records.py`: finding a printed document, and verifying it by its code or hash
- `models.py`, `errors.py`: the tables and errors

Elsewhere:

- The documents of action plans are in `workflows/budget/documents/`, and those of meetings and consultations in
  `workflows/participation/documents/`.
"""
