# gitlab-merge.yml, beside .gitlab-ci.yml: what the jobs of the shards have in common, and the job after them.
variables:
  XDG_CACHE_HOME: $CI_PROJECT_DIR/.cache

default:
  image: node:22-bookworm
  cache:
    key: { files: [package-lock.json], prefix: lab-images }
    paths: [.cache/lab/images/]
    policy: pull
  before_script:
    - npm ci
    # Ends the job if the containers of this runner are not privileged, and says so.
    - ./node_modules/.bin/lab doctor --fix

merge:
  # The stage after all others.
  stage: .post
  when: always
  # Nights have to follow each other: two at once would not know of each other.
  resource_group: lab-nights
  before_script:
    - npm ci
  cache:
    key: lab-nights
    paths: [nights/]
    when: always
  script:
    # The artifacts of all shards lie in lab-results, one over the other: every run has a folder of its own.
    - ./node_modules/.bin/lab report merge lab-results --out nights --reports night
  after_script:
    - ./node_modules/.bin/lab prune --out nights --older-than 60d --yes
  artifacts:
    when: always
    expire_in: 30 days
    paths: [night/]
    reports:
      junit: night/junit.xml
