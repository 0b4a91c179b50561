"""These unit tests cover flows, gateways and links in the interpreter."""
