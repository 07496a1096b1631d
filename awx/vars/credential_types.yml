# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The modules read these environment variables themselves, so that no secret is ever among the variables of a job.
awx_setup_credential_types:
  - name: Redis and Valkey under Sentinel
    description: Users and passwords for Sentinels and data nodes
    inputs:
      fields:
        - {id: redis_username, type: string, label: User of the data nodes, help_text: Empty for a password alone}
        - {id: redis_password, type: string, label: Password of the data nodes, secret: true}
        - {id: sentinel_username, type: string, label: User of the Sentinels, help_text: Empty for a password alone}
        - {id: sentinel_password, type: string, label: Password of the Sentinels, secret: true}
        - {id: tls, type: boolean, label: Speak TLS to data nodes and Sentinels}
    injectors:
      env:
        REDIS_USERNAME: !unsafe "{{ redis_username }}"
        REDIS_PASSWORD: !unsafe "{{ redis_password }}"
        REDIS_SENTINEL_USERNAME: !unsafe "{{ sentinel_username }}"
        REDIS_SENTINEL_PASSWORD: !unsafe "{{ sentinel_password }}"
        REDIS_TLS: !unsafe "{{ tls }}"
  - name: Authorities of Redis and Valkey
    description: CA certificates to trust
    inputs:
      fields:
        - {id: ca_certs, type: string, label: CA certificates, multiline: true}
      required: [ca_certs]
    injectors:
      file:
        template.ca: !unsafe "{{ ca_certs }}"
      env:
        REDIS_CA_CERTS: !unsafe "{{ tower.filename.ca }}"
  - name: Client certificate for Redis and Valkey
    description: Certificate and key with which this side of a TLS connection shows who it is
    inputs:
      fields:
        - {id: client_cert, type: string, label: Certificate, multiline: true}
        - {id: client_key, type: string, label: Key, multiline: true, secret: true}
      required: [client_cert, client_key]
    injectors:
      file:
        template.cert: !unsafe "{{ client_cert }}"
        template.key: !unsafe "{{ client_key }}"
      env:
        REDIS_CLIENT_CERT_FILE: !unsafe "{{ tower.filename.cert }}"
        REDIS_CLIENT_KEY_FILE: !unsafe "{{ tower.filename.key }}"
  # An inventory source takes only one credential.
  - name: Inventory source for Redis and Valkey
    description: Users, passwords and certificates in one credential
    inputs:
      fields:
        - {id: redis_username, type: string, label: User of the data nodes, help_text: Empty for a password alone}
        - {id: redis_password, type: string, label: Password of the data nodes, secret: true}
        - {id: sentinel_username, type: string, label: User of the Sentinels, help_text: Empty for a password alone}
        - {id: sentinel_password, type: string, label: Password of the Sentinels, secret: true}
        - {id: tls, type: boolean, label: Use TLS for data nodes and Sentinels}
        - {id: ca_certs, type: string, label: CA certificates, multiline: true}
        - {id: client_cert, type: string, label: Client certificate, multiline: true}
        - {id: client_key, type: string, label: Client key, multiline: true, secret: true}
    injectors:
      file:
        template.ca: !unsafe "{{ ca_certs }}"
        template.cert: !unsafe "{{ client_cert }}"
        template.key: !unsafe "{{ client_key }}"
      env:
        REDIS_USERNAME: !unsafe "{{ redis_username }}"
        REDIS_PASSWORD: !unsafe "{{ redis_password }}"
        REDIS_SENTINEL_USERNAME: !unsafe "{{ sentinel_username }}"
        REDIS_SENTINEL_PASSWORD: !unsafe "{{ sentinel_password }}"
        REDIS_TLS: !unsafe "{{ tls }}"
        # AWX writes a file even for an empty field.
        REDIS_CA_CERTS: !unsafe "{{ tower.filename.ca if ca_certs else '' }}"
        REDIS_CLIENT_CERT_FILE: !unsafe "{{ tower.filename.cert if client_cert else '' }}"
        REDIS_CLIENT_KEY_FILE: !unsafe "{{ tower.filename.key if client_key else '' }}"
