# Asks OCF agents which parameters they know, and whether they accept those of a resource.

# The agents look for programs, interfaces and DRBD's module before they look at their parameters. Here they find all of them.
os.mkdir('/tmp/bin')
for name, command in {'which': 'command -v "$1" || echo /usr/bin/true', 'ip': 'true', 'modinfo': 'echo 9.0.0'}.items():
    write(f'/tmp/bin/{name}', f'#!/bin/sh\n{command}\n')
    os.chmod(f'/tmp/bin/{name}', 0o755)
os.environ.update(PATH=f"/tmp/bin:{os.environ['PATH']}", OCF_RESOURCE_INSTANCE='lab', OCF_RESKEY_crm_feature_set='3.16.2')


def call(agent, action, values):
    _, provider, name = agent.split(':')
    end = run('timeout', '--signal=KILL', '20', f'/usr/lib/ocf/resource.d/{provider}/{name}', action, OCF_RESOURCE_TYPE=name,
              **{f'OCF_RESKEY_{key}': value for key, value in values.items()})
    if end.returncode in (-9, 137):
        raise TimeoutError(f'{agent} did not finish {action} within 20 s')
    return end


def parameters(agent):
    found = re.fullmatch(r'ocf:([\w-]+):(\w[\w.-]*)', agent)
    if not found or not os.access(f'/usr/lib/ocf/resource.d/{found[1]}/{found[2]}', os.X_OK):
        return None
    listed = re.findall(r'<parameter\s+name="([^"]+)"([^>]*)', call(agent, 'meta-data', {}).stdout)
    return {name: 'required="1"' in rest for name, rest in listed}


# The exit codes 2 and 6 mean that the parameters are wrong.
def refusal(agent, action, values):
    end = call(agent, action, values)
    said = re.findall(r'(?:ocf-exit-reason:|ERROR: )(.+)', end.stderr)
    return said[0].strip() if said and end.returncode in (2, 6) else None


# Some agents check more at a start than in validate-all, and some less, so the start decides. Without a network and privileges it
# can change nothing. Most agents also refuse what the sandbox lacks, so their refusal counts only if a required parameter causes it.
def judge(resource):
    agent, values = resource['agent'], resource['values']
    if known[agent] is None:
        return None
    if not resource['needsNoServer']:
        missing = {name: '1' for name, is_required in known[agent].items() if is_required and name not in values}
        said = missing and refusal(agent, 'validate-all', values)
        if not said or said == refusal(agent, 'validate-all', {**values, **missing}):
            return None
    return refusal(agent, 'start', values)


def judge_in_time(resource):
    try:
        return judge(resource)
    except TimeoutError:
        return False


with ThreadPoolExecutor(4) as pool:
    agents = sorted({each['agent'] for each in request})
    known = dict(zip(agents, pool.map(parameters, agents)))
    answer({'parameters': {agent: names and list(names) for agent, names in known.items()}, 'refusals': list(pool.map(judge_in_time, request))})
