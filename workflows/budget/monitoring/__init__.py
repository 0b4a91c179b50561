"""Monitoring of a budget year: reports, spending and early warnings.

- `reports/`: the periodic progress reports of projects, their periods and their tasks
- `progress_sheet/`, `undo_progress.py`: importing an office's own sheet of projects and progress, and undoing that
- `national/`, `undo_spending.py`: the Comptroller General's spending figures, and the government's spending targets
- `signals/`: early warnings such as slow spending, with their thresholds in `signals/rules.py`
- `project_status.py`, `project_rows.py`, `project_groups.py`: a project's status, and the lists that put trouble first
- `spending_history.py`: how a project's totals and payments developed
- `schedule.py`: a project's planned end, its extensions and its link to an earlier year
- `overview.py`, `briefing.py`: the governor's overview of a year, and its printed page
- `indicators.py`, `actuals.py`: the actual values of a plan's indicators, and the pace that their targets need
- `visits/`: site visits with photographs, and the checks after completion
- `year_end/`, `lapsing.py`: leftover money, carry-over, and money that is about to lapse
- `releases/`: the snapshots of progress and money that the public sees
- `public_commitments.py`: the projects that published answers promised to citizens
"""
