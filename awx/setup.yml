# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Makes in AWX what a maintenance window needs: project, inventory, credential types, job templates, workflow. Needs the collection awx.awx, and
# CONTROLLER_HOST with CONTROLLER_OAUTH_TOKEN, or CONTROLLER_USERNAME and CONTROLLER_PASSWORD, in the environment.
#
#   ansible-playbook awx/setup.yml -e awx_setup_project_url=... -e awx_setup_image=...
- name: Set up the maintenance window in AWX
  hosts: localhost
  connection: local
  gather_facts: false
  vars_files:
    - vars/credential_types.yml
  vars:
    awx_setup_organization: Default
    awx_setup_name: Redis and Valkey under Sentinel
    # The address of a Git repository that has the content of this folder in its root.
    awx_setup_project_url: ""
    awx_setup_project_branch: ""
    # An image made from execution-environment.yml. If it is empty, AWX uses its default image.
    awx_setup_image: ""
    # Names of credentials that AWX has already. Their types are in vars/credential_types.yml. If none is named, the job templates keep those that they have.
    awx_setup_credentials: []
    awx_setup_approval_timeout_s: 14400
    # The name of the inventory that has the hosts of the servers. If it is empty, no job templates for work on these hosts are made.
    awx_setup_hosts_inventory: ""
    # Names of further credentials for work on these hosts, such as the machine credential with which AWX logs in to them.
    awx_setup_hosts_credentials: []
    # The name of an inventory in which each host stands for a deployment. If it is empty, no job templates for many deployments are made.
    awx_setup_deployments_inventory: ""
    # The number of jobs among which AWX divides these deployments.
    awx_setup_slices: 2
    awx_setup_job_templates:
      - {name: Sentinel status, playbook: status.yml, survey: status, check: false}
      - {name: Sentinel precheck, playbook: precheck.yml, survey: precheck, check: false}
      - {name: Sentinel failover, playbook: failover.yml, survey: failover, check: true}
      - {name: Sentinel history, playbook: history.yml, survey: history, check: false}
      - {name: Sentinel drain, playbook: drain.yml, survey: drain, check: true}
      - {name: Sentinel move back, playbook: move_back.yml, survey: move_back, check: true}
      - {name: Sentinel replace host, playbook: replace_host.yml, survey: replace_host, check: true}
    awx_setup_hosts_job_templates:
      - {name: Sentinel rolling maintenance, playbook: rolling_maintenance.yml, survey: rolling_maintenance, check: true, on_hosts: true}
      - {name: Sentinel drill, playbook: drill.yml, survey: drill, check: true, on_hosts: true}
    awx_setup_deployments_job_templates:
      - {name: Sentinel deployments, playbook: fleet.yml, survey: fleet, check: true, slices: "{{ awx_setup_slices }}"}
      - {name: Sentinel deployments report, playbook: fleet_report.yml, survey: fleet_report, check: false, slices: 1}
    __awx_setup_environment: "{{ awx_setup_name if awx_setup_image | length > 0 else omit }}"
  tasks:
    - name: Refuse to set up a project from nowhere
      ansible.builtin.assert:
        that: awx_setup_project_url | length > 0
        fail_msg: Set awx_setup_project_url to the Git repository that AWX shall read.

    - name: Credential types
      awx.awx.credential_type:
        name: "{{ item.name }}"
        description: "{{ item.description }}"
        kind: cloud
        inputs: "{{ item.inputs }}"
        injectors: "{{ item.injectors }}"
      loop: "{{ awx_setup_credential_types }}"
      loop_control:
        label: "{{ item.name }}"

    - name: Execution environment
      awx.awx.execution_environment:
        name: "{{ awx_setup_name }}"
        organization: "{{ awx_setup_organization }}"
        image: "{{ awx_setup_image }}"
      when: awx_setup_image | length > 0

    - name: Project
      awx.awx.project:
        name: "{{ awx_setup_name }}"
        organization: "{{ awx_setup_organization }}"
        scm_type: git
        scm_url: "{{ awx_setup_project_url }}"
        scm_branch: "{{ awx_setup_project_branch | default(omit, true) }}"
        scm_update_on_launch: true
        default_environment: "{{ __awx_setup_environment }}"
        wait: true

    - name: Inventory
      awx.awx.inventory:
        name: "{{ awx_setup_name }}"
        organization: "{{ awx_setup_organization }}"

    - name: The one host of it, the execution environment itself
      awx.awx.host:
        name: localhost
        inventory: "{{ awx_setup_name }}"
        variables:
          ansible_connection: local

    - name: Job templates
      awx.awx.job_template:
        name: "{{ item.name }}"
        organization: "{{ awx_setup_organization }}"
        project: "{{ awx_setup_name }}"
        inventory: "{{ awx_setup_hosts_inventory if item.on_hosts | default(false) else awx_setup_name }}"
        playbook: "{{ item.playbook }}"
        job_type: run
        credentials: "{{ (awx_setup_credentials + (awx_setup_hosts_credentials if item.on_hosts | default(false) else [])) | default(omit, true) }}"
        execution_environment: "{{ __awx_setup_environment }}"
        survey_enabled: true
        survey_spec: "{{ lookup('ansible.builtin.file', 'surveys/' ~ item.survey ~ '.json') | from_json }}"
        # In check mode the failover shows its plan and changes nothing.
        ask_job_type_on_launch: "{{ item.check }}"
        # The modules refuse to run beside another run of their own. A job that waits for its turn is clearer than one that is refused.
        allow_simultaneous: false
      loop: "{{ awx_setup_job_templates + (awx_setup_hosts_job_templates if awx_setup_hosts_inventory | length > 0 else []) }}"
      loop_control:
        label: "{{ item.name }}"

    - name: Job templates on many deployments
      awx.awx.job_template:
        name: "{{ item.name }}"
        organization: "{{ awx_setup_organization }}"
        project: "{{ awx_setup_name }}"
        inventory: "{{ awx_setup_deployments_inventory }}"
        playbook: "{{ item.playbook }}"
        job_type: run
        job_slice_count: "{{ item.slices }}"
        credentials: "{{ awx_setup_credentials | default(omit, true) }}"
        execution_environment: "{{ __awx_setup_environment }}"
        survey_enabled: true
        survey_spec: "{{ lookup('ansible.builtin.file', 'surveys/' ~ item.survey ~ '.json') | from_json }}"
        ask_job_type_on_launch: "{{ item.check }}"
        # The results of the slices come as variables.
        ask_variables_on_launch: true
        # Slices are jobs of one template, in parallel.
        allow_simultaneous: true
      loop: "{{ awx_setup_deployments_job_templates if awx_setup_deployments_inventory | length > 0 else [] }}"
      loop_control:
        label: "{{ item.name }}"

    - name: Workflow with an approval between check and move
      awx.awx.workflow_job_template:
        name: Sentinel maintenance window
        organization: "{{ awx_setup_organization }}"
        inventory: "{{ awx_setup_name }}"
        survey_enabled: true
        survey_spec: "{{ lookup('ansible.builtin.file', 'surveys/workflow.json') | from_json }}"
        allow_simultaneous: false
        destroy_current_nodes: true
        workflow_nodes:
          - identifier: precheck
            unified_job_template:
              name: Sentinel precheck
              organization:
                name: "{{ awx_setup_organization }}"
              type: job_template
            related:
              success_nodes:
                - identifier: approval
          - identifier: approval
            unified_job_template:
              name: Move the master
              description: The check is passed. Approve to move the master that it found; if another one has taken over meanwhile, nothing is done.
              timeout: "{{ awx_setup_approval_timeout_s }}"
              type: workflow_approval
            related:
              success_nodes:
                - identifier: failover
          - identifier: failover
            unified_job_template:
              name: Sentinel failover
              organization:
                name: "{{ awx_setup_organization }}"
              type: job_template

    - name: Workflow with an approval between the plan for the hosts and their maintenance
      awx.awx.workflow_job_template:
        name: Sentinel rolling maintenance window
        organization: "{{ awx_setup_organization }}"
        inventory: "{{ awx_setup_hosts_inventory }}"
        survey_enabled: true
        survey_spec: "{{ lookup('ansible.builtin.file', 'surveys/rolling_maintenance.json') | from_json }}"
        allow_simultaneous: false
        destroy_current_nodes: true
        workflow_nodes:
          # In check mode every master is checked, and the order of the hosts is shown.
          - identifier: plan
            job_type: check
            unified_job_template:
              name: Sentinel rolling maintenance
              organization:
                name: "{{ awx_setup_organization }}"
              type: job_template
            related:
              success_nodes:
                - identifier: approval
          - identifier: approval
            unified_job_template:
              name: Maintain the hosts
              description: Every master is fit to be moved, and the order of the hosts stands. Approve to drain and maintain one host after the other.
              timeout: "{{ awx_setup_approval_timeout_s }}"
              type: workflow_approval
            related:
              success_nodes:
                - identifier: maintenance
          - identifier: maintenance
            unified_job_template:
              name: Sentinel rolling maintenance
              organization:
                name: "{{ awx_setup_organization }}"
              type: job_template
      when: awx_setup_hosts_inventory | length > 0

    - name: Workflow with an approval between the plan for many deployments and the moves
      awx.awx.workflow_job_template:
        name: Sentinel deployments
        organization: "{{ awx_setup_organization }}"
        inventory: "{{ awx_setup_deployments_inventory }}"
        survey_enabled: true
        survey_spec: "{{ lookup('ansible.builtin.file', 'surveys/fleet.json') | from_json }}"
        allow_simultaneous: false
        destroy_current_nodes: true
        workflow_nodes:
          # In check mode every master is checked, and its move is planned.
          - identifier: plan
            job_type: check
            unified_job_template:
              name: Sentinel deployments
              organization:
                name: "{{ awx_setup_organization }}"
              type: job_template
            related:
              success_nodes:
                - identifier: approval
          - identifier: approval
            unified_job_template:
              name: Act on every deployment
              description: Every deployment is fit, and what would be done stands in the report of the plan. Approve to do it.
              timeout: "{{ awx_setup_approval_timeout_s }}"
              type: workflow_approval
            related:
              success_nodes:
                - identifier: act
          - identifier: act
            unified_job_template:
              name: Sentinel deployments
              organization:
                name: "{{ awx_setup_organization }}"
              type: job_template
            related:
              # The report is written however the moves ended. It fails if something is left to do.
              always_nodes:
                - identifier: report
          - identifier: report
            unified_job_template:
              name: Sentinel deployments report
              organization:
                name: "{{ awx_setup_organization }}"
              type: job_template
      when: awx_setup_deployments_inventory | length > 0
