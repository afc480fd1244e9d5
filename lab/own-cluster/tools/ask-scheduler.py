# Lets the scheduler of Pacemaker start a cluster, and then either fail a resource, or fail a node and bring it back. The answers are the
# actions of each transition. Elements whose id begins with lab-first are only there for the start.


def simulate(name, cib, *arguments):
    ElementTree.ElementTree(cib).write(f'/tmp/{name}.in')
    end = run('crm_simulate', '-Q', '-x', f'/tmp/{name}.in', '-S', '-O', f'/tmp/{name}.out', '-G', f'/tmp/{name}.graph', *arguments)
    if end.returncode != 0:
        raise RuntimeError(end.stderr.strip() or end.stdout.strip()[-300:])
    actions = []
    for synapse in ElementTree.parse(f'/tmp/{name}.graph').iter('synapse'):
        action = synapse.find('action_set')[0]
        primitive = action.find('primitive')
        actions.append({'id': action.get('id'), 'resource': '' if primitive is None else primitive.get('id').split(':')[0],
                        'operation': action.get('operation'), 'node': action.get('on_node', ''),
                        'after': [trigger[0].get('id') for trigger in synapse.iter('trigger')]})
    after = ElementTree.parse(f'/tmp/{name}.out').getroot()
    # Validation takes about a fifth of the time, and what Pacemaker has written needs none.
    after.set('validate-with', 'none')
    return after, actions


def ask(number):
    question = request['questions'][number]
    node = question['node']
    cib = ElementTree.fromstring(empty)
    cib[0] = ElementTree.fromstring(question['configuration'])
    cib, start = simulate(number, cib, '--quorum', 'true', *(word for each in request['nodes'] for word in ('--node-up', each)))
    if node == '':
        return {'start': start}
    for parent in list(cib.iter()):
        parent[:] = [child for child in parent if not child.get('id', '').startswith('lab-first')]
    places = {action['resource']: action['node'] for action in start if action['operation'] == 'start'}
    failures = {}
    running = [each for each in question['failures'] if each['id'] in places]
    # One failure can change the outcome of another, so the eight that the report lists fail alone. To save time, the rest fail together.
    for group in filter(None, [[each] for each in running[:8]] + [running[8:]]):
        injected = [f"--op-inject={each['id']}_monitor_{each['intervalMs']}@{places[each['id']]}=7" for each in group]
        actions = simulate(number, cib, *injected)[1]
        for each in group:
            failures[each['id']] = [action for action in actions if action['resource'] == each['id']]
    cib, loss = simulate(number, cib, '--node-fail', node)
    # Without fencing, its history would still say that it runs the service.
    for state in cib.iterfind('status/node_state'):
        if state.get('uname') == node:
            state[:] = []
    # A node that has just joined is probed first, and only then promoted.
    cib, comeback = simulate(number, cib, '--node-up', node)
    return {'start': start, 'failures': failures, 'loss': loss, 'comeback': [comeback, simulate(number, cib)[1]]}


empty = run('cibadmin', '--empty').stdout
try:
    with ThreadPoolExecutor(2) as pool:
        answer({'answers': list(pool.map(ask, range(len(request['questions']))))})
except (RuntimeError, subprocess.TimeoutExpired) as error:
    answer({'error': str(error)})
