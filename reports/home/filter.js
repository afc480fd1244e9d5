'use strict';
{
  const form = document.querySelector('.filter');
  const [words, kind, onlyProblems, count] = ['[type=search]', 'select', '[type=checkbox]', 'output'].map(
    (selector) => form.querySelector(selector),
  );
  const rows = [...document.querySelectorAll('.results tbody tr')].map((row) => ({
    row,
    text: [...row.cells]
      .map((cell) => cell.textContent)
      .join(' ')
      .toLowerCase(),
  }));

  const filter = () => {
    const wanted = words.value.toLowerCase().split(/\s+/);
    for (const { row, text } of rows) {
      const isOfKind = kind.value === '' || row.matches(`.is-${kind.value}`);
      const hasVerdict = !onlyProblems.checked || row.matches('.is-fail, .is-unknown');
      row.hidden = !(isOfKind && hasVerdict && wanted.every((word) => text.includes(word)));
    }
    count.value = `${rows.filter(({ row }) => !row.hidden).length} of ${rows.length}`;
  };

  form.addEventListener('input', filter);
  // The browser restores the fields when the user comes back from a result.
  addEventListener('pageshow', filter);
  form.hidden = false;
}
