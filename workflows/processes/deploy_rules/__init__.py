"""The domain rules that a diagram must satisfy before deployment, in addition to the engine's rules.

Each finding has a stable code. `saanphaen validate --rules` lists only those of the engine. These modules define the
application's main codes, with their messages:

- `declared_steps` protects the steps that a feature needs: `needed_step_missing`, `needed_step_skipped`,
  `needed_step_skipped_to_end`, `refusal_ignored`, `step_too_late`, `role_fixed`, `process_closed`, `action_unknown`,
  `action_repeated`, `action_answer_missing` and `action_outcome_unknown`.
- `validation` checks roles: `role_not_there`, `role_without_tasks`, `role_without_authority` and `roles_alike`.
- `outcomes` reports `outcome_without_way` and `outcome_not_recordable`, and `lost_results` reports `result_gone`.
- `end_marks` reports `result_unknown`.
- `step_settings` reports `condition_misfits_field`, `condition_without_field`, `reserved_step_passed_on`,
  `late_role_out_of_reach` and `late_without_due_date`.
- `playable` reports `task_doubled`, `unit_unknown`, `name_never_set` and `field_unfillable`.
- `shared_results` warns with `result_shared` and `answers_not_collected`, `blank_answers` with `answer_may_be_blank`,
  `dialog_steps` with `condition_never_holds` and `correction_without_fields`, and `job_types` with `similar_job_type`.
"""
