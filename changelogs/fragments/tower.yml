---
removed_features:
  - The roles no longer read ``tower_*`` variables. AWX, Tower and Automation Platform all set ``awx_*`` too.
