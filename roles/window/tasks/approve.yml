# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Checks that a run follows the plan that was approved in AWX or at the "confirm" prompt.
# The calling role has shown its plan, and passes:
#   __window              its role, guard and plan
#   __window_has_work     whether there is anything to confirm
#   __window_plans_again  whether its tasks/redis_ha_plan.yml must run again after the prompt, because its module
#                         cannot be given the plan
- name: Compare the plan with that of the earlier job
  ansible.builtin.import_tasks: redis_ha_compare.yml

- name: Let the operator approve the plan
  when:
    # Ansible evaluates this for each task. Once the plan is confirmed, the rest must run even if the second plan is
    # empty.
    - __window_confirmed | length > 0 or (__window.guard.options.confirm and __window_has_work)
  block:
    - name: Save the plan to confirm
      ansible.builtin.set_fact:
        __window_confirmed: "{{ __window_review }}"

    - name: Ask for confirmation
      ansible.builtin.import_tasks: redis_ha_confirm.yml

    - name: Plan again
      ansible.builtin.include_role:
        name: redis_ha.sentinel.{{ __window.role }}
        tasks_from: redis_ha_plan
        rolespec_validate: false # The first task has checked the variables.
      when: __window_plans_again

    - name: Compare the plan with the confirmed one
      ansible.builtin.import_tasks: redis_ha_compare.yml
