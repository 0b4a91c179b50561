"""Completes the blueprint of the plan pages with its nested blueprints and the routes that other modules add."""

from __future__ import annotations

import web.plans.due_date_explanation  # noqa: F401  # It adds its route to the blueprint.
from web.plans.attachments.agency_files import returns
from web.plans.attachments.files import files
from web.plans.attachments.publication.views import publication
from web.plans.attachments.read_log import readers
from web.plans.attachments.withholding import withholding
from web.plans.editions.views import contents
from web.plans.remarks import remarks
from web.plans.views import blueprint

blueprint.register_blueprint(files)
blueprint.register_blueprint(contents)
blueprint.register_blueprint(remarks)
blueprint.register_blueprint(publication)
blueprint.register_blueprint(readers)
blueprint.register_blueprint(returns)
blueprint.register_blueprint(withholding)

__all__ = ["blueprint"]
