import { style } from './html-style.ts';
import { h, raw, type Html } from './html.ts';

/** Returns the start of a page, up to its body. It loads nothing, and without `hasScript` no text from a guest can run as a script. */
export function pageHead(title: string, { ownStyle = '', hasScript = false } = {}): Html {
  const scripts = hasScript ? "script-src 'unsafe-inline'; img-src data:; " : '';
  const policy = `default-src 'none'; style-src 'unsafe-inline'; ${scripts}base-uri 'none'; form-action 'none'`;
  return h`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${title}</title>
<style>${raw(style + ownStyle)}</style>
</head>`;
}
