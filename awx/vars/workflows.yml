# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
__awx_setup_organization: &organization
  name: "{{ awx_setup_organization }}"

# Each workflow plans a job, waits for approval, and runs that job. A workflow without an inventory is not created.
# The nodes are given to awx.awx.workflow_job_template. "after" names a node's parent, and "link" the kind of link if it is not success_nodes.
# Never rename an identifier: a rerun of setup.yml finds the nodes by it.
awx_setup_workflows:
  - name: Sentinel switchover
    description: Launch it to move one healthy master after an approval, to fail back, or to finish a cancelled job. It shows the plan first.
    inventory: "{{ awx_setup_name }}"
    survey: switchover
    nodes: &switchover
      - identifier: precheck
        job_type: check
        unified_job_template: {name: Sentinel failover, type: job_template, organization: *organization}
      - identifier: approval
        after: precheck
        unified_job_template:
          name: Move the master
          description: The previous job shows the plan. Approve to make exactly that switchover. It is refused if the master has changed.
          timeout: "{{ awx_setup_approval_timeout_s }}"
          type: workflow_approval
      - identifier: failover
        after: approval
        unified_job_template: {name: Sentinel failover, type: job_template, organization: *organization}

  - name: Sentinel maintenance window
    description: Launch it to move one healthy master after an approval, if you need an option that Sentinel switchover does not ask for.
    inventory: "{{ awx_setup_name }}"
    survey: workflow
    nodes: *switchover

  # Check mode would hold no node, and Sentinel could overwrite the newest data while the approval waits.
  - name: Sentinel recovery
    description: Launch it when the master is dead or has lost data, or two nodes take writes. It shows its plan, and waits for an approval.
    # A site's own list of job templates may lack these two.
    inventory: "{{ awx_setup_name if ['Sentinel hold and plan', 'Sentinel recover'] is subset(awx_setup_job_templates | map(attribute='name')) else '' }}"
    survey: recover
    nodes:
      - identifier: plan
        unified_job_template: {name: Sentinel hold and plan, type: job_template, organization: *organization}
      - identifier: approval
        after: plan
        unified_job_template:
          name: Recover the master
          description: The previous job shows the new master and the loss. Approve to make exactly that recovery. If you deny, held nodes stay held.
          timeout: "{{ awx_setup_approval_timeout_s }}"
          type: workflow_approval
      - identifier: recover
        after: approval
        unified_job_template: {name: Sentinel recover, type: job_template, organization: *organization}

  - name: Sentinel rolling maintenance window
    description: Launch it to restart, reboot or upgrade all hosts in turn after an approval. It shows their order first.
    inventory: "{{ awx_setup_hosts_inventory }}"
    survey: rolling_maintenance
    nodes:
      - identifier: plan
        job_type: check
        unified_job_template: {name: Sentinel rolling maintenance, type: job_template, organization: *organization}
      - identifier: approval
        after: plan
        unified_job_template:
          name: Maintain the hosts
          description: The previous job shows the hosts. Approve to drain and maintain each of them in turn.
          timeout: "{{ awx_setup_approval_timeout_s }}"
          type: workflow_approval
      - identifier: maintenance
        after: approval
        unified_job_template: {name: Sentinel rolling maintenance, type: job_template, organization: *organization}

  - name: Sentinel failback window
    description: Launch it with the answers that a rolling maintenance or a drill has printed, to return the masters after an approval.
    # A site's own list of job templates may lack this one.
    inventory: "{{ awx_setup_hosts_inventory if 'Sentinel failback' in awx_setup_hosts_job_templates | map(attribute='name') else '' }}"
    survey: move_back
    nodes:
      - identifier: plan
        job_type: check
        unified_job_template: {name: Sentinel failback, type: job_template, organization: *organization}
      - identifier: approval
        after: plan
        unified_job_template:
          name: Move the masters back
          description: The previous job shows the switchovers. Approve to make exactly those.
          timeout: "{{ awx_setup_approval_timeout_s }}"
          type: workflow_approval
      - identifier: failback
        after: approval
        unified_job_template: {name: Sentinel failback, type: job_template, organization: *organization}

  - name: Sentinel deployments
    description: Launch it to move or drain the masters of many deployments after an approval. It ends with one report.
    inventory: "{{ awx_setup_deployments_inventory }}"
    survey: fleet
    nodes:
      - identifier: plan
        job_type: check
        unified_job_template: {name: Sentinel deployments, type: job_template, organization: *organization}
      - identifier: approval
        after: plan
        unified_job_template:
          name: Act on every deployment
          description: The previous job shows the plan. Approve to run it. A deployment whose master has changed is refused.
          timeout: "{{ awx_setup_approval_timeout_s }}"
          type: workflow_approval
      - identifier: act
        after: approval
        unified_job_template: {name: Sentinel deployments, type: job_template, organization: *organization}
      # The report is written however the moves ended. It fails if something is left to do.
      - identifier: report
        after: act
        link: always_nodes
        unified_job_template: {name: Sentinel deployments report, type: job_template, organization: *organization}
