# Sets up registrars, users, reserved names and query rules. It removes nothing.
# Run it on a node, or set NAMINGO_ENDPOINT and NAMINGO_ADMIN_CERT_DIR.
- name: Set up the registry
  hosts: localhost
  gather_facts: false

  vars:
    registrars:
      - { id: kelp, name: Kelp Ltd, networks: [192.0.2.0/24] }
    users:
      - { name: max, role: support, options: [--email, max@registry.example] }
      - { name: olga, role: owner, options: [--email, olga@kelp.example, --registrar, kelp] }
    reservations:
      - { tld: example, labels: [nic, www], note: for the registry }
    query_rules:
      - { network: 198.51.100.0/24, options: [--block], reason: scraper }

    admin: "{{ ['namingo-admin', '--json'] + (['--dry-run'] if ansible_check_mode else []) }}"

  # `raw` starts no Python for each item, and so takes half the time of `command`. Keep `quote`, because it uses a shell.
  tasks:
    - name: Update registrars
      ansible.builtin.raw: "{{ (admin + ['registrar', 'update', item.id, '--name', item.name, '--allow-from'] + item.networks) | map('quote') | join(' ') }}"
      loop: "{{ registrars }}"
      vars: { missing: not_found }
      <<: &staff_command
        check_mode: false
        register: result
        # Status 4: it waits for a second user's approval.
        failed_when: >-
          result.rc not in [0, 4] and not (missing is defined and missing in result.stderr)
          and not awaits_registrar | default(false)
        changed_when: >-
          result.rc in [0, 4] and '"unchanged": true' not in result.stdout + result.stderr
          or awaits_registrar | default(false)

    # The generated EPP password is not shown. The registrar's owner sets one in the control panel.
    - name: Create the missing registrars
      ansible.builtin.raw: "{{ (admin + ['registrar', 'create', item.id, '--name', item.name, '--allow-from'] + item.networks) | map('quote') | join(' ') }}"
      loop: "{{ result.results | selectattr('rc', 'eq', 1) | map(attribute='item') | list }}"
      no_log: true
      <<: *staff_command

    - name: Update users
      ansible.builtin.raw: "{{ (admin + ['user', 'update', item.name, '--role', item.role]) | map('quote') | join(' ') }}"
      loop: "{{ users }}"
      vars: { missing: person_unknown }
      <<: *staff_command

    - name: Invite the missing users
      ansible.builtin.raw: "{{ (admin + ['user', 'invite', item.name, '--role', item.role] + item.options) | map('quote') | join(' ') }}"
      loop: "{{ result.results | selectattr('rc', 'eq', 1) | map(attribute='item') | list }}"
      vars:
        # `--check` has not created the registrar of this user.
        awaits_registrar: >-
          {{ ansible_check_mode and 'not_found' in result.stderr
             and registrars | selectattr('id', 'in', item.options) | list | length > 0 }}
      no_log: true
      <<: *staff_command

    - name: Reserve names
      ansible.builtin.raw: "{{ (admin + ['tld', 'reserve', item.tld, '--note', item.note] + item.labels) | map('quote') | join(' ') }}"
      loop: "{{ reservations }}"
      <<: *staff_command

    - name: Add query rules
      ansible.builtin.raw: "{{ (admin + ['query-rule', 'add', item.network, '--reason', item.reason] + item.options) | map('quote') | join(' ') }}"
      loop: "{{ query_rules }}"
      <<: *staff_command
