"""The settings of an installation, and information about the machine on which it runs."""
