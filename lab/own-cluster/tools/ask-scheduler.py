# Lets the scheduler of Pacemaker start a cluster, and then either fail a resource, or fail a node and bring it back. The answers are the
# actions of each transition. Elements whose id begins with lab-first are only there for the start.
#
# crm_simulate only plans here. If it also carried the actions out, it would copy the whole CIB for each of them, so `record` does that.
import copy
import graphlib
import hashlib
import time


def crm_simulate(name, cib, *arguments):
    ElementTree.ElementTree(cib).write(f'/tmp/{name}.in')
    end = run('crm_simulate', '-Q', '-x', f'/tmp/{name}.in', '-G', f'/tmp/{name}.graph', *arguments)
    if end.returncode != 0:
        raise RuntimeError(end.stderr.strip() or end.stdout.strip()[-300:])


# Returns the actions of the next transition, and their elements in an order in which they can run.
def plan(name, cib, *arguments):
    crm_simulate(name, cib, '-R', *arguments)
    actions, elements = [], {}
    for synapse in ElementTree.parse(f'/tmp/{name}.graph').iter('synapse'):
        action = synapse.find('action_set')[0]
        primitive = action.find('primitive')
        elements[action.get('id')] = action
        actions.append({'id': action.get('id'), 'resource': '' if primitive is None else primitive.get('id').split(':')[0],
                        'operation': action.get('operation'), 'node': action.get('on_node', ''),
                        'after': [trigger[0].get('id') for trigger in synapse.iter('trigger')]})
    try:
        order = graphlib.TopologicalSorter({each['id']: each['after'] for each in actions}).static_order()
        return actions, [elements[each] for each in order]
    except (graphlib.CycleError, KeyError):
        # Some actions can never run. Pacemaker says what that means.
        crm_simulate(name, cib, '-S', *arguments)
        raise RuntimeError('its actions wait for each other') from None


def child(parent, tag, id, **attributes):
    found = next((each for each in parent.iterfind(tag) if each.get('id') == id), None)
    return ElementTree.SubElement(parent, tag, id=id, **attributes) if found is None else found


def state_of(cib, node):
    uuid = next((each.get('id') for each in cib.iterfind('configuration/nodes/node') if each.get('uname') == node), node)
    return child(cib.find('status'), 'node_state', uuid, uname=node)


def set_membership(cib, node, is_up):
    join = 'member' if is_up else 'down'
    state_of(cib, node).attrib.update(in_ccm=str(is_up).lower(), crmd='online' if is_up else 'offline', join=join, expected=join)


# Returns the hash by which Pacemaker notices changed parameters, as pcmk__filter_op_for_digest and calculate_operation_digest do.
def digest_of(values, is_recurring):
    ignored = re.compile(r'CRM_meta|(id|crm_feature_set|op-digest|on_node|on_node_uuid|pcmk_external_ip)$')
    kept = sorted(name for name in values if not ignored.match(name) or (is_recurring and name == 'CRM_meta_timeout'))
    text = ''.join(f' {name}="{values[name]}"' for name in kept)
    return hashlib.md5(f' <parameters{text}/>\n'.encode(), usedforsecurity=False).hexdigest()


# Adds a successful operation to the history of its resource.
def record_operation(history, action, call):
    operation, values = action.get('operation'), action.find('attributes').attrib
    interval, code = values.get('CRM_meta_interval', '0'), values.get('CRM_meta_op_target_rc', '0')
    resource = history.get('id')
    if operation == 'cancel':
        history[:] = [each for each in history if each.get('interval') != interval]
        return
    operation = 'start' if operation.startswith('reload') else operation
    key = f'{resource}_{operation}_{interval}'
    transition = f'{call}:-1:{code}:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx'
    child(history, 'lrm_rsc_op', f'{resource}_last_0' if interval == '0' else key).attrib.update({
        'operation': operation, 'operation_key': key, 'interval': interval, 'call-id': str(call), 'rc-code': code, 'op-status': '0',
        'transition-key': transition, 'transition-magic': f'0:{code};{transition}', 'last-rc-change': str(int(time.time())),
        'crm_feature_set': values.get('crm_feature_set', ''), 'op-digest': digest_of(values, interval != '0'),
        **{name: values[f'CRM_meta_{name}'] for name in ('migrate_source', 'migrate_target') if f'CRM_meta_{name}' in values}})


