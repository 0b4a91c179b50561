"""Completes the blueprint of the plan pages with its nested blueprints and the routes that other modules add."""

from __future__ import annotations

import saanphaen.web.plans.due_date_explanation  # noqa: F401  # It adds its route to the blueprint.
from saanphaen.web.plans.attachments.agency_files import returns
from saanphaen.web.plans.attachments.files import files
from saanphaen.web.plans.attachments.publication.views import publication
from saanphaen.web.plans.attachments.read_log import readers
from saanphaen.web.plans.attachments.withholding import withholding
from saanphaen.web.plans.editions.views import contents
from saanphaen.web.plans.remarks import remarks
from saanphaen.web.plans.views import blueprint

blueprint.register_blueprint(files)
blueprint.register_blueprint(contents)
blueprint.register_blueprint(remarks)
blueprint.register_blueprint(publication)
blueprint.register_blueprint(readers)
blueprint.register_blueprint(returns)
blueprint.register_blueprint(withholding)

__all__ = ["blueprint"]
