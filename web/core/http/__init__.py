"""Request and response handling: cookies, headers, CSRF, size limits, uploads, downloads and static assets."""
