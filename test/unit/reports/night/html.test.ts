import { expect } from 'chai';
import { renderNightHtml } from '../../../../reports/night/document.ts';
import { nightStyle } from '../../../../reports/night/page/style.ts';
import { style } from '../../../../reports/shared/html-style.ts';
import { exampleNight, largeNight, nightReport, poisonedNight } from '../../../fixtures/night.ts';
import { expectGolden, pageWords } from '../../../golden.ts';
import { readPage } from '../run/page.ts';
import type { Page } from '../run/page.ts';

const html = renderNightHtml(exampleNight());
const page = readPage(html);

function ids({ tags }: Page): string[] {
  return tags.flatMap(({ attributes: { id } }) => id ?? []);
}

/** Ids that something refers to and that nothing has. */
function dangling(of: Page): string[] {
  const known = new Set(ids(of));
  const wanted = of.tags.flatMap(({ attributes }) => [
    ...(attributes['href']?.startsWith('#') === true ? [attributes['href'].slice(1)] : []),
    ...(attributes['aria-labelledby'] ?? '').split(' ').filter((id) => id !== ''),
  ]);
  return wanted.filter((id) => !known.has(id));
}

/** Headings that skip a level, as `h2 -> h4`. */
function skipped({ tags }: Page): string[] {
  const levels = tags.flatMap(({ name }) => /^h([1-6])$/.exec(name)?.[1] ?? []).map(Number);
  return levels.flatMap((level, i) =>
    level > (levels[i - 1] ?? 0) + 1 ? [`h${levels[i - 1] ?? 0} -> h${level}`] : [],
  );
}

describe('the page of a night', () => {
  it('reads like the golden file', () => {
    expectGolden('night/page.txt', pageWords(html));
  });

  it('draws the last nights, with a gap for one that measured nothing', () => {
    const [, line = ''] = /class="trend" d="([^"]*)"/.exec(html) ?? [];
    expect(line.match(/M/g)).to.have.length(3);
    expect(line.match(/[ML]/g)).to.have.length(28);
  });

  it('needs nothing beside it and runs no script', () => {
    const [policy = ''] = page.tags.flatMap(({ attributes }) =>
      attributes['http-equiv'] === undefined ? [] : [attributes['content'] ?? ''],
    );
    expect(policy).to.match(/^default-src 'none'; style-src 'unsafe-inline'; base/);
    expect(page.tags.filter(({ name }) => ['script', 'img', 'link', 'iframe'].includes(name))).to.deep.equal(
      [],
    );
    expect(html).not.to.match(/url\(|@import|https?:/);
  });

  it('has no lists of regressions and gaps for a night without any', () => {
    const cells = [{ stack: 's', scenario: 'x', now: [1], before: [1], verdict: 'unchanged' as const }];
    const quiet = renderNightHtml(nightReport({ verdict: 'unchanged', cells }));
    expect(quiet).not.to.match(/<article|id="unmeasured"/);
    expect(html).to.match(/<article[^]*id="unmeasured"/);
  });

  it('offers neither to repeat nor to accept a night in which nothing failed', () => {
    const cells = [{ stack: 's', scenario: 'x', now: [1], before: [1], verdict: 'unchanged' as const }];
    const { text } = readPage(renderNightHtml(nightReport({ verdict: 'unchanged', cells })));
    expect(text)
      .to.contain('of 1 cell ')
      .and.not.match(/What failed|lab nightly|lab baseline/);
  });

  it('offers to replay a run that is only slower, which --failed would not repeat', () => {
    const report = largeNight(1, 1, 2, 1);
    const inVirtualTime = { ...report, night: { ...report.night, hostClass: 'virtual / qemu 7.2' } };
    const { text } = readPage(renderNightHtml(inVirtualTime));
    expect(text)
      .to.contain(`lab replay ${report.runs[0]?.id ?? ''}`)
      .and.not.contain('--failed');
    expect(readPage(renderNightHtml(report)).text).not.to.contain('lab replay');
  });

  it('has no table of phases that have not changed', () => {
    const findings = [
      { kind: 'lost-lock' as const, weight: 'regression' as const, message: 'lost', runs: [] },
    ];
    const cells = [
      { stack: 's', scenario: 'x', now: [20], before: [20], verdict: 'regressed' as const, findings },
    ];
    const text = renderNightHtml(nightReport({ cells }));
    expect(text).to.contain('Every phase took as long as before.').and.not.contain('class="phase-table"');
  });

  it('refuses to show a cell that was not judged', () => {
    const report = exampleNight();
    const unjudged = { ...report, judgement: { ...report.judgement, cells: [] } };
    expect(() => renderNightHtml(unjudged)).to.throw('has no judgement');
  });

  it('leads nowhere but into the results folder', () => {
    const report = exampleNight();
    const addresses = [
      'javascript:alert(1)',
      '//example.org/x',
      'https://example.org',
      '/etc/passwd',
      ' javascript:x',
      '\\\\host',
    ];
    const pages = new Map(report.runs.map(({ id }, i) => [id, addresses[i % addresses.length] ?? '']));
    const { tags } = readPage(renderNightHtml({ ...report, pages }));
    const links = tags.flatMap(({ attributes: { href } }) => href ?? []);
    expect(links.filter((href) => !href.startsWith('#'))).to.deep.equal([]);
  });
});

