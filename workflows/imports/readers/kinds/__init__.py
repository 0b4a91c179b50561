"""The reader of each kind of file. Previewing and saving what a reader returns belong to its feature.

- `budget/`: budget bills, acts and allotments, offices' progress sheets, and the weekly GFMIS spending report
- `goal_trees/`: the goals of a national or regional plan
- `holidays/`: holidays, from a spreadsheet or an iCalendar file
- `participation/`: opinions, stakeholders and survey replies
- `projects/`: lists of projects and their activities
- `staff/`: staff lists
- `statistics/`: tables of statistics and indicators
- `word_documents/`: the chapters of a plan in a Word document
"""
