# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lookup through which the roles give the options of the connection to the modules."""

from __future__ import annotations

PLAY = """
- hosts: localhost
  gather_facts: false
  vars:
    second: "b:26379"
    redis_ha_sentinels: ["a:26379", "{{ second }}"]
    redis_ha_sentinel_username: !unsafe "{{ no template }}"
    redis_ha_redis_username: 2024-01-31
    redis_ha_ca_certs: "{{ omit }}"
    redis_ha_client_key_file: ""
    redis_ha_address_map: {}
    redis_ha_tls: false
  tasks:
    - name: Show them
      ansible.builtin.debug:
        msg: "{{ lookup('redis_ha.sentinel.connection_options') }}"
    - name: No default stands in for what cannot be evaluated
      ansible.builtin.debug:
        msg: "{{ lookup('redis_ha.sentinel.connection_options') }}"
      vars:
        redis_ha_sentinels: "{{ not_defined }}"
"""


def test_connection_options_lookup_omits_unset_values_and_preserves_strings(workspace, tmp_path):
    (tmp_path / "show.yml").write_text(PLAY)
    run = workspace.run("show.yml", {}, project=tmp_path)
    assert "redis_ha_sentinels is set, but 'not_defined' in it is undefined" in run.message
    assert run.result("Show them")["msg"] == {
        "sentinels": ["a:26379", "b:26379"],
        "sentinel_username": "{{ no template }}",
        "redis_username": "2024-01-31",
        "tls": False,
    }
