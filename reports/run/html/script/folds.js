/** Closes all details, except while the page is printed. */
export function closeFolds() {
  const folds = [...document.querySelectorAll('details')];
  for (const fold of folds) fold.open = false;
  /** @type {HTMLDetailsElement[]} */
  let closed = [];
  addEventListener('beforeprint', () => {
    closed = folds.filter((fold) => !fold.open);
    for (const fold of closed) fold.open = true;
  });
  addEventListener('afterprint', () => {
    for (const fold of closed) fold.open = false;
  });
}
