# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: report
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 1.0.0
  short_description: Render the report on a switchover as HTML and Markdown
  description:
    - Turns what M(redis_ha.sentinel.failover) returned into a report that a change ticket can carry.
      The role P(redis_ha.sentinel.report#role) writes it to files.
    - Uses a fixed list of fields from the result, none of which is secret, and escapes them. The HTML is one
      self-contained page without scripts.
  positional: _input
  options:
    _input:
      description:
        - The result of M(redis_ha.sentinel.failover), even if it failed. An empty dictionary says that it was not run.
      type: dict
      required: true
    before:
      description:
        - The result of M(redis_ha.sentinel.health_check) from before the switchover.
      type: dict
      default: {}
    after:
      description:
        - The result of M(redis_ha.sentinel.health_check) from after the switchover.
      type: dict
      default: {}
    master_name:
      description:
        - Name of the master in Sentinel. By default it is taken from the events in the result.
      type: str
      default: ""
    failure:
      description:
        - An error outside the module, for example the message of one of your own tasks that prevented the failover.
      type: str
      default: ""
    operator:
      description:
        - The operator's name to show in the report.
      type: str
      default: ""
    job:
      description:
        - The automation controller job to show in the report.
      type: str
      default: ""
    drill:
      description:
        - The C(drill_result) of the role P(redis_ha.sentinel.drill#role). The report then covers that automatic
          failover. O(_input) is the failback, and is shown beside it.
      type: dict
      default: {}
    title:
      description:
        - Title of the report. By default it is built from the master's name.
      type: str
      default: ""
    made_at:
      description:
        - The creation time to show in the report.
      type: str
      default: ""

EXAMPLES: |
  - name: Show what happened in one sentence
    ansible.builtin.debug:
      msg: "{{ (result | redis_ha.sentinel.report).headline }}"

RETURN:
  _value:
    description: The report.
    type: dict
    contains:
      master_name:
        description: Name of the master; empty if it is not known.
        type: str
      headline:
        description: What happened, in one sentence.
        type: str
      html:
        description: The report as an HTML page.
        type: str
      markdown:
        description: The report as Markdown, with Mermaid diagrams.
        type: str
