"""These modules generate the documents of consultations, surveys and committee meetings."""
