"""Rules and data of committee meetings."""