# Changes the status as if all actions had succeeded.
def record(cib, elements):
    calls = max((int(each.get('call-id')) for each in cib.iter('lrm_rsc_op')), default=0)
    histories = {}
    for call, action in enumerate(elements, calls + 1):
        node, operation = action.get('on_node'), action.get('operation')
        if operation == 'stonith' and action.tag == 'crm_event' and action.find('attributes').get('CRM_meta_stonith_action') != 'on':
            set_membership(cib, node, False)
            state_of(cib, node)[:] = []
        if action.tag != 'rsc_op' or operation in ('notify', 'delete', 'meta-data'):
            continue
        agent = {name: value for name, value in action.find('primitive').attrib.items() if name != 'long-id'}
        if (node, agent['id']) not in histories:
            state = state_of(cib, node)
            lrm = child(state, 'lrm', state.get('id'))
            resources = lrm[0] if len(lrm) else ElementTree.SubElement(lrm, 'lrm_resources')
            histories[node, agent['id']] = child(resources, 'lrm_resource', **agent)
        record_operation(histories[node, agent['id']], action, call)


# Lets a monitor find its resource stopped, as --op-inject does.
def fail_monitor(state, resource, interval):
    history = next(each for each in state.iter('lrm_resource') if each.get('id').split(':')[0] == resource)
    monitor = next((each for each in history if each.get('interval') == str(interval)), history[0])
    call = max(int(each.get('call-id')) for each in history) + 1
    result = {**monitor.attrib, 'operation': 'monitor', 'operation_key': f'{resource}_monitor_{interval}', 'interval': str(interval),
              'call-id': str(call), 'rc-code': '7', 'transition-magic': f"0:7;{monitor.get('transition-key')}"}
    for name in (f'{resource}_last_failure_0', result['operation_key']):
        child(history, 'lrm_rsc_op', name).attrib.update({**result, 'id': name})
    uuid = state.get('id')
    attributes = child(child(state, 'transient_attributes', uuid), 'instance_attributes', f'status-{uuid}')
    for prefix, value in (('fail-count', 1), ('last-failure', int(time.time()))):
        name = f'{prefix}-{resource}#monitor_{interval}'
        ElementTree.SubElement(attributes, 'nvpair', id=f'status-{uuid}-{prefix}-{resource}', name=name, value=str(value))


def after_failures(name, cib, monitors):
    # --op-inject also copies the CIB for each failure.
    if len(monitors) <= 8:
        return plan(name, cib, *(f'--op-inject={resource}_monitor_{interval}@{node}=7' for resource, interval, node in monitors))[0]
    failed = copy.deepcopy(cib)
    for resource, interval, node in monitors:
        fail_monitor(state_of(failed, node), resource, interval)
    return plan(name, failed)[0]


def carry_out(name, cib):
    actions, elements = plan(name, cib)
    record(cib, elements)
    # What has been validated once needs no validation again.
    cib.set('validate-with', 'none')
    return actions


def ask(number):
    question = request['questions'][number]
    node = question['node']
    cib = ElementTree.fromstring(empty)
    cib[0] = ElementTree.fromstring(question['configuration'])
    # The digests would depend on how Pacemaker escapes these characters, which mean nothing to the scheduler.
    for pair in cib.iterfind('configuration/resources//instance_attributes/nvpair[@value]'):
        pair.set('value', re.sub(r'''[^ -~]|[<>&"']''', '_', pair.get('value')))
    cib.set('have-quorum', '1')
    for each in request['nodes']:
        set_membership(cib, each, True)
    start = carry_out(number, cib)
    if node == '':
        return {'start': start}
    for parent in list(cib.iter()):
        parent[:] = [each for each in parent if not each.get('id', '').startswith('lab-first')]
    places = {action['resource']: action['node'] for action in start if action['operation'] == 'start'}
    failures = {}
    running = [each for each in question['failures'] if each['id'] in places]
    # One failure can change the outcome of another, so the eight that the report lists fail alone. To save time, the rest fail together.
    for group in filter(None, [[each] for each in running[:8]] + [running[8:]]):
        actions = after_failures(number, cib, [(each['id'], each['intervalMs'], places[each['id']]) for each in group])
        for each in group:
            failures[each['id']] = [action for action in actions if action['resource'] == each['id']]
    state_of(cib, node).set('in_ccm', 'false')
    loss = carry_out(number, cib)
    # Without fencing, its history would still say that it runs the service.
    state_of(cib, node)[:] = []
    # A node that has just joined is probed first, and only then promoted.
    set_membership(cib, node, True)
    comeback = carry_out(number, cib)
    return {'start': start, 'failures': failures, 'loss': loss, 'comeback': [comeback, plan(number, cib)[0]]}


empty = run('cibadmin', '--empty').stdout
try:
    with ThreadPoolExecutor(2) as pool:
        answer({'answers': list(pool.map(ask, range(len(request['questions']))))})
except (RuntimeError, subprocess.TimeoutExpired) as error:
    answer({'error': str(error)})
