"""How citizens, stakeholders, committees and partners take part in a plan.

- `opinions/`: the comment period, and receiving, limiting, moderating, grouping, answering and publishing opinions
- `surveys/`: needs surveys, with their questions, replies and results
- `stakeholders/`: the register of stakeholders, their sectors, and how well a consultation covers them
- `invitations/`: personal invitations, replies and check-in at a meeting
- `committees/`: committee meetings, with seats, agenda, notice period, quorum, votes, resolutions and minutes
- `partnerships/`: agreements with partners, their commitments and deliveries, and offers of support
- `documents/`: printed invitations, questionnaires, answers to opinions, public books, meeting packs and minutes
- `meeting_days.py`: the day of the meeting at which a task is done
- `office_merging.py`: merging a duplicate office into another
- `search/`: what the global search finds of opinions, meetings and agreements

Elsewhere:

- The pages on which citizens give opinions, answer surveys and reply to invitations are in `web/public/`.
- Consultation rounds are in `workflows/plans/consultation/`, and the decisions of national bodies in
  `workflows/plans/review/`.
- The readers of opinion lists, stakeholder lists and survey replies are in
  `workflows/imports/readers/kinds/participation/`.
"""

PUBLIC_MODULES = (
    "invitations.models",
    "opinions.models",
    "opinions.rounds",
    "partnerships.models",
)
