"""A plan's content, such as its chapters, projects and indicators.

It is edited in a working copy and sealed in editions.

- `objects/`: the kinds of object and their fields (`objects/kinds.py`), which funder a funding source names
  (`objects/funder_proposals.py`), and how objects are encoded and merged
- `models.py`, `storage/`: the working copy with its change log and images, and sealing it into an edition
- `commands.py`, `errors.py`: adding, changing, moving and removing an object
- `editing/`: saving the editor's forms, comments, and several people writing at once
- `history/`: listing, rewinding and undoing changes
- `diff/`: comparing two versions
- `checks/`: the automatic checks, which findings block a submission, and fixing many at once
- `new_plan/`: a new plan's standard chapters, previous results and copied content
- `projects/`: project totals, the national totals, the project search and bulk changes
- `similarity/`: similar and duplicate projects
- `annual/`: the requests and the ranked list of an annual action plan
- `call/`: the call for projects, in which offices send proposals
- `offers/`: the projects that provinces offer to their cluster, and the cluster's answers
- `assignments/`, `ownership/`: assigning parts of a plan to offices, and which parts and projects belong to an office
- `baselines/`: the baselines that indicators take from the data catalogue
- `live/`: charts, maps and tables in chapters that follow the data until an edition is sealed
- `imports/`: previewing and saving imported projects, indicators and chapters, and the exported workbook
- `linking/`, `named_offices.py`: linking the offices and development issues that a plan knows only by name
- `publication/`: keeping files off the public site until they are known to hold no citizen's ID number
- `queries.py`, `overview.py`: reading the working copy and editions, and the summary for a plan's page

Elsewhere:

- The readers of project lists and Word files are in `workflows/imports/readers/kinds/`.
- The editor's pages are in `web/plans/writing/`, and the fields of the project form in `web/plans/projects/fields.py`.
"""
