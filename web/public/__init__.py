"""The public site. It needs no sign-in, cookies or scripts, uses plain Thai and is designed for phones first.

- `views.py`: the list of provinces, and the status of each one's plans
- `draft.py`, `outline.py`, `topics.py`: a draft plan under consultation, its outline and its topics
- `opinion_form.py`, `receipt.py`: giving an opinion, and following, correcting or withdrawing it
- `report.py`: the answers to a consultation round
- `approved_plan.py`, `projects.py`, `action_plans.py`: an approved plan, its projects by district, and announced action
  plans
- `book.py`, `pictures.py`, `posters.py`: a plan's book, the pictures of its chapters, and its posters
- `delivery/`: the progress and spending of projects
- `data/`: open data
- `survey/`: answering a needs survey
- `invitation/`: replying to a personal invitation
- `support/`: offering support for a project
- `worker.py`: the emails to citizens and invitees who gave opinions
- `search_words.py`, `paging.py`, `labels.py`: the search within a plan, pages of long lists, and shared texts
- `forms.py`, `form_tokens.py`: the public forms, and the signed tickets that they use instead of a session
- `output_masking.py`: masking personal data in every response
- `blueprint.py`: the site's URL prefixes, on/off setting, compression and caching

Elsewhere:

- The templates are in `web/templates/public/`, and the limits on sending opinions in
  `workflows/participation/opinions/intake/rate_limits.py`.
"""

from __future__ import annotations

from saanphaen.web.public import book, data, delivery, draft, projects, receipt, report, support, survey, views  # noqa: F401 (they add their pages)
from saanphaen.web.public import opinion_form as say  # noqa: F401
from saanphaen.web.public import posters as notices  # noqa: F401
from saanphaen.web.public.invitation import views as invitation_views  # noqa: F401
