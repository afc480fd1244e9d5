# Start of each program in the sandbox. It gets a request on standard input and prints an answer, both as JSON.
import json
import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from xml.etree import ElementTree

request = json.load(sys.stdin)


def run(*words, **environment):
    return subprocess.run(words, env={**os.environ, **environment}, stdin=subprocess.DEVNULL, capture_output=True,
                          text=True, errors='replace', timeout=120)


def write(path, text):
    with open(path, 'w') as file:
        file.write(text)


def tree(element):
    return {'tag': element.tag, 'attributes': element.attrib, 'text': (element.text or '').strip(),
            'children': [tree(child) for child in element]}


def answer(value):
    json.dump(value, sys.stdout)
    sys.exit(0)
