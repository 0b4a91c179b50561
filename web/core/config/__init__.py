"""The settings of an installation, and what is known of the machine on which it runs."""
