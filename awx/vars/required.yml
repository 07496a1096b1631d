# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The objects that setup.yml is given by name, and looks up before it changes anything. A name that the run does not use is left out.
__awx_setup_required:
  - {kind: organization, endpoint: organizations, names: ["{{ awx_setup_organization }}"]}
  - kind: team
    endpoint: teams
    names: ["{{ awx_setup_operators_team }}", "{{ awx_setup_approvers_team }}"]
    filter: {organization__name: "{{ awx_setup_organization }}"}
  # The run itself creates the inventory awx_setup_name.
  - kind: inventory
    endpoint: inventories
    names: "{{ [awx_setup_hosts_inventory, awx_setup_deployments_inventory] | reject('eq', awx_setup_name) | list }}"
  - kind: credential
    endpoint: credentials
    names: ["{{ awx_setup_project_credential }}", "{{ awx_setup_image_credential if awx_setup_image else '' }}"]
  - kind: credential
    endpoint: credentials
    names: "{{ (awx_setup_credentials + (awx_setup_hosts_credentials if awx_setup_hosts_inventory else [])) | unique | list }}"
    is_attached: true

# The modules also take these in place of a name, and resolve them by themselves.
__awx_setup_id_or_named_url: ^[0-9]+$|[+][+]

# A job template may have several vault credentials, but only one of any other type.
__awx_setup_attached_by_type: >-
  {{ __awx_setup_found | default([]) | selectattr('is_attached', 'defined') | map(attribute='objects') | select | map('first')
     | rejectattr('kind', 'eq', 'vault') | groupby('credential_type') | map('last') | list }}

__awx_setup_faults: >-
  {% for it in __awx_setup_found | default([]) if not it.objects -%}
  {{ 'The organization ' ~ awx_setup_organization if it.filter is defined else 'AWX' }} has no {{ it.kind }} {{ it.name }} that you may see.
  Create it, or correct the name.
  {% endfor -%}
  {% for it in __awx_setup_found | default([]) if it.objects | length > 1 -%}
  AWX has more than one {{ it.kind }} named {{ it.name }}. Rename one.
  {% endfor -%}
  {% for alike in __awx_setup_attached_by_type if alike | length > 1 -%}
  The credentials {{ alike | map(attribute='name') | join(' and ') }} have the same type, and a job template takes only one of each.
  {% endfor %}
