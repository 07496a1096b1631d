# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Generated. Edit meta/argument_specs.yml, and run make generate.
report_before: {}
report_after: {}
report_drill: {}
report_failure: ""
report_title: ""
report_operator: ""
report_job: ""
report_directory: "./reports"
report_name: ""
report_formats: ["html", "markdown"]
report_run_once: true
