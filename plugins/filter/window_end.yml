# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: window_end
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] The last lines of a run that may move many masters'
  description:
    - Adds to the verdict where the report is, and what could not be written.
  positional: _input, files, report, history, folder
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description: The verdict.
      type: dict
      required: true
    files:
      description: The files of the report.
      type: dict
      required: true
    report:
      description: The result of the task that could not write the report.
      type: dict
      required: true
    history:
      description: The result of the task that writes the history.
      type: dict
      required: true
    folder:
      description: The folder for reports.
      type: str
      required: true

EXAMPLES: |
  - name: Show it
    ansible.builtin.debug:
      msg: "{{ verdict | redis_ha.sentinel.window_end(report_files, {}, {}, '') }}"

RETURN:
  _value:
    description: The C(lines), and the C(failure), which is empty if all is well.
    type: dict
