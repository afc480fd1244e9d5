// Loaded into `lab` with NODE_OPTIONS. It loses its CPU when it hears that a server was fenced, as it may on
// a busy host.
const parse = JSON.parse;
JSON.parse = (text, reviver) => {
  if (/^\{"observer".*"outcome":"done"/.test(text))
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500);
  return parse(text, reviver);
};
