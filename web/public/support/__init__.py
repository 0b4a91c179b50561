"""The public pages that show partners' support and receive offers."""

from web.public.support import views

__all__ = ["views"]
