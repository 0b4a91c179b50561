"""The public pages that show partners' support and receive offers."""

from saanphaen.web.public.support import views

__all__ = ["views"]
