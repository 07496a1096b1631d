# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# What the teams may do. An operator changes a deployment only through a workflow, and so only with an approval.
# A role on a workflow does not show the output of its jobs, such as the plan. That takes Read on their job templates.
__awx_setup_roles:
  - team: "{{ awx_setup_operators_team }}"
    role: execute
    workflows: "{{ __awx_setup_workflows | map(attribute='name') | list }}"
    job_templates: "{{ awx_setup_job_templates | selectattr('playbook', 'in', __awx_setup_harmless) | map(attribute='name') | list }}"
  - team: "{{ awx_setup_operators_team }}"
    role: read
    job_templates: "{{ __awx_setup_templates_of_nodes }}"
  - team: "{{ awx_setup_approvers_team }}"
    role: approval
    workflows: "{{ __awx_setup_workflows | map(attribute='name') | list }}"
  - team: "{{ awx_setup_approvers_team }}"
    role: read
    job_templates: "{{ __awx_setup_templates_of_nodes }}"

__awx_setup_harmless: [status.yml, precheck.yml, postcheck.yml]
__awx_setup_templates_of_nodes: >-
  {{ __awx_setup_workflows | map(attribute='nodes') | flatten | map(attribute='unified_job_template')
     | selectattr('type', 'eq', 'job_template') | map(attribute='name') | unique | list }}
