# Turns a configuration of Pacemaker (XML of any age, text of crmsh, or commands of pcs) into today's XML. Also asks crm_verify for
# errors, and the daemons for the options that they know.
import copy

cib = '/tmp/cib.xml'
os.environ['CIB_file'] = cib
# Commands that were left out, by their number.
refused = []


def from_xml():
    if '<!ENTITY' in request['text']:
        answer({'error': 'a CIB has no entity declarations'})
    try:
        root = ElementTree.fromstring(request['text'].encode())
    except ElementTree.ParseError as error:
        answer({'error': str(error), 'line': error.position[0]})
    configuration = root if root.tag == 'configuration' else root.find('configuration')
    if configuration is None:
        answer({'error': 'it has no element <configuration>'})
    # The schema of a newer Pacemaker is unknown here; most configurations use nothing of it.
    schema = root.get('validate-with', '')
    whole = ElementTree.fromstring(empty)
    if os.path.exists(f'/usr/share/pacemaker/{schema}.rng'):
        whole.set('validate-with', schema)
    whole[0] = configuration
    ElementTree.ElementTree(whole).write(cib)
    run('cibadmin', '--upgrade', '--force')


def from_crmsh():
    statements = [words[0] for words in request['commands']]
    # crmsh would take the (END) of a pager for its command end.
    for number, statement in enumerate(statements):
        if not re.match(r'[A-Za-z]', statement):
            refused.append({'number': number, 'error': f'{statement[:40]} is no statement'})
            statements[number] = 'show'
    # Definitions are loaded at once, because they may refer to later ones. A file may have each set of options only once. As commands,
    # further ones add to it.
    definition = re.compile(r'(node|primitive|group|clone|ms|master|bundle|location|coll?ocation|order|rsc_template|rsc_ticket|tag|alert|'
                            r'role|user|acl_target|acl_group|xml|(fencing_topology|property|rsc_defaults|op_defaults))\s')
    # Any other command, such as delete, ends a batch of definitions, and so keeps its place among them.
    seen, batches = set(), [([], [])]
    for number, statement in enumerate(statements):
        found = definition.match(statement)
        loaded, later = batches[-1]
        (loaded if found and found[2] not in seen else later).append(number)
        if found and found[2]:
            seen.add(found[2])
        if not found and statement != 'show':
            batches.append(([], []))

    # Without a commit, whose checks need a cluster.
    def configure(commands):
        write('/tmp/script', '\n'.join(['configure', *commands, 'save xml /tmp/saved.xml', 'refresh\n']))
        end = run('crm', '--force', '--display=plain', '--file', '/tmp/script', CRM_CONFIG_FILE='/tmp/crm.conf')
        return end.returncode == 0, re.sub(r'\x1b\[\d*m', '', end.stderr)

    write('/tmp/crm.conf', '[core]\nignore_missing_metadata = yes\n')
    commands = []
    for index, (loaded, later) in enumerate(batches):
        write(f'/tmp/batch{index}', ''.join(statements[each] + '\n' for each in loaded))
        commands += [f'load update /tmp/batch{index}'] if loaded else []
        commands += [statements[each] for each in later]
    succeeded, said = configure(commands or ['show'])
    if not succeeded:
        # One by one, crmsh goes on after an error. It names no line, so a command that does not exist follows each.
        # In each batch primitives come first, because other files may refer to them.
        def is_other(number):
            return not re.match(r'(primitive|rsc_template)\s', statements[number])

        numbers = [number for loaded, later in batches for number in sorted(sorted(loaded + later), key=is_other)]
        for number in numbers:
            # As a command, XML would lose its quotes.
            if statements[number].startswith('xml '):
                write(f'/tmp/xml{number}', statements[number])
                statements[number] = f'load update /tmp/xml{number}'
        _, said = configure(line for number in numbers for line in (statements[number], 'lab-next'))
        for number, part in zip(numbers, re.split(r'ERROR: \S*lab-next.*', said)):
            refused.extend({'number': number, 'error': error} for error in re.findall(r'ERROR: (.*)', part)[:1])
    if not os.path.exists('/tmp/saved.xml'):
        answer({'error': re.sub(r'.*lab-next.*\n', '', said)})
    os.replace('/tmp/saved.xml', cib)


