"""Ready pieces of processes as BPMN with their forms: each could run alone, and is put into other processes whole."""
