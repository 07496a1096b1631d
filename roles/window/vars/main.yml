# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
__window_review: "{{ __window | redis_ha.sentinel.decide('approval', __window_confirmed) }}"
# A role that changes something before it asks says so in __window_changes_so_far.
__window_so_far: "{{ __window_changes_so_far | default('Nothing was changed.', true) }}"
