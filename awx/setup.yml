# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Creates or updates the project, inventory, credential types, job templates and workflows in AWX. Needs the collection awx.awx, and
# CONTROLLER_HOST with CONTROLLER_OAUTH_TOKEN, or CONTROLLER_USERNAME and CONTROLLER_PASSWORD, in the environment.
#
#   ansible-playbook awx/setup.yml -e awx_setup_project_url=... -e awx_setup_image=...
- name: Set up the maintenance window in AWX
  hosts: localhost
  connection: local
  gather_facts: false
  vars_files:
    - vars/credential_types.yml
    - vars/descriptions.yml
    - vars/required.yml
    - vars/roles.yml
    - vars/workflows.yml
  vars:
    awx_setup_organization: Default
    awx_setup_name: Redis and Valkey under Sentinel
    # The address of a Git repository that has the content of this folder in its root.
    awx_setup_project_url: ""
    awx_setup_project_branch: ""
    # The name of a Source Control credential, for a private repository.
    awx_setup_project_credential: ""
    # Whether each launch first updates the project and reinstalls the collection. No job can start then while Git is down.
    awx_setup_update_on_launch: false
    # An image made from execution-environment.yml. If it is empty, AWX uses its default image, which lacks redis-py.
    awx_setup_image: ""
    # The name of a Container Registry credential, for a private registry.
    awx_setup_image_credential: ""
    # Names of existing credentials for all job templates. They replace those of the same type, and those of the types in vars/credential_types.yml.
    awx_setup_credentials: []
    awx_setup_approval_timeout_s: 14400
    # Names of existing teams of the organization, which get the roles in vars/roles.yml. Without them, no permission is changed.
    awx_setup_operators_team: ""
    awx_setup_approvers_team: ""
    # The name of the inventory that has the hosts of the servers. If it is empty, no job templates for work on these hosts are made.
    awx_setup_hosts_inventory: ""
    # Names of further credentials for work on these hosts, such as the machine credential. They replace those of the same type.
    awx_setup_hosts_credentials: []
    # The name of an inventory in which each host stands for a deployment. If it is empty, no job templates for many deployments are made.
    awx_setup_deployments_inventory: ""
    # The number of jobs among which AWX divides these deployments.
    awx_setup_slices: 2
    awx_setup_job_templates:
      - {name: Sentinel status, playbook: status.yml, survey: status, check: false}
      - {name: Sentinel precheck, playbook: precheck.yml, survey: precheck, check: false}
      - {name: Sentinel postcheck, playbook: postcheck.yml, survey: postcheck, check: false}
      - {name: Sentinel failover, playbook: failover.yml, survey: failover, check: true}
      - {name: Sentinel history, playbook: history.yml, survey: history, check: false}
      - {name: Sentinel drain, playbook: drain.yml, survey: drain, check: true}
      - {name: Sentinel move back, playbook: move_back.yml, survey: move_back, check: true}
      - {name: Sentinel replace host, playbook: replace_host.yml, survey: replace_host, check: true}
      - {name: Sentinel recover, playbook: recover.yml, survey: recover, check: true}
      - {name: Sentinel hold and plan, playbook: recover.yml, survey: recover, check: false, variables: {recover_plan_only: true}}
      - {name: Sentinel cordon, playbook: cordon.yml, survey: cordon, check: true}
      - {name: Sentinel forget, playbook: forget.yml, survey: forget, check: true}
    awx_setup_hosts_job_templates:
      - {name: Sentinel rolling maintenance, playbook: rolling_maintenance.yml, survey: rolling_maintenance, check: true, on_hosts: true}
      - {name: Sentinel drill, playbook: drill.yml, survey: drill, check: true, on_hosts: true}
      - {name: Sentinel failback, playbook: move_back.yml, survey: move_back, check: true, on_hosts: true}
    awx_setup_deployments_job_templates:
      - {name: Sentinel deployments, playbook: fleet.yml, survey: fleet, check: true, slices: "{{ awx_setup_slices }}"}
      - {name: Sentinel deployments report, playbook: fleet_report.yml, survey: fleet_report, check: false, slices: 1}
    __awx_setup_environment: "{{ awx_setup_name if awx_setup_image | length > 0 else omit }}"
    __awx_setup_workflows: "{{ awx_setup_workflows | selectattr('inventory', 'ne', '') | list }}"
    __awx_setup_ours: {name: "{{ awx_setup_name }}", organization__name: "{{ awx_setup_organization }}"}
    __awx_setup_links: [success_nodes, failure_nodes, always_nodes]
  tasks:
    - name: Require the URL of the project
      ansible.builtin.assert:
        that: awx_setup_project_url | length > 0
        fail_msg: Set awx_setup_project_url to the Git repository that AWX reads.
        quiet: true

    - name: Require lists of credentials
      ansible.builtin.assert:
        that: "[awx_setup_credentials, awx_setup_hosts_credentials] | select('string') | list | length == 0"
        fail_msg: >-
          awx_setup_credentials and awx_setup_hosts_credentials are lists. Give them as JSON, as in
          -e '{"awx_setup_credentials": ["NAME"]}'. Nothing was changed.
        quiet: true

    # The filter int would turn 4h into 0, and an approval with that timeout never expires.
    - name: Require the timeout in seconds
      ansible.builtin.assert:
        that: awx_setup_approval_timeout_s | int(-1) >= 0
        fail_msg: awx_setup_approval_timeout_s must be a number of seconds, not {{ awx_setup_approval_timeout_s }}. Nothing was changed.
        quiet: true

    - name: Require the number of slices
      ansible.builtin.assert:
        that: awx_setup_slices | int(-1) >= 0
        fail_msg: awx_setup_slices must be a number of jobs, not {{ awx_setup_slices }}. Nothing was changed.
        quiet: true
      when: awx_setup_deployments_inventory | length > 0

    # The first request is in no loop, so that a wrong address or token gives one error.
    - name: Log in to AWX, and look up the project
      ansible.builtin.set_fact:
        __awx_setup_earlier_projects: "{{ query('awx.awx.controller_api', 'projects', query_params=__awx_setup_ours) }}"

    - name: Look up the objects that must exist
      ansible.builtin.set_fact:
        __awx_setup_found: "{{ __awx_setup_found | default([]) + [item.0 | combine({'name': item.1, 'objects': __objects})] }}"
      vars:
        __objects: "{{ query('awx.awx.controller_api', item.0.endpoint, query_params=item.0.filter | default({}) | combine({'name': item.1})) }}"
      loop: "{{ __awx_setup_required | subelements('names') | selectattr('1') | list }}"
      loop_control:
        label: "{{ item.0.kind }} {{ item.1 }}"
      when: item.1 | string is not search(__awx_setup_id_or_named_url)

    - name: Require these objects
      ansible.builtin.assert:
        that: __faults | length == 0
        fail_msg: "{{ __faults }} Nothing was changed."
        quiet: true
      vars:
        __faults: "{{ __awx_setup_faults | default('', true) | trim }}"

    # The modules find the inventory and the execution environment by name alone.
    - name: Require a name that no other organization uses
      ansible.builtin.assert:
        that: __all | length == __own | length
        fail_msg: Another organization already has an inventory named {{ awx_setup_name }}. Choose another awx_setup_name. Nothing was changed.
        quiet: true
      vars:
        __all: "{{ query('awx.awx.controller_api', 'inventories', query_params={'name': awx_setup_name}) }}"
        __own: "{{ query('awx.awx.controller_api', 'inventories', query_params=__awx_setup_ours) }}"
      when: awx_setup_organization | string is not search(__awx_setup_id_or_named_url)

    - name: Create the credential types
      awx.awx.credential_type:
        name: "{{ item.name }}"
        description: "{{ item.description }}"
        kind: cloud
        inputs: "{{ item.inputs }}"
        injectors: "{{ item.injectors }}"
      loop: "{{ awx_setup_credential_types }}"
      loop_control:
        label: "{{ item.name }}"
      register: __awx_setup_own_types
      # The next task explains this refusal, once for all types.
      failed_when: __awx_setup_own_types is failed and 'HTTP 403' not in __awx_setup_own_types.msg | default('')

    - name: Require the permission for credential types
      ansible.builtin.assert:
        that: __awx_setup_own_types.results | selectattr('msg', 'defined') | selectattr('msg', 'search', 'HTTP 403') | list | length == 0
        fail_msg: >-
          AWX lets only a system administrator create or change credential types, with a token that may write (HTTP 403).
          Have one run setup.yml once. After that, an administrator of the organization can run it. Nothing was changed.
        quiet: true

    - name: Create the execution environment
      awx.awx.execution_environment:
        name: "{{ awx_setup_name }}"
        organization: "{{ awx_setup_organization }}"
        image: "{{ awx_setup_image }}"
        credential: "{{ awx_setup_image_credential | default(omit, true) }}"
      when: awx_setup_image | length > 0

    # AWX launches no job of a project whose last update has failed, not even a recovery.
    - name: Set up the project
      block:
        - name: Create and update the project
          awx.awx.project:
            name: "{{ awx_setup_name }}"
            organization: "{{ awx_setup_organization }}"
            scm_type: git
            scm_url: "{{ awx_setup_project_url }}"
            scm_branch: "{{ awx_setup_project_branch | default(omit, true) }}"
            credential: "{{ awx_setup_project_credential | default(omit, true) }}"
            scm_update_on_launch: "{{ awx_setup_update_on_launch }}"
            update_project: true
            default_environment: "{{ __awx_setup_environment }}"
            wait: true
          register: __awx_setup_project
      rescue:
        - name: Put the earlier repository and branch back
          awx.awx.project:
            name: "{{ awx_setup_name }}"
            organization: "{{ awx_setup_organization }}"
            scm_type: "{{ __earlier.scm_type }}"
            scm_url: "{{ __earlier.scm_url }}"
            scm_branch: "{{ __earlier.scm_branch }}"
            credential: "{{ __earlier.credential | default(omit, true) }}"
            scm_update_on_launch: "{{ __earlier.scm_update_on_launch }}"
            update_project: true
            wait: true
          vars:
            __earlier: "{{ __awx_setup_earlier_projects | first }}"
          when: __awx_setup_earlier_projects | length > 0
          # The next task asks AWX whether this has helped.
          failed_when: false

        - name: Say whether jobs can start
          ansible.builtin.fail:
            msg: >-
              AWX could not update the project {{ awx_setup_name }}: {{ __awx_setup_project.msg | default('no reason was given') }}.
              Read the output of the failed update in AWX, and check awx_setup_project_url, awx_setup_project_branch,
              awx_setup_project_credential and collections/requirements.yml.
              {{ 'The project keeps its earlier repository and branch, and jobs can start.' if 'successful' in __states
                 else 'No job can start until an update succeeds, not even a recovery.' }}
          vars:
            __states: "{{ query('awx.awx.controller_api', 'projects', query_params=__awx_setup_ours) | map(attribute='status') | list }}"

    - name: Create the inventory
      awx.awx.inventory:
        name: "{{ awx_setup_name }}"
        organization: "{{ awx_setup_organization }}"

    - name: Add localhost to the inventory
      awx.awx.host:
        name: localhost
        inventory: "{{ awx_setup_name }}"
        variables:
          ansible_connection: local

    - name: Create the job templates
      awx.awx.job_template:
        name: "{{ item.name }}"
        description: "{{ item.description | default(awx_setup_descriptions[item.name] | default(omit)) }}"
        organization: "{{ awx_setup_organization }}"
        project: "{{ awx_setup_name }}"
        inventory: "{{ awx_setup_hosts_inventory if item.on_hosts | default(false) else awx_setup_name }}"
        playbook: "{{ item.playbook }}"
        job_type: run
        extra_vars: "{{ item.variables | default(omit) }}"
        # The limit selects the deployment. The history is a file, and has none.
        ask_limit_on_launch: "{{ item.playbook != 'history.yml' }}"
        execution_environment: "{{ __awx_setup_environment }}"
        survey_enabled: true
        survey_spec: "{{ lookup('ansible.builtin.file', 'surveys/' ~ item.survey ~ '.json') | from_json }}"
        # In check mode the failover shows its plan and changes nothing.
        ask_job_type_on_launch: "{{ item.check }}"
        # The modules refuse to run beside another run of their own. A job that waits for its turn is clearer than one that is refused.
        # But a recovery must not wait for that of another deployment.
        allow_simultaneous: "{{ item.playbook == 'recover.yml' }}"
      loop: "{{ awx_setup_job_templates + (awx_setup_hosts_job_templates if awx_setup_hosts_inventory | length > 0 else []) }}"
      loop_control:
        label: "{{ item.name }}"
      register: __awx_setup_templates

    - name: Create the job templates for many deployments
      awx.awx.job_template:
        name: "{{ item.name }}"
        description: "{{ item.description | default(awx_setup_descriptions[item.name] | default(omit)) }}"
        organization: "{{ awx_setup_organization }}"
        project: "{{ awx_setup_name }}"
        inventory: "{{ awx_setup_deployments_inventory }}"
        playbook: "{{ item.playbook }}"
        job_type: run
        ask_limit_on_launch: "{{ item.playbook == 'fleet.yml' }}"
        job_slice_count: "{{ item.slices }}"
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
      register: __awx_setup_deployments_templates

    # AWX takes one credential of each type, and the module detaches every credential that it is not given.
    - name: Look up the types of the named credentials
      ansible.builtin.set_fact:
        __awx_setup_types: "{{ __awx_setup_types | default({}) | combine({item: __found | map(attribute='credential_type') | list}) }}"
      vars:
        __found: "{{ query('awx.awx.controller_api', 'credentials', query_params={'name': item}) }}"
      loop: "{{ awx_setup_credentials + awx_setup_hosts_credentials }}"

    - name: Attach the credentials
      awx.awx.job_template:
        name: "{{ item.item.name }}"
        organization: "{{ awx_setup_organization }}"
        credentials: "{{ __named + __attached | rejectattr('credential_type', 'in', __replaced) | map(attribute='id') | map('string') | list }}"
      vars:
        __named: "{{ awx_setup_credentials + (awx_setup_hosts_credentials if item.item.on_hosts | default(false) else []) }}"
        __attached: "{{ query('awx.awx.controller_api', 'job_templates/' ~ item.id ~ '/credentials', return_all=true) }}"
        __own_types: "{{ __awx_setup_own_types.results | map(attribute='id') | list }}"
        __replaced: "{{ __named | map('extract', __awx_setup_types) | flatten + (__own_types if awx_setup_credentials else []) }}"
      loop: "{{ __awx_setup_templates.results + __awx_setup_deployments_templates.results }}"
      loop_control:
        label: "{{ item.item.name }}"
      when: __named | length > 0

    # An upgrade may add a template, and credentials that were attached by hand do not reach it.
    - name: Find the job templates that have a credential for the servers
      ansible.builtin.set_fact:
        __awx_setup_logins: "{{ __awx_setup_logins | default({}) | combine({item.item.name: __types is any}) }}"
      vars:
        __attached: "{{ query('awx.awx.controller_api', 'job_templates/' ~ item.id ~ '/credentials', return_all=true) }}"
        __types: "{{ __attached | map(attribute='credential_type') | intersect(__awx_setup_own_types.results | map(attribute='id')) }}"
      loop: "{{ __awx_setup_templates.results + __awx_setup_deployments_templates.results }}"
      loop_control:
        label: "{{ item.item.name }}"
      when: item.item.playbook not in ['history.yml', 'fleet_report.yml']

    # The nodes are updated in place. AWX denies a waiting approval when its node is deleted.
    # A node without a parent starts at launch, without an approval. So a new node is empty until all links are made.
    - name: Create the workflows, with empty nodes
      awx.awx.workflow_job_template:
        name: "{{ item.name }}"
        description: "{{ item.description | default(omit) }}"
        organization: "{{ awx_setup_organization }}"
        inventory: "{{ item.inventory }}"
        survey_enabled: true
        survey_spec: "{{ lookup('ansible.builtin.file', 'surveys/' ~ item.survey ~ '.json') | from_json }}"
        # Otherwise a waiting approval would block every other deployment. The workflow for many deployments has no other.
        allow_simultaneous: "{{ item.survey != 'fleet' }}"
        # The report on many deployments expects all of them.
        ask_limit_on_launch: "{{ item.survey != 'fleet' }}"
        workflow_nodes: "{{ __identifiers | map('combine', {'unified_job_template': {'name': '', 'type': ''}}) | list }}"
      vars:
        __identifiers: "{{ item.nodes | map('dict2items') | map('selectattr', 'key', 'eq', 'identifier') | map('list') | map('items2dict') | list }}"
      loop: "{{ __awx_setup_workflows }}"
      loop_control:
        label: "{{ item.name }}"

    # The module replaces all links of one kind, and a node without a parent starts at launch. So the links that users have made are passed, too.
    - name: Link each node that has no parent
      awx.awx.workflow_job_template_node:
        workflow_job_template: "{{ item.0.name }}"
        organization: "{{ awx_setup_organization }}"
        identifier: "{{ item.1.after }}"
        success_nodes: "{{ __children if __link == 'success_nodes' else omit }}"
        always_nodes: "{{ __children if __link == 'always_nodes' else omit }}"
      vars:
        __link: "{{ item.1.link | default('success_nodes') }}"
        __of_the_workflow:
          workflow_job_template__name: "{{ item.0.name }}"
          workflow_job_template__organization__name: "{{ awx_setup_organization }}"
        __nodes: "{{ query('awx.awx.controller_api', 'workflow_job_template_nodes', query_params=__of_the_workflow, return_all=true) }}"
        __parent: "{{ __nodes | selectattr('identifier', 'eq', item.1.after) | first }}"
        __children: "{{ __nodes | selectattr('id', 'in', __parent[__link]) | map(attribute='identifier') | list + [item.1.identifier] }}"
        __linked: "{{ __nodes | map('dict2items') | flatten | selectattr('key', 'in', __awx_setup_links) | map(attribute='value') | flatten }}"
      loop: "{{ __awx_setup_workflows | subelements('nodes') | selectattr('1.after', 'defined') | list }}"
      loop_control:
        label: "{{ item.0.name }}: {{ item.1.identifier }}"
      when: item.1.identifier not in __nodes | selectattr('id', 'in', __linked) | map(attribute='identifier')

    # The module workflow_job_template would report a change in every run: it sends fields that an approval does not have.
    - name: Give each approval its text and timeout
      awx.awx.workflow_job_template_node:
        workflow_job_template: "{{ item.0.name }}"
        organization: "{{ awx_setup_organization }}"
        identifier: "{{ item.1.identifier }}"
        approval_node: "{{ item.1.unified_job_template | combine({'timeout': item.1.unified_job_template.timeout | int}) }}"
      loop: "{{ __awx_setup_workflows | subelements('nodes') | selectattr('1.unified_job_template.type', 'eq', 'workflow_approval') | list }}"
      loop_control:
        label: "{{ item.0.name }}: {{ item.1.identifier }}"

    # AWX takes an empty node for a failed one. The first node comes last, so nothing runs before the workflow is whole.
    - name: Give each other node its template
      awx.awx.workflow_job_template:
        name: "{{ item.name }}"
        organization: "{{ awx_setup_organization }}"
        workflow_nodes: "{{ item.nodes | rejectattr('unified_job_template.type', 'eq', 'workflow_approval') | reverse | list }}"
      loop: "{{ __awx_setup_workflows }}"
      loop_control:
        label: "{{ item.name }}"

    - name: Grant the teams their roles
      awx.awx.role:
        teams: ["{{ item.team }}"]
        role: "{{ item.role }}"
        workflows: "{{ item.workflows | default(omit) }}"
        job_templates: "{{ item.job_templates | default(omit) }}"
        lookup_organization: "{{ awx_setup_organization }}"
      loop: "{{ __awx_setup_roles | selectattr('team') | list }}"
      loop_control:
        label: "{{ item.team }}: {{ item.role }}"

    # This is no error, because the image may have the collection.
    - name: Warn that the project update has skipped the collection
      ansible.builtin.debug:
        msg: >-
          WARNING: the organization {{ awx_setup_organization }} has no Galaxy credential, so AWX has not installed collections/requirements.yml.
          Jobs find the collection only if their image has it. Add the credential Ansible Galaxy to the organization, and run setup.yml again.
      vars:
        __id: "{{ query('awx.awx.controller_api', 'organizations', query_params={'name': awx_setup_organization}) | map(attribute='id') | join }}"
      when:
        - __id | string | length > 0
        - query('awx.awx.controller_api', 'organizations/' ~ __id ~ '/galaxy_credentials') | length == 0

    - name: Warn about job templates that lack the credentials of the others
      ansible.builtin.debug:
        msg: >-
          WARNING: no credential for the servers is attached to {{ __without | join(', ') }}, though other job templates have one.
          Attach it there, or run setup.yml again with awx_setup_credentials.
      vars:
        __without: "{{ __awx_setup_logins | default({}) | dict2items | rejectattr('value') | map(attribute='key') | list }}"
      when: 0 < __without | length < __awx_setup_logins | default({}) | length
