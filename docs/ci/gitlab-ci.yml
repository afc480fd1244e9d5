# .gitlab-ci.yml, for a pipeline schedule; docs/guides/nightly.md explains it.
# If lab comes from Git, npm 12 needs the line allow-git=root in the .npmrc of your repository.
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
    - if: $CI_PIPELINE_SOURCE == "web"

stages: [plan, night]

plan:
  stage: plan
  image: node:26-bookworm
  # GitLab caches only what is inside the project.
  variables:
    XDG_CACHE_HOME: $CI_PROJECT_DIR/.cache
  # Each build of the system image gives slightly different figures, so all jobs share one cached image.
  cache:
    key: { files: [package-lock.json], prefix: lab-images }
    paths: [.cache/lab/images/]
  script:
    - npm ci
    - ./node_modules/.bin/lab image system
    # GitLab.com ends a job after 3 hours. This budget leaves one hour to install packages, finish the last run and upload the results.
    - ./node_modules/.bin/lab nightly --list --format gitlab --shards 4 --budget 2h --provider qemu > shards.yml
    - |
      printf 'include:\n  - local: gitlab-merge.yml\n' >> shards.yml
  artifacts:
    paths: [shards.yml]

# A child pipeline runs the shards, and then merges their results.
night:
  stage: night
  trigger:
    include:
      - artifact: shards.yml
        job: plan
    strategy: depend
