# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: Write an HTML and a Markdown report on a switchover
    description:
      - Writes a report that you can attach to a change ticket, as a self-contained HTML file and a Markdown file on the
        controller. In check mode it reports the plan.
      - The other roles write their reports themselves, and follow settings such as O(report_directory). Include this
        role only if you call M(redis_ha.sentinel.failover) directly.
      - Those other roles also export C(redis_ha_report) for AWX, with the C(headline) and up to 32 KiB of C(markdown).
        This role alone does not.
      - Sets C(report_files) to the path of each file by its format, as in C(report_files.html).
      - Sets C(report_headline) to one sentence that says what happened.
    author:
      - The redis_ha.sentinel authors
    version_added: 1.0.0
    options:
      report_result:
        description:
          - The result of M(redis_ha.sentinel.failover), even if it failed.
          - An empty dictionary means that the module was not run, for example because the pre-check failed.
        type: dict
        required: true
      report_before:
        description:
          - The result of M(redis_ha.sentinel.health_check) from before the switchover, if you ran it.
        type: dict
      report_after:
        description:
          - The result of M(redis_ha.sentinel.health_check) from after the switchover, if you ran it.
        type: dict
      report_drill:
        description:
          - The C(drill_result) of the role P(redis_ha.sentinel.drill#role). The report then covers that automatic failover. O(report_result) is the failback,
            and is shown beside it.
        type: dict
      report_master_name:
        description:
          - Name of the master in Sentinel.
        type: str
        required: true
      report_failure:
        description:
          - An error outside the module, for example the message of one of your own tasks that prevented the failover. Empty if there was none.
        type: str
      report_title:
        description:
          - Title of the report, for example the number of the change. By default it is built from the master's name.
        type: str
      report_operator:
        description:
          - The operator's name. Defaults to the automation controller (AWX) user who started the job, or else the system user who runs Ansible.
        type: str
      report_job:
        description:
          - The job to show in the report. Defaults to the number and template of the automation controller job, if any.
        type: str
      report_directory:
        description:
          - Output directory on the controller. It is created if it does not exist. Relative to the directory in which Ansible was started.
        type: str
        default: ./reports
      report_name:
        description:
          - Name of the files, without an extension. By default it is built from the master's name and the time in UTC, and of the host's name if
            O(report_run_once) is false.
          - Characters other than letters, digits, dots, dashes and underscores are replaced. An existing file of that name is overwritten.
        type: str
      report_formats:
        description:
          - Which files to write.
        type: list
        elements: str
        choices: [html, markdown]
        default: [html, markdown]
      report_run_once:
        description:
          - Whether to write one report for all hosts of the play. Set it to V(false) where each host represents a
            separate failover.
        type: bool
        default: true
  fleet:
    short_description: Write one report on many deployments
    description:
      - Writes one report on many deployments, with a row for each master. P(redis_ha.sentinel.fleet#role) does this for
        you.
      - It also sets C(report_files) and C(report_headline), and prints a line for each master.
    author:
      - The redis_ha.sentinel authors
    version_added: 1.0.0
    options:
      report_fleet_entries:
        description:
          - The C(fleet_result) of each deployment.
        type: list
        elements: dict
        required: true
      report_fleet_expected:
        description:
          - Names of the deployments to cover. One without an entry is shown with no result.
        type: list
        elements: str
      report_title:
        description:
          - Title of the report, for example the number of the change. If empty, a general one.
        type: str
      report_operator:
        description:
          - The operator's name, as in the report on one failover.
        type: str
      report_job:
        description:
          - The job, as in the report on one failover.
        type: str
      report_directory:
        description:
          - Output directory on the controller. It is created if it does not exist.
        type: str
        default: ./reports
      report_name:
        description:
          - Name of the files, without an extension. If empty, C(fleet) and the time in UTC.
        type: str
      report_formats:
        description:
          - Which files to write.
        type: list
        elements: str
        choices: [html, markdown]
        default: [html, markdown]
