# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The variables that are in no role's argument spec, in the same format.
redis_ha_master_name:
  description:
    - Name of the master in Sentinel, as in C(sentinel monitor mymaster ...).
  type: str
redis_ha_delegate_to:
  description:
    - The host that connects to the Sentinels and nodes. Set it to a bastion or a Redis host if the controller cannot
      reach them.
    - With a group or a list, the first host that is reachable and has redis-py is used. Hosts under maintenance are tried
      last. The controller's environment variables, such as passwords, are not passed to another host.
  type: raw
  default: localhost
redis_ha_run_once:
  description:
    - Whether the play's hosts all belong to one deployment. Set it to V(false) if they belong to several. Either way,
      a role runs once per deployment in each batch, not once per host.
  type: bool
  default: true
redis_ha_python_interpreter:
  description:
    - Path of the Python that runs the modules. It needs redis-py.
    - By default the controller uses the Python that runs Ansible, and other hosts use their inventory setting.
  type: str
redis_ha_address:
  description:
    - A host variable with the address under which Sentinel knows this host, or a list of such addresses.
    - Set it if that address is neither the host's inventory name nor its C(ansible_host), for example because SSH
      uses another network.
  type: raw
redis_ha_fail_on:
  description:
    - Which findings make the C(status) playbook fail with exit status 2. V(warning) includes critical findings.
    - With V(never), it fails only if it cannot run the checks, for example because no Sentinel is reachable.
  type: str
  choices: [never, critical, warning]
  default: never
redis_ha_required_variables:
  description:
    - Names of variables without which the run must not start. You do not normally set this yourself.
    - A printed failback command leaves out your own extra variables, because they may be secret. It lists them here,
      so that your hooks never run without them.
  type: list
  elements: str
fleet_hosts:
  description:
    - The group or host pattern whose hosts represent the deployments. Pass it with C(-e); the inventory cannot set it.
  type: str
  default: deployments
fleet_serial:
  description:
    - How many deployments the C(fleet) playbook takes in each batch, as in Ansible's C(serial). No further batch starts
      after a failure, so V(1,100%) tries one deployment first. Pass it with C(-e); the inventory cannot set it.
  type: raw
  default: 100%
