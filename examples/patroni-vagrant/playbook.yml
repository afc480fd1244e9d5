- name: Set up the cluster and its client
  hosts: all
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    ansible_pipelining: true
    ansible_python_interpreter: /usr/bin/python3
    address: '{{ addresses[inventory_hostname] }}'
    is_server: '{{ inventory_hostname in groups.servers }}'
    server_packages: [patroni, python3-etcd, etcd-server, postgresql, curl]
    client_packages: [postgresql-client, perl]
    packages: '{{ server_packages if is_server else client_packages }}'
    # These passwords are for a lab only.
    passwords: { postgres: postgres-secret, replicator: replicator-secret, app: app-secret }

  tasks:
    - name: Check for missing packages
      ansible.builtin.command: dpkg-query --status {{ packages | join(' ') }}
      register: installed
      changed_when: false
      failed_when: false

    - name: Install the packages without starting their services
      ansible.builtin.apt:
        name: '{{ packages }}'
        update_cache: true
        policy_rc_d: 101
      when: installed.rc != 0

    - name: Remove Debian's default cluster, which would take port 5432
      ansible.builtin.command:
        cmd: pg_dropcluster --stop 15 main
        removes: /etc/postgresql/15/main
      when: is_server and installed.rc != 0

    # This also removes Vagrant's line that maps the machine's own name to 127.0.x.1.
    - name: Write /etc/hosts
      ansible.builtin.template: { src: hosts.j2, dest: /etc/hosts, mode: '644' }

    # In a partition, lab also writes from the server that is cut off.
    - name: Store the password of the user app
      ansible.builtin.copy:
        content: "*:*:*:app:{{ passwords.app }}\n"
        dest: /home/vagrant/.pgpass
        owner: vagrant
        mode: '600'

    - name: Set up the servers
      when: is_server
      block:
        - name: Configure etcd
          ansible.builtin.template: { src: etcd.j2, dest: /etc/default/etcd, mode: '644' }
          register: etcd_config

        - name: Configure Patroni
          ansible.builtin.template:
            src: patroni.yml.j2
            dest: /etc/patroni/config.yml
            owner: postgres
            mode: '600'
          register: patroni_config

        - name: Start etcd
          ansible.builtin.systemd:
            name: etcd
            enabled: true
            state: "{{ 'restarted' if etcd_config.changed else 'started' }}"

        - name: Start Patroni
          ansible.builtin.systemd:
            name: patroni
            enabled: true
            state: "{{ 'reloaded' if patroni_config.changed else 'started' }}"

    - name: Set up the client
      when: not is_server
      block:
        # Patroni answers with 503 until the cluster exists.
        - name: Set the replication mode
          ansible.builtin.uri:
            url: http://{{ groups.servers | first }}:8008/config
            method: PATCH
            body_format: json
            body: { synchronous_mode: '{{ synchronous }}', synchronous_mode_strict: '{{ synchronous }}' }
          register: answer
          until: answer.status == 200
          retries: 30
          delay: 10

        - name: Wait for a leader with two streaming replicas
          ansible.builtin.command: >-
            psql postgres://postgres@{{ groups.servers | join(',') }}/shop?target_session_attrs=read-write -Atc
            "SELECT sync_state FROM pg_stat_replication WHERE state = 'streaming' ORDER BY 1"
          environment:
            PGPASSWORD: '{{ passwords.postgres }}'
          register: replicas
          until: replicas.stdout_lines == ['async', 'sync' if synchronous else 'async']
          retries: 60
          delay: 5
          changed_when: false