describe('the page of a night for the keyboard and a screen reader', () => {
  it('has headings in order, names for what it refers to, and every id once', () => {
    expect(skipped(page)).to.deep.equal([]);
    expect(dangling(page)).to.deep.equal([]);
    expect(new Set(ids(page)).size).to.equal(ids(page).length);
  });

  it('begins with its contents, which name only the sections that it has', () => {
    const links = page.tags.filter(({ name }) => name === 'a').map(({ attributes }) => attributes['href']);
    expect(links.slice(0, 4)).to.deep.equal(['#top', '#failed', '#figures', '#matrix']);
  });

  it('lets every box that scrolls be reached and named, and every drawing be read', () => {
    const boxes = page.tags.filter(({ attributes }) => attributes['class'] === 'scroll');
    expect(boxes).to.have.length.above(4);
    for (const { attributes } of boxes) {
      expect(attributes).to.include({ role: 'region', tabindex: '0' });
      expect(attributes['aria-label'] ?? attributes['aria-labelledby']).not.to.equal(undefined);
    }
    const drawings = page.tags.filter(({ attributes }) => attributes['role'] === 'img');
    expect(drawings).to.have.length.above(15);
    for (const { attributes } of drawings) expect(attributes['aria-label']).not.to.equal('');
    for (const { name, attributes } of page.tags)
      if (name === 'svg') expect(attributes['aria-hidden']).to.equal('true');
  });

  it('would notice a level that is skipped and a reference that leads nowhere', () => {
    const bad = readPage('<h1>a</h1><h3>b</h3><a href="#gone">c</a><p aria-labelledby="lost">d</p>');
    expect(skipped(bad)).to.deep.equal(['h1 -> h3']);
    expect(dangling(bad)).to.deep.equal(['gone', 'lost']);
  });
});

/** WCAG 2.1, relative luminance and contrast ratio. */
function contrast(a: string, b: string): number {
  const luminance = (colour: string): number => {
    const hex = colour.length === 4 ? colour.replaceAll(/[0-9a-f]/g, '$&$&') : colour;
    const [red = 0, green = 0, blue = 0] = [1, 3, 5]
      .map((at) => Number.parseInt(hex.slice(at, at + 2), 16) / 255)
      .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4));
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
  };
  const [light, dark] = [luminance(a), luminance(b)].sort((x, y) => y - x);
  return ((light ?? 0) + 0.05) / ((dark ?? 0) + 0.05);
}

describe('the colours of the page of a night', () => {
  const themes = [...style.matchAll(/:root\{color-scheme:(light|dark);([^}]*)\}/g)].map(
    ([, name = '', body = '']) => ({
      name,
      colours: new Map(
        [...body.matchAll(/--([a-z-]+):(#[0-9a-f]+)/g)].map(([, key = '', value = '']) => [key, value]),
      ),
    }),
  );

  for (const { name, colours } of themes)
    it(`have a contrast of at least 4.5 between text and ground when it is ${name}`, () => {
      const pairs = [
        ...['page', 'card'].flatMap((ground) =>
          ['ink', 'soft', 'accent', 'fail', 'pass', 'unknown'].map((text) => [text, ground]),
        ),
        ...['fail', 'pass', 'unknown'].flatMap((tone) => [tone, 'ink'].map((text) => [text, `${tone}-tint`])),
      ];
      for (const [text = '', ground = ''] of pairs)
        expect(
          contrast(colours.get(text) ?? '#000', colours.get(ground) ?? '#000'),
          `${text} on ${ground}`,
        ).to.be.at.least(4.5);
    });

  it('are those of the sheet of all pages, in both themes', () => {
    expect(themes.map(({ name }) => name)).to.deep.equal(['light', 'dark']);
    expect(nightStyle).not.to.match(/#[0-9a-f]{3,6}\b/);
    expect(contrast('#777', '#fff')).to.be.below(4.5);
  });
});

describe('a night full of markup', () => {
  const report = poisonedNight(exampleNight());
  const hostilePage = renderNightHtml(report);

  it('comes out as text only', () => {
    const { tags, text } = readPage(hostilePage);
    expect(tags.filter(({ name }) => ['img', 'script'].includes(name))).to.deep.equal([]);
    expect(
      tags.flatMap(({ attributes }) => Object.keys(attributes)).filter((name) => name.startsWith('on')),
    ).to.deep.equal([]);
    expect(text).to.contain('<img src=x onerror="alert(\'1\')">');
    expect(hostilePage).not.to.match(/[\u0000-\u0008\u000b\u001b\u202e]/);
  });

  it('would be caught if one text were let through', () => {
    expect(() => readPage(hostilePage.replace('&lt;/script&gt;&lt;img', '</script><img'))).to.throw();
  });
});

describe('a large night', () => {
  it('stays under 2 MB with 40 cells and 30 nights', () => {
    const text = renderNightHtml(largeNight(5, 8, 30, 5));
    expect(Buffer.byteLength(text)).to.be.below(2_000_000);
    expect(readPage(text).tags.filter(({ attributes }) => attributes['class'] === 'spark')).to.have.length(
      40,
    );
  });
});
