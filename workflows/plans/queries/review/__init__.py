"""These queries read the dossiers, meetings and remarks of reviewing bodies."""
