"""Connections to other servers over HTTP and SMTP."""
