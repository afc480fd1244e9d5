# .github/workflows/nightly.yml; docs/guides/nightly.md explains it.
# If lab comes from Git, npm 12 needs the line allow-git=root in the .npmrc of your repository.
name: nightly
on:
  schedule:
    - cron: '30 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: nightly

jobs:
  plan:
    runs-on: ubuntu-24.04
    outputs:
      matrix: ${{ steps.list.outputs.matrix }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: '26'
      - run: npm ci
      # Each build of the system image gives slightly different figures, so all jobs share one cached image (0.6 GB).
      - uses: actions/cache@v5
        with:
          path: ~/.cache/lab/images
          key: lab-images-${{ hashFiles('package-lock.json') }}
      - run: sudo env "PATH=$PATH" ./node_modules/.bin/lab doctor --fix
      # Allow user namespaces, which lab needs to build its system image.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: ./node_modules/.bin/lab image system
      - id: list
        run: |
          matrix="$(./node_modules/.bin/lab nightly --list --format github --shards 4 --budget 4h --provider qemu)"
          echo "matrix=$matrix" >> "$GITHUB_OUTPUT"

  shard:
    needs: plan
    name: nightly ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix: ${{ fromJSON(needs.plan.outputs.matrix) }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: '26'
      - run: npm ci
      - run: sudo env "PATH=$PATH" ./node_modules/.bin/lab doctor --fix
      # Allow user namespaces, which lab needs to build the image for twins, and let this user open /dev/kvm.
      - run: |
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
          echo 'KERNEL=="kvm", MODE="0666"' | sudo tee /etc/udev/rules.d/99-kvm.rules
          sudo udevadm control --reload
          sudo udevadm trigger --settle --name-match=kvm || echo '::warning::This runner has no KVM. The machines are emulated, which is much slower.'
      - run: ./node_modules/.bin/lab doctor
      - uses: actions/cache/restore@v5
        with:
          path: ~/.cache/lab/images
          key: lab-images-${{ hashFiles('package-lock.json') }}
      # Ignore the exit codes 1 and 2 of a shard, because the merge job gives the verdict. Any other error fails this job.
      - run: ./node_modules/.bin/lab nightly ${{ matrix.args }} --out shards/${{ matrix.shard }} || test $? -le 2
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: shard-${{ matrix.shard }}
          # Upload the parent folder, so that the artifact contains a folder for its shard. GitHub only adds one if there are several artifacts.
          path: shards/
          if-no-files-found: error

  night:
    needs: shard
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: '26'
      - run: npm ci
      - uses: actions/cache/restore@v5
        with:
          path: lab-results
          key: lab-results-${{ github.run_id }}
          restore-keys: lab-results-
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: shards
          merge-multiple: true
      - run: ./node_modules/.bin/lab report merge shards/* --out lab-results --reports night
      - if: ${{ !cancelled() }}
        run: cat night/night.md >> "$GITHUB_STEP_SUMMARY"
      - if: ${{ !cancelled() }}
        run: ./node_modules/.bin/lab prune --out lab-results --older-than 60d --yes
      - if: ${{ !cancelled() }}
        uses: actions/cache/save@v5
        with:
          path: lab-results
          key: lab-results-${{ github.run_id }}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: night
          path: |
            night/
            lab-results/*/report.html
