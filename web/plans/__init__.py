"""Plans: the list, the page of a plan, its files, and what stands beside a task about it."""

from __future__ import annotations

from web.core.panels import Panels
from web.plans import agendas, due_sum, texts_for_partners  # noqa: F401  # the second adds its page to the blueprint
from web.plans.circulars import circular_slots
from web.plans.content import contents
from web.plans.covering_letter import covering_letter_slots
from web.plans.dossiers import dossier_rows, dossier_slots
from web.plans.files import files
from web.plans.invitation_letter import letter_slots, posting_slots
from web.plans.notice import notice_slots
from web.plans.observations import remarks
from web.plans.readers import readers
from web.plans.return_files import attached_slots, returns
from web.plans.task_panels import register
from web.plans.views import blueprint
from web.plans.withholding import withholding

blueprint.register_blueprint(files)
blueprint.register_blueprint(contents)
blueprint.register_blueprint(remarks)
blueprint.register_blueprint(readers)
blueprint.register_blueprint(returns)
blueprint.register_blueprint(withholding)


def install_panels(panels: Panels) -> None:
    """Offer to the task page what this room knows of a task."""
    register(panels)
    agendas.register(panels)
    texts_for_partners.register(panels)
    panels.contribute(dossier_slots, order=6)
    panels.contribute(circular_slots, order=6)
    panels.contribute(notice_slots, order=2)
    panels.contribute(letter_slots, order=2)
    panels.contribute(posting_slots, order=2)
    panels.contribute(attached_slots, order=9)
    panels.contribute(covering_letter_slots, order=9)
    panels.add_row_notes(dossier_rows)


__all__ = ["blueprint", "install_panels"]
