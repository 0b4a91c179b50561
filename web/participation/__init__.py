"""The staff pages for opinions, surveys, stakeholders, invitations, committees and partnerships.

- `opinions/`: the register of opinions, with moderation, import, export, topics, answers and the report
- `surveys/`: editing a needs survey, and its replies and results
- `stakeholders/`: the register of stakeholders and its import
- `invitations/`: invitations, their letters and emails, and check-in
- `committees/`: meetings, seats, agendas, attendance, resolutions and minutes
- `partnerships/`: agreements with partners and their commitments
- `next_action.py`: the next action that a plan's page suggests for a consultation or meeting
- `withdrawable.py`: withdrawing an agreement, a delivery, a meeting or an agenda item
- `search.py`, `subpages.py`: the records and pages that the global search offers

Elsewhere:

- The forms that citizens fill in are in `web/public/`, and printed documents in `workflows/participation/documents/`.
"""

PUBLIC_MODULES = ()
