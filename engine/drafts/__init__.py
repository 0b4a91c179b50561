"""Files that are edited, proposed and approved before they are deployed."""
