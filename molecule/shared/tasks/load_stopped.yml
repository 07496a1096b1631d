# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Ends the writing, reads everything back from load_master (host:port), and sees that no acknowledged write is missing.
# Wants: load_name (a name for the figures). Optionally load_longest_gap_s (how long writes may have stood still, on an idle machine), and load_moves
# (what the module failover returned meanwhile).
# Leaves what became of the writes in the variable `recording`.
---
- name: End the writing, and read everything back
  ansible.builtin.raw: "{{ load_program }} end {{ load.stdout | trim }} {{ load_master }} {{ load_name | quote }}"
  register: load_end
  changed_when: false
  delegate_to: localhost
  vars:
    ansible_connection: local

- name: Read what became of the writes
  ansible.builtin.set_fact:
    recording: "{{ load_end.stdout | from_json }}"

- name: Every acknowledged write is there
  ansible.builtin.assert:
    that:
      - recording.writes_lost == 0
      - recording.denied_but_present == 0
      # lab.clients.write_load waits for ten writes of each writer at the beginning, and for ten more at the end.
      - recording.writes_acknowledged >= 20 * load_writers | default(4) | int
      - recording.resynchronizations.unread == []
      - not recording.timed_out
      - recording.longest_gap_s < recording.slowdown_factor * load_longest_gap_s | default(60)
    fail_msg: "{{ recording | to_json }}"
    quiet: true

- name: Each move shows that nothing is lost, and no replica had to read everything again
  ansible.builtin.assert:
    that:
      - unproven | rejectattr('lossless_reason', 'search', of_a_second_master) == []
      - recording.resynchronizations.full <= announced | length + 2 * with_two_histories | length
    fail_msg: "{{ {'unproven': unproven, 'recording': recording} | to_json }}"
    quiet: true
  vars:
    # On a busy host the leading Sentinel may have promoted another replica, too. The run makes that one a replica again, and says so.
    unproven: "{{ load_moves | rejectattr('lossless') }}"
    announced: "{{ load_moves | map(attribute='notes') | flatten | select('search', 'demoted it, and may need a full resync|full resync: its offset grew') }}"
    # If Sentinel makes it a replica, the result has no such note. Its history is thrown away, on the node that had followed it, too.
    with_two_histories: "{{ unproven | selectattr('lossless_reason', 'search', 'was a master too') }}"
  when: load_moves is defined
