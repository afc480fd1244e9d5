# .gitlab-ci.yml, for a pipeline schedule; docs/nightly.md explains it.
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
    - if: $CI_PIPELINE_SOURCE == "web"

stages: [plan, night]

plan:
  stage: plan
  image: node:22-bookworm
  # GitLab caches only what is inside the project.
  variables:
    XDG_CACHE_HOME: $CI_PROJECT_DIR/.cache
  # Each build of the system image gives slightly other figures, so all parts and nights get this one.
  cache:
    key: { files: [package-lock.json], prefix: lab-images }
    paths: [.cache/lab/images/]
  script:
    - npm ci
    - ./node_modules/.bin/lab image system
    # GitLab.com ends a job after 3 hours; this budget leaves one for the last run, the packages and the upload.
    - ./node_modules/.bin/lab nightly --list --format gitlab --shards 4 --budget 2h --provider qemu > shards.yml
    - |
      printf 'include:\n  - local: gitlab-merge.yml\n' >> shards.yml
  artifacts:
    paths: [shards.yml]

# The jobs of the shards, and the one that makes a night of them, in a child pipeline.
night:
  stage: night
  trigger:
    include:
      - artifact: shards.yml
        job: plan
    strategy: depend
