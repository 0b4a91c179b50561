"""These helpers install the product and read its audit trail."""
