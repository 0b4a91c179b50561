"""Completes the blueprint of the plan pages with its nested blueprints and the routes that other modules add."""

from __future__ import annotations

import web.plans.due_sum  # noqa: F401  # It adds its route to the blueprint.
from web.plans.content import contents
from web.plans.files import files
from web.plans.observations import remarks
from web.plans.readers import readers
from web.plans.return_files import returns
from web.plans.views import blueprint
from web.plans.withholding import withholding

blueprint.register_blueprint(files)
blueprint.register_blueprint(contents)
blueprint.register_blueprint(remarks)
blueprint.register_blueprint(readers)
blueprint.register_blueprint(returns)
blueprint.register_blueprint(withholding)

__all__ = ["blueprint"]