def from_pcs():
    # Loading pcs takes longer than a command, so it is loaded once.
    from pcs import app

    def error_of(words, file=cib):
        child = os.fork()
        if child == 0:
            output = os.open('/tmp/output', os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
            os.dup2(output, 1)
            os.dup2(output, 2)
            status = 0
            try:
                app.main(['-f', file, *words])
            except SystemExit as end:
                status = 1 if end.code else 0
            sys.stdout.flush()
            os._exit(status)
        return open('/tmp/output').read() if os.waitpid(child, 0)[1] != 0 else None

    # Each command takes longer as the CIB grows. So a new resource is made in an empty one, and then moved.
    def create(words):
        whole = ElementTree.parse(cib)
        known = {each.get('id'): each for each in whole.iter()}
        if words[:2] != ['resource', 'create'] or {'--before', '--after', 'bundle'} & set(words) or known.keys() & words[2:3]:
            return error_of(words)
        write('/tmp/new.xml', empty)
        error = error_of(words, '/tmp/new.xml')
        for new in ElementTree.parse('/tmp/new.xml').find('configuration/resources'):
            if new.get('id') in known:
                known[new.get('id')].extend(new.findall('primitive'))
            else:
                whole.find('configuration/resources').append(new)
        whole.write(cib)
        return error

    # Likewise, a new constraint is made in a CIB with only the resources that it names, and the constraints between those.
    def constrain(words):
        whole = ElementTree.parse(cib)
        if {'remove', 'delete', 'set'} & set(words) or whole.find('configuration/tags/tag') is not None:
            return error_of(words)
        part = ElementTree.fromstring(empty)
        resources, constraints = part.find('configuration/resources'), part.find('configuration/constraints')
        named = {word.split('%')[-1] for word in words}
        resources[:] = [top for top in whole.find('configuration/resources') if any(each.get('id') in named for each in top.iter())]
        ids = {each.get('id') for each in resources.iter()}
        subjects = ('rsc', 'with-rsc', 'first', 'then')
        before = [each for each in whole.find('configuration/constraints')
                  if each.find('resource_set') is None and all(each.get(name) in ids for name in subjects if name in each.attrib)]
        constraints[:] = before
        ElementTree.ElementTree(part).write('/tmp/new.xml')
        error = error_of(words, '/tmp/new.xml')
        # A constraint may also replace an earlier one.
        after = {each.get('id'): each for each in ElementTree.parse('/tmp/new.xml').find('configuration/constraints')}
        section, earlier = whole.find('configuration/constraints'), set(before)
        kept = [after.pop(each.get('id'), None) if each in earlier else each for each in section]
        section[:] = [each for each in kept if each is not None] + list(after.values())
        whole.write(cib)
        return error

    def apply(words):
        return constrain(words) if words[0] == 'constraint' else create(words)

    def is_accepted(words):
        ElementTree.parse(cib).write('/tmp/trial.xml')
        return error_of(words, '/tmp/trial.xml') is None

    # If the result breaks the schema, pcs only prints the whole CIB. So the command is tried without each of its options.
    def explained(error, words):
        if 'Unable to update cib' not in error:
            return error
        options = [word for word in words if '=' in word][:20]
        culprit = next((each for each in options if is_accepted([word for word in words if word != each])), None)
        return f"Error: Unable to update cib, because Pacemaker's schema does not allow {culprit or 'the result'} here"

    for number, words in enumerate(request['commands']):
        error = apply(words)
        if error is not None:
            refused.append({'number': number, 'error': explained(error, words)})


# Puts a copy with ids of its own in the place of each reference, as Pacemaker reads it. A pair keeps its own name.
def resolve(configuration):
    known = {(each.tag, each.get('id')): each for each in configuration.iter()}
    references = [each for each in configuration.iter() if (each.tag, each.get('id-ref', '')) in known]
    # The list grows by the references in the copies. The limit ends a circle of them.
    for number, each in zip(range(10000), references):
        other = copy.deepcopy(known[each.tag, each.attrib.pop('id-ref')])
        for part in other.iter():
            if 'id' in part.attrib:
                part.set('id', f"{part.get('id')}-ref{number}")
        each.attrib = {**other.attrib, **each.attrib}
        each[:] = other
        references.extend(part for part in each.iter() if (part.tag, part.get('id-ref', '')) in known)


empty = run('cibadmin', '--empty').stdout
write(cib, empty)
{'cib': from_xml, 'crmsh': from_crmsh, 'pcs': from_pcs}[request['kind']]()
# A text names no schema. If it only fits that of Pacemaker 1.1, it is upgraded.
if 'validate-with' not in request['text'] and 'schema validation' in run('crm_verify', '-V', '--xml-file', cib).stderr:
    old = ElementTree.parse(cib)
    old.getroot().set('validate-with', 'pacemaker-2.10')
    old.write('/tmp/old.xml')
    if run('cibadmin', '--upgrade', '--force', CIB_file='/tmp/old.xml').returncode == 0:
        os.replace('/tmp/old.xml', cib)
configuration = ElementTree.parse(cib).find('configuration')
resolve(configuration)
with ThreadPoolExecutor(1) as pool:
    verified = pool.submit(run, 'crm_verify', '-V', '--xml-file', cib)
    metadata = ''.join(run(f'/usr/lib/pacemaker/pacemaker-{each}', 'metadata').stdout for each in ('schedulerd', 'controld', 'based'))
answer({'configuration': tree(configuration), 'refused': refused, 'verified': verified.result().stderr,
        'properties': re.findall(r'<parameter\s+name="([^"]+)"', metadata)})
